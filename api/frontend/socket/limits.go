package socket

import (
	"cmp"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

const (
	// maxConnections bounds the memory of connections themselves: their goroutines and fixed buffers.
	maxConnections = 20_000
	// maxStrangers is how many connections may be without a login at the same time, and at most half of all.
	maxStrangers = 1024
	// maxKeptBytes bounds what connections keep outside of running queries. A tenant may always keep guaranteedBytes.
	maxKeptBytes    = 128 << 20
	guaranteedBytes = 256 << 10
	// idleTimeout exceeds the hour after which Neo4j's drivers, by default, discard a pooled connection instead of using it.
	// So they never find one closed.
	idleTimeout = 65 * time.Minute
	// LoginTimeout is how long a connection may take until it has a valid key.
	LoginTimeout = 15 * time.Second
	// MaxLoginMessage bounds a message before the login.
	MaxLoginMessage = 16 << 10
)

// Limits are those of one server. Zero values stand for the defaults.
type Limits struct {
	// Connections bounds all connections. A tenant gets at most a quarter, and less while others have many.
	Connections int
	// KeptBytes bounds the memory that they keep. A tenant gets at most half, and less while others keep much.
	KeptBytes int64
	// Idle is how long a connection may stay unused.
	Idle time.Duration
	// Descriptors lowers Connections to what the process can open; nil for no such limit.
	Descriptors Descriptors
}

// Descriptors is one server's part of the files that its process may open. The rest is for the store, the peers and other servers.
type Descriptors interface {
	// Available returns how many connections the server may have. It is asked for each new one.
	Available() int
}

// connections returns the bound of all connections at present.
func (l Limits) connections() int {
	if l.Descriptors == nil {
		return l.Connections
	}
	return min(l.Connections, l.Descriptors.Available())
}

func (l Limits) withDefaults() Limits {
	return Limits{cmp.Or(l.Connections, maxConnections), cmp.Or(l.KeptBytes, maxKeptBytes), cmp.Or(l.Idle, idleTimeout), l.Descriptors}
}

func tooManyConnections() error {
	return apierror.New(apierror.Overloaded, "connections: the tenant has used up its share of this node's connections; close some, or use smaller pools")
}

func tooMuchMemory() error {
	return apierror.New(apierror.Overloaded,
		"connections: the tenant's connections hold their share of this node's memory; read open results to their end, and end open transactions")
}
