package load

import (
	"crypto/tls"
	"fmt"
	"net"
	"time"
)

const (
	dialTimeout = 10 * time.Second
	// answerTimeout is how long an answer is waited for.
	answerTimeout = 5 * time.Minute
)

// Statement is a query with its parameters.
type Statement struct {
	// Name lets a server that does not speak this Cypher look up its own text.
	Name, Text string
	// Parameters have the types of JSON. An "id" of [FirstNumber] is replaced by the number of each use.
	Parameters map[string]any
}

// Conn is one persistent connection, of any protocol. Only SetDeadline may be called concurrently.
type Conn interface {
	// Prepare encodes a statement for this connection.
	Prepare(Statement) (Request, error)
	// Exchange sends a request and reads its answer, of which it only finds out whether it is a success.
	Exchange(request []byte) error
	// Rows is Exchange that returns the rows, with their values as text.
	Rows(request []byte) ([][]string, error)
	// SetDeadline sets the deadline of all exchanges.
	SetDeadline(at time.Time) error
	Close() error
}

// Endpoint is a frontend of a node, and who asks there.
type Endpoint struct {
	Address string      // host:port
	TLS     *tls.Config // nil for none
	Key     string
	// Database is "" for the default one.
	Database string
	// Prefix comes before the paths of HTTP, for a node behind a proxy.
	Prefix string
	// Local asks for reads of the level local, which only HTTP has.
	Local bool
}

func (e Endpoint) dial() (net.Conn, error) {
	dialer := &net.Dialer{Timeout: dialTimeout}
	if e.TLS != nil {
		return tls.DialWithDialer(dialer, "tcp", e.Address, e.TLS)
	}
	return dialer.Dial("tcp", e.Address)
}

// Refusal is a node's answer that is not a success.
type Refusal struct {
	// Code is Nexus's over HTTP and Neo4j's over Bolt, or the status of an answer that has neither.
	Code   string `json:"code"`
	Detail string `json:"detail"`
}

// Error implements error.
func (r *Refusal) Error() string { return fmt.Sprintf("answered %s: %.300s", r.Code, r.Detail) }
