package rest

import (
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/hivehub"
)

// hubEvent is POST /hivehub/events: HiveHub announces a change. The event's content is not used: the leader pulls from
// HiveHub before this is answered.
func (s *Server) hubEvent(c *call) error {
	header := c.request.Header
	single := func(name string) string {
		if values := header.Values(name); len(values) == 1 {
			return values[0]
		}
		return "" // missing or repeated: the signature cannot match
	}
	err := s.service.HubEvent(c.context, hivehub.SignedEvent{
		Signature: single(hivehub.HeaderSignature), Timestamp: single(hivehub.HeaderTimestamp), Nonce: single(hivehub.HeaderNonce), Body: c.body,
	})
	if err != nil {
		return err
	}
	return c.done()
}

// eventTimeout is how long the body of an event may take to arrive.
const eventTimeout = 5 * time.Second

// serveSigned runs a route that HiveHub signs instead of sending a key. The signature covers the body, so that is read first, by
// anybody's request.
func (s *Server) serveSigned(r route) echo.HandlerFunc {
	inputs := inputsOf(&r, s.routes)
	return func(c echo.Context) error {
		setRoute(c, lifecycleOf(c), r)
		if err := s.unverified.take(); err != nil {
			return err
		}
		_ = http.NewResponseController(c.Response()).SetReadDeadline(time.Now().Add(eventTimeout)) // as in bound
		data, release, err := body.Read(c.Request(), hivehub.MaxEventBody, (*running.Load)(nil))
		s.unverified.release()
		if err != nil { // then the signature cannot be valid either
			return apierror.New(apierror.InvalidToken, "The event has no valid HiveHub signature")
		}
		defer release()
		if err := s.inFlight.take(); err != nil {
			return err
		}
		defer s.inFlight.release()
		ctx, cancel := s.bound(c.Request().Context(), c, r)
		defer cancel()
		request := &call{context: ctx, body: data, request: c.Request(), response: c.Response(), echo: c}
		if err := inputs.check(request); err != nil {
			return err
		}
		return r.handle(s, request)
	}
}
