package cells

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxRedirects bounds how often one request is sent on to a newer owner.
	maxRedirects = 16
	// redirectPause is the pause after a cell has named no newer owner, because it or this node is behind.
	redirectPause = 50 * time.Millisecond
)

// Forward sends a request to another cell. If that does not own the tenant, it has run nothing and names the owner in moved.
type Forward func(to tenancy.Location) (moved tenancy.Location, err error)

// Route is Enter, and has a client's request forwarded until it has reached the owner. The pass of a request that was forwarded
// is Elsewhere; so is that of another cell's request that must be sent back. Errors are those of Enter and forward.
func (r *Router) Route(ctx context.Context, request Request, forward Forward) (Pass, error) {
	pass, err := r.Enter(ctx, request)
	if err != nil || !pass.Elsewhere || request.Sent.Cell != 0 {
		return pass, err
	}
	return r.RouteTo(ctx, pass.Location, request, forward)
}

// RouteTo is Route for a request whose tenant is known to be in another cell. A location without a tenant only names the cell.
func (r *Router) RouteTo(ctx context.Context, to tenancy.Location, request Request, forward Forward) (Pass, error) {
	for range maxRedirects {
		r.forwarded.Add(1)
		moved, err := forward(to)
		if errors.Is(err, ErrUnreachable) {
			moved, err = r.afterUnreachable(ctx, to, err)
		}
		if err != nil || moved.Cell == 0 {
			return Pass{Location: to, Elsewhere: true}, err
		}
		if moved.Epoch <= to.Epoch {
			r.cache.forget(to)
			pause(ctx, redirectPause, nil)
		}
		pass, err := r.enterAt(ctx, r.Machine.Registry(), r.cache.put(Name{Tenant: moved.Tenant}, moved), &request)
		if err != nil || !pass.Elsewhere {
			return pass, err
		}
		to = pass.Location
	}
	return Pass{}, r.Explainer.Explain(fsm.ErrTenantMoving)
}

// afterUnreachable returns where a tenant has gone from a cell that cannot be reached, or else the error for its request.
func (r *Router) afterUnreachable(ctx context.Context, tried tenancy.Location, cause error) (tenancy.Location, error) {
	name := Name{Tenant: tried.Tenant}
	now, due := r.cache.get(name, unreachableRefresh)
	if !name.Tenant.IsZero() && (due || now.Cell == 0) {
		now, _ = r.ask(ctx, name) // without the home the answer is the same
	}
	if now.Epoch > tried.Epoch {
		return now, nil
	}
	return tenancy.Location{}, apierror.New(apierror.NotReady, "Cell %s cannot be reached; the request had no effect", r.nameOf(tried.Cell)).Because(cause)
}

// Lost returns the error for a request whose answer from another cell did not arrive.
func (r *Router) Lost(to tenancy.Location, mayWrite bool, cause error) error {
	switch {
	case errors.Is(cause, ErrUnreachable):
		return cause
	case mayWrite:
		return apierror.New(apierror.UnknownOutcome, "The connection to cell %s was lost: the request may have had its effect", r.nameOf(to.Cell)).Because(cause)
	}
	return apierror.New(apierror.NotReady, "The connection to cell %s was lost", r.nameOf(to.Cell)).Because(cause)
}

// Message is a request of a frontend whose connections have no state at the owner, or the answer to one.
type Message []byte

var message = method[Message, Message]{name: "message", anyNode: true}

// HandleMessages sets what answers the messages of other cells.
func (r *Router) HandleMessages(handle func(context.Context, Message) (Message, error)) {
	r.handleMessage.Store(&handle)
}

func (r *Router) serveMessage(ctx context.Context, _ tenancy.CellID, m Message) (Message, error) {
	handle := r.handleMessage.Load()
	if handle == nil {
		return nil, apierror.New(apierror.NotReady, "The tenant's cell does not serve this protocol")
	}
	return (*handle)(ctx, m)
}

// SendMessage sends a message to another cell, for a Forward.
func (r *Router) SendMessage(ctx context.Context, to tenancy.Location, mayWrite bool, m Message) (Message, error) {
	answer, err := message.callWithin(ctx, forever, r.links, to.Cell, m)
	if cause := errors.Unwrap(err); cause != nil {
		return nil, r.Lost(to, mayWrite, cause)
	}
	return answer, err
}
