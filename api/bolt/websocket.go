package bolt

import (
	"bufio"
	"errors"
	"net"
	"net/http"
	"sync"

	"github.com/coder/websocket"

	"github.com/hivellm/nexus/api/frontend/socket"
)

// browserConn is a connection that a page in a browser may have opened.
type browserConn struct{ net.Conn }

// overWebSocket serves Bolt inside WebSocket, as Neo4j Browser speaks it. Any page may connect, since a page has no key but
// the one that its user types.
func (s *Server) overWebSocket(conn net.Conn, reader *bufio.Reader, client *socket.Conn) {
	served := &http.Server{ReadHeaderTimeout: socket.LoginTimeout, MaxHeaderBytes: socket.MaxLoginMessage}
	served.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		accepted, err := websocket.Accept(w, r, &websocket.AcceptOptions{InsecureSkipVerify: true, CompressionMode: websocket.CompressionDisabled})
		if err != nil {
			return // Accept has answered
		}
		r.Header = nil            // the request lives as long as the connection
		accepted.SetReadLimit(-1) // the inbox bounds messages
		inner := browserConn{websocket.NetConn(client.Context(), accepted, websocket.MessageBinary)}
		s.greet(inner, bufio.NewReaderSize(inner, readerBytes), client)
	})
	_ = served.Serve(&oneConnection{conn: bufferedConn{conn, reader}})
}

// bufferedConn reads what was read ahead first.
type bufferedConn struct {
	net.Conn
	reader *bufio.Reader
}

// Read implements net.Conn.
func (c bufferedConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// oneConnection is a listener that accepts one connection and ends when that is closed.
type oneConnection struct {
	conn   net.Conn
	once   sync.Once
	closed chan struct{}
}

// Accept implements net.Listener.
func (l *oneConnection) Accept() (conn net.Conn, err error) {
	err = errors.New("there is one connection only")
	l.once.Do(func() {
		l.closed = make(chan struct{})
		conn = &tellingConn{Conn: l.conn, closed: sync.OnceFunc(func() { close(l.closed) })}
		err = nil
	})
	if err != nil {
		<-l.closed
	}
	return conn, err
}

// Close implements net.Listener.
func (l *oneConnection) Close() error { return nil }

// Addr implements net.Listener.
func (l *oneConnection) Addr() net.Addr { return l.conn.LocalAddr() }

// tellingConn tells when it is closed.
type tellingConn struct {
	net.Conn
	closed func()
}

// Close implements net.Conn.
func (c *tellingConn) Close() error {
	defer c.closed()
	return c.Conn.Close()
}
