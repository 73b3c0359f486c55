package rest

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/tenancy"
)

const headerCost = "X-Nexus-Cost"

// checkRate counts the request against the tenant's rate and sets the rate limit headers, which docs/HTTP.md describes.
func (s *Server) checkRate(c *call, request *lifecycle.Request, r route) error {
	standing := meter.QuotaStatus{}
	err := error(nil)
	switch {
	case r.ownUsage:
		standing, err = request.RateUsageQuery(c.context)
	case r.timed && c.hasSmallBody() && !r.streamsBody(c.request): // the time of another query begins when its body has arrived
		standing, err = request.RateQuery(c.context, time.Now(), func() time.Duration {
			if s.readBody(c, r) != nil {
				return 0
			}
			return c.timeout()
		})
	default:
		standing, err = request.Rate(c.context)
	}
	if standing.Terms != nil {
		s.rateHeaders.set(c.response.Header(), standing, c.arrivedMs)
	}
	return err
}

// timeout returns the timeout_ms of a query whose body has not been parsed, or 0. The handler reports a faulty body.
func (c *call) timeout() time.Duration {
	defer c.load.Yield()
	text, err := c.text()
	if err != nil {
		return 0
	}
	timeout, _ := body.TimeoutOf(text, c.load.Pace) // the handler meets the cause of an interruption again
	return timeout
}

// The usual values of headerCost, allocated once.
var (
	costFree  = []string{"requests=0, writes=0"}
	costRead  = []string{"requests=1, writes=0"}
	costWrite = []string{"requests=1, writes=1"}
)

// setCost sets the header with the units that the tenant was charged. It runs when the response begins, when the cost
// is known.
func (c *call) setCost() {
	cost := costFree
	switch charged := c.charge.Cost(); charged {
	case admission.Cost{}:
	case admission.Cost{Requests: 1}:
		cost = costRead
	case admission.Cost{Requests: 1, Writes: 1}:
		cost = costWrite
	default:
		cost = []string{fmt.Sprintf("requests=%d, writes=%d", charged.Requests, charged.Writes)}
	}
	c.response.Header()[headerCost] = cost
}

// countTraffic counts the bytes of a finished request.
func (s *Server) countTraffic(p tenancy.Principal, c *call) {
	sent := uint64(max(0, c.response.Size))
	if _, headOnly := c.response.Writer.(headWriter); headOnly {
		sent = 0
	}
	s.service.Pipeline().CountTraffic(p, admission.Traffic{BytesIn: uint64(len(c.body)) + c.uploaded, BytesOut: sent})
}
