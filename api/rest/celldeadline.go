package rest

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/tenancy"
)

// ownerGrace is how long after a query's timeout_ms its owner may still answer. The owner knows the outcome, and this node does not.
const ownerGrace = 2 * time.Second

var errOwnerLate = errors.New("no answer within timeout_ms")

// timeout returns the timeout_ms of a query whose body this node has read, or 0.
func (p *proxied) timeout() time.Duration {
	timeout, _ := body.TimeoutOf(p.body, func() error { return nil }) // only an interruption is an error
	if timeout == 0 || !p.route().timed {
		return 0
	}
	return timeout
}

// roundTrip sends a request to the owner, and waits for the beginning of its answer while the request has time. The owner limits
// the rest.
func (p *proxied) roundTrip(to tenancy.Location, out *http.Request) (*http.Response, error) {
	var connected atomic.Bool
	timeout := p.timeout()
	ctx, cancel := context.WithCancelCause(out.Context()) // it ends with the client's request
	stop := p.server.service.Pipeline().Stopping()
	waits := p.route().waits
	until := stop.Patience()
	if waits {
		until = stop.Begun()
	}
	defer context.AfterFunc(until, func() { cancel(nil) })()
	if timeout > 0 {
		left := time.Until(lifecycleOf(p.echo).Started.Add(timeout))
		defer time.AfterFunc(max(left, max(0, left)+ownerGrace), func() { cancel(errOwnerLate) }).Stop()
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }})
	}
	out = out.WithContext(ctx)
	response, err := p.server.toCells.RoundTrip(out)
	switch {
	case err == nil:
		return response, nil
	case context.Cause(out.Context()) != errOwnerLate:
		return nil, p.server.cells.Lost(to, out.Method != http.MethodGet && !waits, err)
	case connected.Load():
		return nil, apierror.New(apierror.UnknownOutcome, "The tenant's cell has not answered within the timeout_ms of %d: the request may have had its effect", timeout.Milliseconds())
	}
	return nil, apierror.New(apierror.NotReady, "The tenant's cell was not reached within the timeout_ms of %d; the request had no effect", timeout.Milliseconds())
}
