package rest

import (
	"errors"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/tenancy"
)

// uncountedBody is a size of body whose memory does not count for its tenant.
const uncountedBody = 32 << 10

// streamsBody reports whether the route's handler reads the body itself.
func (r route) streamsBody(request *http.Request) bool {
	return r.uploads || r.takesFiles && formBoundary(request) != ""
}

// hasSmallBody reports whether the body is known to have at most uncountedBody bytes.
func (c *call) hasSmallBody() bool {
	return c.request.ContentLength >= 0 && c.request.ContentLength <= uncountedBody
}

// readBody reads the body, unless the route's handler does. A second call only returns the error again.
func (s *Server) readBody(c *call, r route) error {
	if !c.since.IsZero() {
		return c.bodyErr
	}
	if !r.streamsBody(c.request) {
		limit := s.bodyLimit(c.echo)
		c.bodyErr = c.receive(func() (err error) {
			c.body, c.releaseBody, err = body.Read(c.request, limit.Bytes, c.load)
			return err
		})
		if _, tooLarge := errors.AsType[*body.TooLargeError](c.bodyErr); tooLarge {
			c.bodyErr = limit.Refusal()
		}
	}
	c.since = time.Now()
	return c.bodyErr
}

// receive calls read, which waits for the client. If other tenants need the request's memory meanwhile, read fails.
func (c *call) receive(read func() error) error {
	if c.hasSmallBody() {
		return read()
	}
	c.load.Waits(func() { _ = http.NewResponseController(c.response).SetReadDeadline(time.Now().Add(-time.Second)) }) // as in bound
	err := read()
	if evicted := c.load.Settle(); evicted != nil {
		return evicted
	}
	return err
}

// release frees the request's memory.
func (c *call) release() {
	if c.releaseBody != nil {
		c.releaseBody()
	}
	c.load.Release()
}

// bodyLimit returns the limit for the body of a request. It looks the tenant's plan up only if the body may need it.
func (s *Server) bodyLimit(c echo.Context) admission.SizeLimit {
	var tenant tenancy.ID
	if length := c.Request().ContentLength; length < 0 || length > s.maxBodyBytes {
		tenant = lifecycleOf(c).Principal.Tenant()
	}
	return s.service.MessageLimit(tenant, s.maxBodyBytes)
}

// reserveMemory reserves the memory that parsing the body takes.
func (c *call) reserveMemory() error {
	defer c.load.Yield()
	if err := c.load.HoldToDecode(c.body); err != nil {
		return err
	}
	estimate, err := body.EstimateMemory(c.body, c.load.Pace)
	if err != nil {
		return err
	}
	return c.load.Grow(estimate)
}
