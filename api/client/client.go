package client

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// Defaults and bounds of a [Config].
const (
	DefaultMaxRetryTime     = 30 * time.Second
	DefaultMaxResponseBytes = 256 << 20
	MaxEndpoints            = 64
)

const (
	// dialTimeout bounds connecting to one endpoint, and separately the TLS handshake.
	dialTimeout = 3 * time.Second
	// maxIdleConnections is how many connections to a node are kept for reuse.
	maxIdleConnections = 64
	// idleTimeout is shorter than the server's, so that the client closes idle connections first.
	idleTimeout = 30 * time.Second
	// maxRedirects bounds the redirects of one attempt.
	maxRedirects = 10
)

// Config configures a [Client]. Only Endpoints is required.
type Config struct {
	// Endpoints are the HTTP addresses of the nodes or of a load balancer: URLs, or host:port. The latter means https,
	// unless the host is localhost or a loopback address and TLS is not set. So a key travels in plain text only if the URL says so.
	Endpoints []string
	// APIKey authenticates all requests. A standalone node may need none.
	APIKey string
	// Database is the database of queries and transactions that name none; "" is the database "default", or the first one of a bound key.
	Database string

	// TLS configures https connections; nil trusts the system's certificate authorities. It excludes HTTPClient and
	// http:// endpoints.
	TLS *tls.Config
	// HTTPClient replaces the default, which uses no proxy. Its transport must not repeat requests that may have
	// reached a server. Its Timeout, if any, also limits streams.
	HTTPClient *http.Client

	// MaxRetryTime is how long after its first failure a call may begin another round over the endpoints. Zero means
	// DefaultMaxRetryTime. With a negative value each endpoint is tried at most once.
	MaxRetryTime time.Duration
	// Backoff decides on the pause between two rounds; nil means [DefaultBackoff].
	Backoff Backoff
	// AttemptTimeout is how long one attempt waits for a response to begin before it counts as a lost connection. It
	// must exceed the time of the slowest query. With zero, a node that hangs holds a call until its context ends.
	AttemptTimeout time.Duration
	// TrustProxy503 treats a 503 that does not come from Nexus as proof that the request was not executed, so that even a
	// write without an idempotency key is retried. Some proxies also send 503 after they have passed a request on.
	TrustProxy503 bool
	// MaxResponseBytes bounds a buffered response, and one row of a stream. Zero means DefaultMaxResponseBytes.
	MaxResponseBytes int
	// RawValues leaves each value of a [Record] as the json.RawMessage that the server has sent, for programs that pass it on.
	RawValues bool
}

// Client sends requests to one cluster with one API key. It is safe for concurrent use, and should be reused because it
// pools connections.
type Client struct {
	endpoints []string // base URLs
	// authorize holds the API key in a closure, so that printing a Client does not reveal it.
	authorize func(http.Header)
	database  string

	http     *http.Client
	ownsHTTP bool

	maxRetryTime     time.Duration
	backoff          Backoff
	attemptTimeout   time.Duration
	trustProxy503    bool
	maxResponseBytes int
	rawValues        bool

	preferred atomic.Int64 // the index of the endpoint that is tried first
}

// New creates a client. It does not connect.
func New(config Config) (*Client, error) {
	switch {
	case len(config.Endpoints) == 0 || len(config.Endpoints) > MaxEndpoints:
		return nil, fmt.Errorf("expected 1 to %d addresses, got %d", MaxEndpoints, len(config.Endpoints))
	case config.TLS != nil && config.HTTPClient != nil:
		return nil, errors.New("both TLS and HTTPClient are set: configure TLS in the HTTP client's transport")
	case config.AttemptTimeout < 0 || config.MaxResponseBytes < 0:
		return nil, errors.New("the values of AttemptTimeout and MaxResponseBytes must not be negative")
	}
	key := config.APIKey
	c := &Client{
		authorize: func(header http.Header) {
			if key != "" {
				header.Set("Authorization", "Bearer "+key)
			}
		},
		database:         config.Database,
		http:             &http.Client{},
		ownsHTTP:         config.HTTPClient == nil,
		maxRetryTime:     cmp.Or(config.MaxRetryTime, DefaultMaxRetryTime),
		backoff:          config.Backoff,
		attemptTimeout:   config.AttemptTimeout,
		trustProxy503:    config.TrustProxy503,
		maxResponseBytes: cmp.Or(config.MaxResponseBytes, DefaultMaxResponseBytes),
		rawValues:        config.RawValues,
	}
	for _, endpoint := range config.Endpoints {
		base, err := baseURL(endpoint, config.TLS != nil)
		if err != nil {
			return nil, err
		}
		c.endpoints = append(c.endpoints, base)
	}
	if c.backoff == nil {
		c.backoff = DefaultBackoff
	}
	if c.ownsHTTP {
		c.http.Transport = NewTransport(config.TLS)
	} else {
		*c.http = *config.HTTPClient
	}
	if c.http.CheckRedirect == nil {
		c.http.CheckRedirect = checkRedirect
	}
	return c, nil
}

// NewTransport returns the transport that a client uses by default, as a base for a custom [Config.HTTPClient].
// config may be nil.
func NewTransport(config *tls.Config) *http.Transport {
	return &http.Transport{
		DialContext:         (&net.Dialer{Timeout: dialTimeout}).DialContext,
		TLSClientConfig:     config.Clone(),
		TLSHandshakeTimeout: dialTimeout,
		MaxIdleConnsPerHost: maxIdleConnections,
		IdleConnTimeout:     idleTimeout,
		ForceAttemptHTTP2:   true,
	}
}

// checkRedirect follows only redirects that keep the method. net/http turns a POST or DELETE into a GET for 301 to 303,
// and the success of that GET would be taken for the success of the write. It also keeps the API key for the same host, so a
// redirect must not leave TLS.
func checkRedirect(next *http.Request, previous []*http.Request) error {
	leavesTLS := previous[0].URL.Scheme == "https" && next.URL.Scheme != "https"
	if next.Method != previous[0].Method || leavesTLS || len(previous) > maxRedirects {
		return http.ErrUseLastResponse
	}
	return nil
}

func baseURL(endpoint string, secure bool) (string, error) {
	text := endpoint
	switch {
	case strings.Contains(text, "://"):
	case secure || !isLoopback(text):
		text = "https://" + text
	default:
		text = "http://" + text
	}
	u, err := url.Parse(text)
	switch {
	case err == nil && u.User != nil:
		return "", fmt.Errorf("invalid address %q: it must not contain credentials", u.Redacted())
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || strings.ContainsAny(text, "?#"):
		return "", fmt.Errorf("invalid address %q: use host:port or a URL such as https://host:15474", endpoint)
	case secure && u.Scheme == "http":
		return "", fmt.Errorf("invalid address %q: TLS is configured, so use https", endpoint)
	}
	return strings.TrimRight(text, "/"), nil
}

// isLoopback reports whether an address without a scheme names this machine.
func isLoopback(address string) bool {
	u, err := url.Parse("//" + address)
	return err == nil && (strings.EqualFold(u.Hostname(), "localhost") || net.ParseIP(u.Hostname()).IsLoopback())
}

// Endpoints returns the base URLs of the client's endpoints.
func (c *Client) Endpoints() []string { return slices.Clone(c.endpoints) }

// Close closes the idle connections, unless they belong to a [Config.HTTPClient]. It does not interrupt running calls.
func (c *Client) Close() {
	if c.ownsHTTP {
		c.http.CloseIdleConnections()
	}
}
