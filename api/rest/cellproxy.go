package rest

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Headers between cells. They count only on a connection of celllink, and a client's are removed.
const (
	headerOfCells = "X-Nexus-Cell-"
	// headerSentTo is where the sender has found the tenant. headerMovedTo comes with 421, and names a newer location.
	headerSentTo  = headerOfCells + "Sent-To"
	headerMovedTo = headerOfCells + "Moved-To"
	// The client's address, the one that it has connected to, whether it used TLS, and whether it has proved to be HiveHub's gateway.
	headerClient  = headerOfCells + "Client"
	headerTLS     = headerOfCells + "Tls"
	headerGateway = headerOfCells + "Gateway"
)

const (
	// maxBufferedBody is the largest body that is read before it is forwarded. Others are sent when the owner asks for them.
	maxBufferedBody = 64 << 10
	// maxProxied bounds the requests that a node forwards to one cell at once, so that a cell which hangs affects no other.
	maxProxied = 2048
	// proxyStepTimeout is how long a client may take for each part of a body.
	proxyStepTimeout = 60 * time.Second
)

// hopHeaders concern one connection.
var hopHeaders = []string{"Connection", "Expect", "Keep-Alive", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding", "Upgrade"}

var proxyBuffers = sync.Pool{New: func() any { return new([32 << 10]byte) }}

func formatLocation(l tenancy.Location) string {
	return fmt.Sprint(l.Tenant.Number(), " ", l.Cell, " ", l.Epoch)
}

// parseLocation returns zero for a malformed text.
func parseLocation(text string) (l tenancy.Location) {
	var tenant uint64
	if _, err := fmt.Sscan(text, &tenant, &l.Cell, &l.Epoch); err != nil {
		return tenancy.Location{}
	}
	l.Tenant = tenancy.IDFromNumber(tenant)
	return l
}

// serveCells serves the requests that other cells forward, as if their clients had sent them.
func (s *Server) serveCells(w http.ResponseWriter, r *http.Request) {
	r.RemoteAddr = r.Header.Get(headerClient)
	if r.Header.Get(headerTLS) != "" {
		r.TLS = &tls.ConnectionState{}
	}
	s.echo.ServeHTTP(w, r)
}

// byGateway reports whether HiveHub's gateway has sent a request, to this cell or to the one that forwards it.
func (s *Server) byGateway(r *http.Request) bool {
	if cells.CellOf(r.Context()) != 0 {
		return r.Header.Get(headerGateway) != ""
	}
	return s.config.Gateway.sent(r)
}

// proxied is a request that is forwarded to another cell.
type proxied struct {
	server   *Server
	echo     echo.Context
	control  *http.ResponseController
	header   http.Header
	body     []byte // nil until it is read, and for a large one
	streamed bool
	// touched is set once the stream of a large body has been read from, and ended once its handler may have returned.
	touched, ended atomic.Bool
}

// newProxied prepares a request. body is nil unless it has been read.
func (s *Server) newProxied(c echo.Context, byGateway bool, body []byte) *proxied {
	r := c.Request()
	p := &proxied{server: s, echo: c, control: http.NewResponseController(c.Response()), header: r.Header.Clone(), body: body}
	for name := range p.header {
		if strings.HasPrefix(name, headerOfCells) {
			delete(p.header, name)
		}
	}
	for _, name := range hopHeaders {
		delete(p.header, name)
	}
	delete(p.header, hivehub.HeaderGatewaySecret)
	p.header[headerRequestID], p.header[headerClient] = []string{lifecycleOf(c).ID}, []string{r.RemoteAddr}
	if r.TLS != nil {
		p.header.Set(headerTLS, "1")
	}
	if byGateway {
		p.header.Set(headerGateway, "1")
	}
	p.streamed = body == nil && (r.ContentLength < 0 || r.ContentLength > maxBufferedBody)
	if p.streamed {
		p.header.Set("Expect", "100-continue")
	}
	return p
}

// forward implements cells.Forward. It answers the client, unless the tenant has moved on or there is an error.
func (p *proxied) forward(to tenancy.Location) (moved tenancy.Location, err error) {
	out, err := p.request(to)
	if err != nil {
		return moved, err
	}
	release, err := p.count(to)
	if err != nil {
		return moved, err
	}
	defer release()
	conn := trackedConnOf(out.Context())
	conn.UsedBy(to.Tenant, time.Now())
	if !conn.Keep() {
		return moved, errConnectionClosed
	}
	response, err := p.roundTrip(to, out)
	if err != nil {
		p.ended.Store(p.touched.Load())
		return moved, err
	}
	defer response.Body.Close()
	moved = parseLocation(response.Header.Get(headerMovedTo))
	if moved.Cell != 0 && !p.touched.Load() {
		return moved, nil
	}
	defer p.ended.Store(true)
	if moved.Cell != 0 {
		return tenancy.Location{}, apierror.New(apierror.NotReady, "The tenant has moved to another cell; the request had no effect and can be sent again")
	}
	return moved, p.answer(response)
}

// count counts the request among those that are forwarded to a cell, or those that wait, until release is called.
func (p *proxied) count(to tenancy.Location) (release func(), err error) {
	if p.route().waits { // only its cell knows whether it will wait, so without such a place it takes an ordinary one
		if release, err := p.server.waiting.take(to.Tenant); err == nil {
			return release, nil
		}
	}
	pool := p.server.proxiedTo(to.Cell)
	if !pool.Take(to.Tenant, 1) {
		return nil, apierror.New(apierror.Overloaded, "requests: the tenant has used up its share of the %d that this node forwards to its cell at once", maxProxied)
	}
	return func() { pool.Add(to.Tenant, -1) }, nil
}

// route returns the row of the request's route, or an empty one.
func (p *proxied) route() *route {
	for i := range p.server.routes {
		if r := &p.server.routes[i]; r.path == p.echo.Path() && r.method == p.echo.Request().Method {
			return r
		}
	}
	return &route{}
}

// proxiedTo returns what counts the requests that are being forwarded to a cell.
func (s *Server) proxiedTo(cell tenancy.CellID) *socket.FairShare {
	pool, ok := s.proxying.Load(cell)
	if !ok {
		pool, _ = s.proxying.LoadOrStore(cell, socket.NewFairShare(maxProxied, maxProxied*3/4, 1))
	}
	return pool.(*socket.FairShare)
}

func (p *proxied) request(to tenancy.Location) (*http.Request, error) {
	in := p.echo.Request()
	if p.body == nil && !p.streamed {
		p.body = make([]byte, in.ContentLength)
		if _, err := io.ReadFull(in.Body, p.body); err != nil {
			return nil, apierror.New(apierror.BadRequest, "The body ended before its Content-Length")
		}
		in.Body = io.NopCloser(bytes.NewReader(p.body)) // the request may run here after all
	}
	_ = errors.Join(p.control.SetReadDeadline(time.Time{}), p.control.SetWriteDeadline(time.Time{})) // the owner limits the request's time
	target := *in.URL
	target.Scheme, target.Host = "http", cells.Host(to.Cell)
	out := (&http.Request{Method: in.Method, URL: &target, Host: in.Host, Header: p.header.Clone()}).WithContext(in.Context())
	out.Header.Set(headerSentTo, formatLocation(to))
	out.Header.Set("User-Agent", in.UserAgent()) // an empty one keeps Go from sending its own
	switch {
	case p.streamed:
		_ = p.control.EnableFullDuplex() // HTTP/2 always is
		out.Body = io.NopCloser(p)
		out.ContentLength = in.ContentLength
	case len(p.body) > 0:
		out.Body = io.NopCloser(bytes.NewReader(p.body))
		out.ContentLength = int64(len(p.body))
	}
	return out, nil
}

// Read reads a large body from the client.
func (p *proxied) Read(into []byte) (int, error) {
	p.touched.Store(true)
	if p.ended.Load() {
		return 0, http.ErrBodyReadAfterClose
	}
	_ = p.control.SetReadDeadline(time.Now().Add(proxyStepTimeout))
	n, err := p.echo.Request().Body.Read(into)
	if err == io.EOF {
		_ = p.control.SetReadDeadline(time.Time{})
	}
	return n, err
}

// answer passes the owner's response on as it arrives.
func (p *proxied) answer(response *http.Response) error {
	w := p.echo.Response()
	for _, name := range hopHeaders {
		delete(response.Header, name)
	}
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	buffer := proxyBuffers.Get().(*[32 << 10]byte)
	defer proxyBuffers.Put(buffer)
	for {
		n, err := response.Body.Read(buffer[:])
		_ = p.control.SetWriteDeadline(time.Now().Add(proxyStepTimeout))
		if _, writeErr := w.Write(buffer[:n]); writeErr != nil && n > 0 || err != nil && err != io.EOF {
			return apierror.New(apierror.NotReady, "The response of another cell was cut off").Because(errors.Join(err, writeErr))
		}
		if err == io.EOF {
			return nil
		}
		if response.ContentLength < 0 {
			_ = p.control.Flush() // the next write notices a failure
		}
	}
}
