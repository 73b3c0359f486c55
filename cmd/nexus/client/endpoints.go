package client

import (
	"cmp"
	"crypto/tls"
	"maps"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// Endpoints returns the client's addresses with its key and the authorities that it trusts, for connections under load.
func (c *Client) Endpoints() ([]load.Endpoint, error) {
	var endpoints []load.Endpoint
	for _, base := range c.Addresses() {
		u, err := url.Parse(base)
		if err != nil {
			return nil, err
		}
		e := load.Endpoint{Key: c.key.Reveal(), Prefix: u.EscapedPath()}
		port := "80"
		if u.Scheme == "https" {
			e.TLS = &tls.Config{RootCAs: c.roots, MinVersion: tls.VersionTLS12}
			port = "443"
		}
		e.Address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
		endpoints = append(endpoints, e)
	}
	return endpoints, nil
}

// Each returns a client for each address, which tries no other.
func (c *Client) Each() []*Client {
	var clients []*Client
	for _, base := range c.Addresses() {
		clients = append(clients, c.reconnect(base))
	}
	return clients
}

// Within returns a client that gives up on a node after a time.
func (c *Client) Within(timeout time.Duration) *Client {
	limited := *c
	limited.http = &http.Client{Transport: c.http.Transport, Timeout: timeout}
	return limited.reconnect(c.Addresses()...)
}

// reconnect is connect for addresses that the client already has, and that are therefore valid.
func (c *Client) reconnect(bases ...string) *Client {
	copied, err := c.connect(bases)
	if err != nil {
		panic(err)
	}
	return copied
}

// Path returns a path with the query parameters that have a value. Nodes refuse an empty one.
func Path(path string, parameters url.Values) string {
	given := maps.Clone(parameters)
	maps.DeleteFunc(given, func(name string, _ []string) bool { return parameters.Get(name) == "" })
	if len(given) == 0 {
		return path
	}
	return path + "?" + given.Encode()
}
