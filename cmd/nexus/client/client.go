package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/raft/tcp"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxAnswerBytes bounds a response that is read into memory.
	maxAnswerBytes = 1 << 30
	// retryPause is the pause between two rounds over the addresses.
	retryPause = 200 * time.Millisecond
	// MaxAddresses bounds the addresses of a client.
	MaxAddresses = 64
)

// Options configure a client.
type Options struct {
	// Addresses are host:port or URLs, tried in order.
	Addresses []string
	Key       tenancy.Secret
	// CAFile is the CA certificate that verifies the nodes' HTTP certificates; "" = the system's.
	CAFile string
	// Patience is how long a call that every node rejected with 503, and so did not execute, is retried.
	Patience time.Duration
}

// Client sends requests to a cluster. Safe for concurrent use.
type Client struct {
	api       *apiclient.Client
	key       tenancy.Secret
	patience  time.Duration
	http      *http.Client
	transport http.RoundTripper // without a cell
	cell      string
	paced     bool
	// scheme begins the addresses that With adds. It is "" if the user has named none, so that only loopback goes without TLS.
	scheme string
	roots  *x509.CertPool // nil for those of the system
}

// New creates a client. It does not connect.
func New(o Options) (*Client, error) {
	c := Client{key: o.Key, patience: o.Patience}
	if o.CAFile != "" {
		pem, err := os.ReadFile(o.CAFile)
		if err != nil {
			return nil, fmt.Errorf("read the CA certificate: %w", err)
		}
		c.roots = x509.NewCertPool()
		if !c.roots.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s contains no PEM certificate", o.CAFile)
		}
	}
	if len(o.Addresses) > 0 {
		if scheme, _, named := strings.Cut(o.Addresses[0], "://"); named {
			c.scheme = scheme + "://"
		}
	}
	transport := apiclient.NewTransport(&tls.Config{RootCAs: c.roots, MinVersion: tls.VersionTLS12})
	transport.DialContext = tcp.DialerOr(transport.DialContext)
	c.transport = transport
	c.http = &http.Client{Transport: transport}
	return c.connect(o.Addresses)
}

// connect returns a copy of the client with other addresses. It shares the connections.
func (c *Client) connect(addresses []string) (_ *Client, err error) {
	copied := *c
	copied.api, err = apiclient.New(apiclient.Config{
		Endpoints: addresses, APIKey: c.key.Reveal(), HTTPClient: c.http,
		MaxRetryTime: max(c.patience, time.Nanosecond), Backoff: backoff, MaxResponseBytes: maxAnswerBytes,
	})
	if err != nil {
		return nil, err
	}
	return &copied, nil
}

// backoff retries only while nodes respond with 503, as during an election. A command reports an unreachable cluster
// or an exceeded rate at once, with an exit code.
func backoff(_ int, err error) (time.Duration, bool) {
	response, responded := errors.AsType[*apiclient.Error](err)
	return retryPause, responded && response.Status == http.StatusServiceUnavailable
}

// API returns the underlying client. [Adapt] converts its errors to those of this package.
func (c *Client) API() *apiclient.Client { return c.api }

// Key returns the key that the client sends.
func (c *Client) Key() tenancy.Secret { return c.key }

// WithKey returns a client that sends another key, or none for the zero value.
func (c *Client) WithKey(key tenancy.Secret) (*Client, error) {
	copied := *c
	copied.key = key
	return copied.connect(c.Addresses())
}

// ForJob returns a client with a tenant's key, for work that nobody watches. It shares the connections, and retries whatever is safe
// to retry for as long as patience: it also waits for the tenant's rate, and for nodes that restart. Its values are raw JSON.
func (c *Client) ForJob(key tenancy.Secret, database string, patience time.Duration) (*apiclient.Client, error) {
	return apiclient.New(apiclient.Config{
		Endpoints: c.Addresses(), APIKey: key.Reveal(), Database: database, HTTPClient: &http.Client{Transport: c.transport}, MaxRetryTime: patience,
		RawValues: true,
	})
}

// Addresses returns the base URLs of the client's nodes.
func (c *Client) Addresses() []string { return c.api.Endpoints() }

// With returns a client that also tries more addresses, host:port, with the scheme that the user has given the first address.
func (c *Client) With(addresses []string) (*Client, error) {
	bases := c.Addresses()
	for _, address := range addresses {
		one, err := c.connect([]string{c.scheme + address})
		if err != nil {
			return nil, err
		}
		if base := one.Addresses()[0]; !slices.Contains(bases, base) && len(bases) < MaxAddresses {
			bases = append(bases, base)
		}
	}
	return c.connect(bases)
}

// Raw is a request body that is sent unchanged.
type Raw []byte

// Stream is a request body of any size. Open is called for each attempt to send it.
type Stream struct {
	MediaType string
	Open      func() io.Reader
}

// Message is an encoded JSON body with additional headers.
type Message struct {
	Body   []byte
	Header http.Header
	// Each receives the events of a streamed response as they arrive; Do then returns no body.
	Each func(event []byte)
}

// Do sends a request to the first address that accepts it and returns the response body, retrying for Options.Patience.
// in is the request body, nil for none: a Raw, a Stream, a Message, or a value to encode as JSON. Errors: a [*Problem], an
// [*Unreachable], an [*Interrupted], or the context's.
func (c *Client) Do(ctx context.Context, method, path string, in any) (answer []byte, err error) {
	request := apiclient.Request{Method: method, Path: path, Header: http.Header{}}
	var each func(event []byte)
	switch in := in.(type) {
	case nil:
	case Raw:
		request.Body = in
		request.Header.Set("Content-Type", "application/octet-stream")
	case Stream:
		request.OpenBody = in.Open
		request.Header.Set("Content-Type", in.MediaType)
	case Message:
		request.Body = in.Body
		each = in.Each
		maps.Copy(request.Header, in.Header)
	default:
		if request.Body, err = json.Marshal(in); err != nil {
			return nil, fmt.Errorf("encode the request: %w", err)
		}
	}
	for began := time.Now(); ; {
		if each != nil {
			answer, err = c.doEvents(ctx, request, each)
		} else {
			answer, err = c.api.Do(ctx, request)
		}
		if !c.paced || !awaitRate(ctx, Adapt(err), began) {
			return answer, adaptWithin(ctx, err)
		}
	}
}

// adaptWithin is Adapt, except that any error after the context has ended becomes the context's cause.
func adaptWithin(ctx context.Context, err error) error {
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return Adapt(err)
}

// Download is a GET whose response may have any size. Once read was called, no other node is tried.
func (c *Client) Download(ctx context.Context, path string, read func(io.Reader) error) error {
	return c.DownloadResponse(ctx, path, func(response *http.Response) error { return read(response.Body) })
}

// DownloadResponse is Download for a caller that also needs the headers.
func (c *Client) DownloadResponse(ctx context.Context, path string, read func(*http.Response) error) error {
	response, err := c.api.Open(ctx, apiclient.Request{Method: http.MethodGet, Path: path, Header: http.Header{"Accept": {"*/*"}}})
	if err != nil {
		return adaptWithin(ctx, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New("the response has no content")
	}
	return read(response)
}

// Into is Do with the response decoded into out.
func (c *Client) Into(ctx context.Context, method, path string, in, out any) error {
	answer, err := c.Do(ctx, method, path, in)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(answer, out); err != nil {
		return fmt.Errorf("unexpected response to %s %s: %w", method, path, err)
	}
	return nil
}
