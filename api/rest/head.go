package rest

import (
	"bytes"
	"context"
	"fmt"
	"github.com/hivellm/nexus/raft/tcp"
	"net"
	"net/http"
	"strings"
)

// responseHead is the head of a response that has not been sent: net/http's header map, and lines that bypass it.
type responseHead struct {
	connection *connection // nil without a server, as in tests
	header     http.Header
}

const endOfLine = "\r\n"

func headOf(r *http.Request, header http.Header) responseHead {
	c, _ := r.Context().Value(connectionKey{}).(*connection)
	return responseHead{c, header}
}

// extraLines returns the lines set so far.
func (h responseHead) extraLines() []byte {
	if h.connection == nil {
		return nil
	}
	return h.connection.extraLines
}

// setExtraLines takes lines as HTTP/1.1 sends them: "Name: value" with a canonical name, each ended by endOfLine.
func (h responseHead) setExtraLines(lines []byte) {
	if h.connection != nil && h.connection.Conn != nil {
		h.connection.extraLines = lines
		return
	}
	for line := range strings.SplitSeq(strings.TrimSuffix(string(lines), endOfLine), endOfLine) {
		name, value, _ := strings.Cut(line, ": ")
		h.header[name] = []string{value}
	}
}

// connection writes extra header lines after the status line of the next response. net/http takes much longer for a
// response with more than eight headers, since the map grows and is copied and sorted; a response with limits has
// eleven, so those five lines are written here. Otherwise limits would cost a point read more than `make cost` allows. With TLS, Conn is nil and the lines go into the map: HTTP/2 has many
// requests on a connection.
type connection struct {
	tcp.Conn
	extraLines []byte // for the next response
	buffer     []byte // reused for the first write of a response
}

// Write implements net.Conn. Each response begins with a new write of at most 4 KiB.
func (c *connection) Write(p []byte) (int, error) {
	end := bytes.IndexByte(p, '\n') + 1
	if len(c.extraLines) == 0 || end == 0 || interim(p) {
		return c.Conn.Write(p)
	}
	c.buffer = append(append(append(c.buffer[:0], p[:end]...), c.extraLines...), p[end:]...)
	c.extraLines = c.extraLines[:0]
	if _, err := c.Conn.Write(c.buffer); err != nil {
		return 0, fmt.Errorf("write a response: %w", err)
	}
	return len(p), nil
}

// interim reports whether a response is an interim one, such as "HTTP/1.1 100 Continue".
func interim(p []byte) bool { return bytes.HasPrefix(p, []byte("HTTP/1.1 1")) }

// connectionListener makes each accepted TCP connection a connection; the server's ConnContext must be withConnection.
type connectionListener struct{ net.Listener }

// Accept implements net.Listener.
func (l connectionListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if plain, ok := c.(tcp.Conn); ok {
		return &connection{Conn: plain}, nil
	}
	return c, err
}

type connectionKey struct{}

func withConnection(ctx context.Context, c net.Conn) context.Context {
	known, ok := c.(*connection)
	if !ok {
		known = &connection{} // with TLS
	}
	return context.WithValue(ctx, connectionKey{}, known)
}
