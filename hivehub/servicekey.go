package hivehub

import (
	"context"
	"errors"
	"net/http"
	"strings"
)

// nobody is a user id in HiveHub's form that no user has.
const nobody = "00000000-0000-0000-0000-000000000000"

// ServiceKeyRefused reports whether the hub has refused the service key, and not accepted it since.
func (c *Client) ServiceKeyRefused() bool { return c.keyRefused.Load() }

// noteServiceKey learns from the response to a call that carries only the service key.
func (c *Client) noteServiceKey(what call, status int) {
	switch {
	case what == callHealth, what == callValidate:
	case status == http.StatusUnauthorized:
		c.keyRefused.Store(true)
	case status/100 == 2, status == http.StatusNotFound:
		c.keyRefused.Store(false)
	}
}

// CheckServiceKey returns nil if the hub accepts the service key. It asks for a user who does not exist, since /health needs no key.
func (c *Client) CheckServiceKey(ctx context.Context) error {
	return c.checkServiceKey(ctx, http.StatusUnauthorized)
}

// checkServiceKey is CheckServiceKey for a hub that may also refuse a key with another status.
func (c *Client) checkServiceKey(ctx context.Context, refusal int) error {
	path := strings.Replace(callTable[callUserDatabases].path, "{userId}", nobody, 1)
	_, err := c.do(ctx, request{call: callUserDatabases, path: path})
	failed, ok := errors.AsType[*CallError](err)
	switch {
	case !ok:
		return err
	case failed.Status == http.StatusUnauthorized, failed.Status == refusal:
		c.keyRefused.Store(true)
		return err
	case failed.Status/100 != 4, failed.Kind == ErrQuotaExceeded: // the hub has not looked at the key
		return err
	}
	return nil
}
