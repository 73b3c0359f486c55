package rest

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"
)

// If the server closes the connection while a client is still sending its body, the client sees a broken connection
// instead of the error. So after an error the rest of the body is read and discarded, within these limits.
const (
	lingerTime = 10 * time.Second
	// lingerBodies limits what is read, in multiples of the maximum body size.
	lingerBodies = 8
	// smallBody is the largest body after which the connection is used again.
	smallBody = 256 << 10
)

// linger writes an error response and then discards the rest of the request's body. By itself, net/http would wait for a small body
// before it sent the response.
func (s *Server) linger(c echo.Context, write func() error) error {
	r, control := c.Request(), http.NewResponseController(c.Response())
	if r.Body == nil || r.Body == http.NoBody || control.EnableFullDuplex() != nil { // fails only in tests, whose recorder has no connection
		return write()
	}
	closes := r.ContentLength < 0 || r.ContentLength > smallBody
	if closes {
		c.Response().Header().Set("Connection", "close")
	}
	err := write()
	if err == nil {
		err = errors.Join(control.Flush(), control.SetReadDeadline(time.Now().Add(lingerTime)))
	}
	if r.ProtoMajor == 1 { // otherwise it may have other requests
		trackedConnOf(r.Context()).Answered()
	}
	if err == nil {
		_, err = io.Copy(io.Discard, io.LimitReader(&discardedBody{in: r.Body}, max(smallBody, lingerBodies*s.bodyLimit(c).Bytes)))
	}
	if err != nil && !closes && r.ProtoMajor == 1 {
		panic(http.ErrAbortHandler) // the rest of the body must not be taken for a request
	}
	return err
}

// A discarded body pauses for discardPause after each shortDiscards reads of less than shortDiscardBytes. Such a read may have decoded
// hundreds of tiny chunks, which nobody is billed for. A slow client loses nothing, since its bytes gather meanwhile.
const shortDiscardBytes, shortDiscards, discardPause = 3 << 10, 16, 100 * time.Millisecond

type discardedBody struct {
	in         io.Reader
	shortReads int
}

// Read implements io.Reader.
func (d *discardedBody) Read(into []byte) (int, error) {
	n, err := d.in.Read(into)
	if n < shortDiscardBytes && err == nil {
		if d.shortReads++; d.shortReads%shortDiscards == 0 {
			time.Sleep(discardPause)
		}
	}
	return n, err
}
