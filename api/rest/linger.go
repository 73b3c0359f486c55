package rest

import (
	"context"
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
	r := c.Request()
	control := http.NewResponseController(c.Response())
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
		ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), lingerTime)
		defer cancel()
		err = s.discard(ctx, io.LimitReader(r.Body, max(smallBody, lingerBodies*s.bodyLimit(c).Bytes)))
	}
	if err != nil && !closes && r.ProtoMajor == 1 {
		panic(http.ErrAbortHandler) // the rest of the body must not be taken for a request
	}
	return err
}

// Nobody is billed for a discarded body, and its sender may be unknown. So all of them together get only discardReadsPerSecond reads,
// each of up to discardReadBytes, or of 4 KiB of tiny chunks. A slow client loses nothing, since its bytes gather meanwhile.
const discardReadsPerSecond, discardReadBytes = 2000, 64 << 10

// discard reads a body to its end, unless the context ends first.
func (s *Server) discard(ctx context.Context, body io.Reader) error {
	buffer := make([]byte, 512) // most bodies have been read already
	for {
		n, err := body.Read(buffer)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if n == len(buffer) && n < discardReadBytes {
			buffer = make([]byte, 2*n)
		}
		if err := s.discardReads.Wait(ctx); err != nil {
			return err
		}
	}
}
