package rest

import (
	"io"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"
)

// If the server closes the connection while a client is still sending its body, the client sees a broken connection
// instead of the error. So after an error the rest of a large body is read and discarded, within these limits.
const (
	lingerTime = 10 * time.Second
	// lingerBodies limits what is read, in multiples of the maximum body size.
	lingerBodies = 8
	// smallBody is how much net/http discards itself.
	smallBody = 256 << 10
)

// mayStillSend reports whether the client may still be sending a large body.
func mayStillSend(r *http.Request) bool {
	return r.Body != nil && r.Body != http.NoBody && (r.ContentLength < 0 || r.ContentLength > smallBody)
}

// linger writes an error response and then discards the rest of the request's body.
func (s *Server) linger(c echo.Context, write func() error) error {
	control := http.NewResponseController(c.Response())
	if !mayStillSend(c.Request()) || control.EnableFullDuplex() != nil { // fails only in tests, whose recorder has no connection
		return write()
	}
	c.Response().Header().Set("Connection", "close")
	if err := write(); err != nil {
		return err
	}
	if err := control.Flush(); err != nil {
		return err
	}
	if err := control.SetReadDeadline(time.Now().Add(lingerTime)); err != nil {
		return err
	}
	_, _ = io.Copy(io.Discard, io.LimitReader(c.Request().Body, lingerBodies*s.bodyLimit(c).Bytes)) // the response has been sent, errors no longer matter
	return nil
}
