package hivehub

import "net/http"

// ServiceKeyRefused reports whether the hub has refused the service key, and not accepted it since.
func (c *Client) ServiceKeyRefused() bool { return c.keyRefused.Load() }

// noteServiceKey learns from the status of a response whether the hub accepts the service key.
func (c *Client) noteServiceKey(what call, status int) {
	switch {
	case what == callHealth: // it needs no key
	case status == http.StatusUnauthorized, status == http.StatusForbidden && what.ofSDK():
		c.keyRefused.Store(true)
	case status/100 == 2, status == http.StatusNotFound:
		c.keyRefused.Store(false)
	}
}
