package client

import (
	"cmp"
	"crypto/tls"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/load"
)

// Endpoints returns the client's addresses with its key and the authorities that it trusts, for connections under load.
func (c *Client) Endpoints() ([]load.Endpoint, error) {
	var endpoints []load.Endpoint
	for _, base := range c.bases {
		u, err := url.Parse(base)
		if err != nil {
			return nil, err
		}
		e, port := load.Endpoint{Key: c.key.Reveal(), Prefix: u.EscapedPath()}, "80"
		if u.Scheme == "https" {
			e.TLS, port = &tls.Config{RootCAs: c.roots, MinVersion: tls.VersionTLS12}, "443"
		}
		e.Address = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))
		endpoints = append(endpoints, e)
	}
	return endpoints, nil
}

// Each returns a client for each address, which tries no other.
func (c *Client) Each() []*Client {
	clients := make([]*Client, len(c.bases))
	for i, base := range c.bases {
		one := *c
		one.bases = []string{base}
		clients[i] = &one
	}
	return clients
}

// Within returns a client that gives up on a node after a time.
func (c *Client) Within(timeout time.Duration) *Client {
	hurried := *c
	hurried.http = &http.Client{Transport: c.http.Transport, Timeout: timeout}
	return &hurried
}
