package hivehub

import (
	"context"
	"errors"
	"net/http"
)

// While the hub is deployed anew, a proxy in front of it may answer 404 or 400 to everything. Such a status is therefore a verdict on a key
// or a user only if /health succeeds afterwards, and the request then gets it again: the outage may have ended in between.

// CheckReached returns nil if requests reach the hub. Any failure of /health is ErrServiceUnavailable, whatever its status.
func (c *Client) CheckReached(ctx context.Context) error {
	err := c.Health(ctx)
	if failed, ok := errors.AsType[*CallError](err); ok && failed.Kind != ErrClosed {
		failed.Kind = ErrServiceUnavailable
	}
	return err
}

// confirmed makes a call whose refusal would be remembered, and confirms a refusal that may be a proxy's.
func (c *Client) confirmed(ctx context.Context, call func() error) error {
	err := call()
	failed, ok := errors.AsType[*CallError](err)
	if !ok || !mayBeFromProxy(failed.Status) {
		return err
	}
	if err := c.CheckReached(ctx); err != nil {
		return err
	}
	return call()
}

// mayBeFromProxy leaves out 401 and 403, for which checkServiceKey decides.
func mayBeFromProxy(status int) bool {
	return rejectsKey(status) && status != http.StatusUnauthorized && status != http.StatusForbidden
}
