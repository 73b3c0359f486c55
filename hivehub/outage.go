package hivehub

import (
	"context"
	"errors"
	"net/http"
)

// While the hub is being deployed, a proxy in front of it may answer 404 or 400 to everything. In the extended contract, such a
// status is therefore a verdict on a key or a user only if /health succeeds afterwards.

// CheckReached returns nil if requests reach the hub. Any failure of /health is ErrServiceUnavailable, whatever its status.
func (c *Client) CheckReached(ctx context.Context) error {
	err := c.Health(ctx)
	if failed, ok := errors.AsType[*CallError](err); ok && failed.Kind != ErrClosed {
		failed.Kind = ErrServiceUnavailable
	}
	return err
}

// mayBeFromProxy leaves out 401 and 403, which are about the service key.
func mayBeFromProxy(status int) bool {
	switch status {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusGone, http.StatusUnprocessableEntity:
		return true
	}
	return false
}
