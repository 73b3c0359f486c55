package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// dialTimeout bounds connecting to one address.
	dialTimeout = 3 * time.Second
	// maxAnswerBytes bounds a response that is read into memory.
	maxAnswerBytes = 1 << 30
	// retryPause is the pause between two passes over the addresses.
	retryPause = 200 * time.Millisecond
	// maxIdleConnections is how many connections to a node are kept. More concurrent calls than these open a new one each.
	maxIdleConnections = 64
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
	bases    []string
	key      tenancy.Secret
	patience time.Duration
	http     *http.Client
	roots    *x509.CertPool // nil for those of the system
}

// Unreachable is the error when no address responded.
type Unreachable struct{ Tried []error }

// Error implements error.
func (u *Unreachable) Error() string {
	return fmt.Sprintf("cannot reach any node: %v", errors.Join(u.Tried...))
}

// Interrupted is the error when the connection broke after the request was sent: its outcome is unknown.
type Interrupted struct{ Cause error }

// Error implements error.
func (i *Interrupted) Error() string {
	return fmt.Sprintf("the connection was lost before the response; the request may have been executed (%v)", i.Cause)
}

// New creates a client. It does not connect.
func New(o Options) (*Client, error) {
	if len(o.Addresses) == 0 || len(o.Addresses) > MaxAddresses {
		return nil, fmt.Errorf("expected 1 to %d addresses, got %d", MaxAddresses, len(o.Addresses))
	}
	transport := &http.Transport{
		DialContext:         (&net.Dialer{Timeout: dialTimeout}).DialContext,
		TLSHandshakeTimeout: dialTimeout,
		MaxIdleConnsPerHost: maxIdleConnections,
		IdleConnTimeout:     30 * time.Second,
		ForceAttemptHTTP2:   true,
	}
	var roots *x509.CertPool
	if o.CAFile != "" {
		pem, err := os.ReadFile(o.CAFile)
		if err != nil {
			return nil, fmt.Errorf("read the CA certificate: %w", err)
		}
		roots = x509.NewCertPool()
		if !roots.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s contains no PEM certificate", o.CAFile)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	}
	c := &Client{key: o.Key, patience: o.Patience, http: &http.Client{Transport: markingTransport{transport}}, roots: roots}
	for _, address := range o.Addresses {
		base, err := baseOf(address)
		if err != nil {
			return nil, err
		}
		c.bases = append(c.bases, base)
	}
	return c, nil
}

// With returns a client that also tries more addresses, host:port, with the scheme of the first address.
func (c *Client) With(addresses []string) (*Client, error) {
	scheme, _, _ := strings.Cut(c.bases[0], "://")
	more := *c
	more.bases = slices.Clone(c.bases)
	for _, address := range addresses {
		base, err := baseOf(scheme + "://" + address)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(more.bases, base) && len(more.bases) < MaxAddresses {
			more.bases = append(more.bases, base)
		}
	}
	return &more, nil
}

// baseOf returns the base URL of an address; the default scheme is http.
func baseOf(address string) (string, error) {
	text := address
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" || u.User != nil || u.RawQuery != "" {
		return "", fmt.Errorf("invalid address %q: use host:port or a URL such as https://host:15474", address)
	}
	return strings.TrimRight(text, "/"), nil
}

// Raw is a request body that is sent unchanged.
type Raw []byte

// Stream is a request body of any size. Open is called for each attempt to send it.
type Stream struct {
	MediaType string
	Open      func() io.Reader
}

// Do sends a request to the first address that accepts it and returns the response body, retrying for Options.Patience.
// in is the request body, nil for none: a Raw, a Stream, a Message, or a value to encode as JSON. Errors: a [*Problem], an
// [*Unreachable], an [*Interrupted], or the context's.
func (c *Client) Do(ctx context.Context, method, path string, in any) ([]byte, error) {
	body, err := contentOf(in)
	if err != nil {
		return nil, err
	}
	for until := time.Now().Add(c.patience); ; {
		answer, err := c.tryAll(ctx, method, path, body)
		var refused *Problem
		if !errors.As(err, &refused) || !refused.retryElsewhere() || time.Now().Add(retryPause).After(until) {
			return answer, err
		}
		timer := time.NewTimer(retryPause)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return nil, context.Cause(ctx)
		}
	}
}

// content is a request body with its headers.
type content struct {
	bytes     []byte
	open      func() io.Reader // instead of bytes; may be nil
	mediaType string
	header    http.Header
	each      func(event []byte)
	download  download
}

// Message is an encoded JSON body with additional headers.
type Message struct {
	Body   []byte
	Header http.Header
	// Each receives the events of a streamed response as they arrive; Do then returns no body.
	Each func(event []byte)
}

func contentOf(in any) (*content, error) {
	switch in := in.(type) {
	case nil:
		return nil, nil
	case Raw:
		return &content{bytes: in, mediaType: "application/octet-stream"}, nil
	case Stream:
		return &content{open: in.Open, mediaType: in.MediaType}, nil
	case Message:
		return &content{bytes: in.Body, mediaType: "application/json", header: in.Header, each: in.Each}, nil
	case download:
		return &content{mediaType: "application/json", header: http.Header{"Accept": {"*/*"}}, download: in}, nil
	}
	encoded, err := json.Marshal(in)
	if err != nil {
		return nil, fmt.Errorf("encode the request: %w", err)
	}
	return &content{bytes: encoded, mediaType: "application/json"}, nil
}

// errStale comes with the answer of a node that has lost its leader.
var errStale = errors.New("the answer is stale")

// tryAll tries each address once. It returns a stale answer only if no node has another.
func (c *Client) tryAll(ctx context.Context, method, path string, body *content) ([]byte, error) {
	var tried []error
	var stale []byte
	var refused *Problem
	for _, base := range c.bases {
		answer, err := c.send(ctx, method, base+path, body)
		var problem *Problem
		switch {
		case err == nil:
			return answer, nil
		case errors.Is(err, errStale):
			stale = answer
		case ctx.Err() != nil:
			return nil, context.Cause(ctx)
		case errors.As(err, &problem) && problem.retryElsewhere():
			refused = problem
		case errors.As(err, &problem):
			return nil, problem
		case !neverSent(err) && method != http.MethodGet:
			return nil, &Interrupted{err}
		}
		tried = append(tried, err)
	}
	if stale != nil {
		return stale, nil
	}
	if refused != nil {
		return nil, refused
	}
	return nil, &Unreachable{tried}
}

// download takes the body of a successful response.
type download func(io.Reader)

// Download is a GET whose response may have any size. Once read was called, no other node is tried.
func (c *Client) Download(ctx context.Context, path string, read func(io.Reader) error) error {
	failed := errors.New("the response has no content")
	_, err := c.Do(ctx, http.MethodGet, path, download(func(body io.Reader) { failed = read(body) }))
	return cmp.Or(err, failed)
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

func (c *Client) send(ctx context.Context, method, target string, body *content) ([]byte, error) {
	var reader io.Reader
	if body != nil && body.open != nil {
		reader = body.open()
	} else if body != nil {
		reader = bytes.NewReader(body.bytes)
	}
	request, err := http.NewRequestWithContext(ctx, method, target, reader)
	if err != nil {
		return nil, fmt.Errorf("create the request: %w", err)
	}
	request.Header.Set("Accept", "application/json")
	if body != nil {
		request.Header.Set("Content-Type", body.mediaType)
		maps.Copy(request.Header, body.header)
	}
	if !c.key.IsZero() {
		request.Header.Set("Authorization", "Bearer "+c.key.Reveal())
	}
	response, err := c.http.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if body != nil && body.each != nil && strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
		return nil, readEvents(response.Body, body.each)
	}
	if body != nil && body.download != nil && response.StatusCode == http.StatusOK {
		body.download(response.Body)
		return nil, nil
	}
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the response: %w", err)
	case len(answer) > maxAnswerBytes:
		return nil, fmt.Errorf("the response is larger than %d bytes", maxAnswerBytes)
	case response.StatusCode >= 400:
		return answer, problemOf(response, answer)
	case response.Header.Get("X-Nexus-Stale") != "":
		return answer, errStale
	}
	return answer, nil
}

// Problem is an error response of the cluster.
type Problem struct {
	Title    string       `json:"title"`
	Status   int          `json:"status"`
	Detail   string       `json:"detail"`
	Instance string       `json:"instance"`
	Code     refusal.Code `json:"code"`
	Hint     string       `json:"hint"`
	Position *struct {
		Line   int `json:"line"`
		Column int `json:"column"`
		Offset int `json:"offset"`
	} `json:"position"`
	// Raw is the response body.
	Raw []byte `json:"-"`
}

// Error implements error.
func (p *Problem) Error() string {
	if p.Detail == "" {
		return fmt.Sprintf("%s: %s", p.Code, p.Title)
	}
	return fmt.Sprintf("%s: %s", p.Code, p.Detail)
}

// Exit returns the exit code of the command line.
func (p *Problem) Exit() int { return p.Code.Traits().Exit }

// retryElsewhere reports whether another node may accept the request.
func (p *Problem) retryElsewhere() bool { return p.Status == http.StatusServiceUnavailable }

func problemOf(response *http.Response, answer []byte) error {
	if response.StatusCode == http.StatusBadRequest && bytes.HasPrefix(answer, []byte("Client sent an HTTP request to an HTTPS server")) {
		return &Problem{Status: response.StatusCode, Code: refusal.BadRequest, Detail: "the node speaks TLS, and nothing was done",
			Hint: "use --addr https://" + response.Request.URL.Host + " with --ca-file or NEXUS_CA_FILE"}
	}
	p := &Problem{Raw: answer}
	if json.Unmarshal(answer, p) != nil || p.Code == "" {
		// /ready responds with 503 and a body of its own; a proxy may respond with anything.
		return &Problem{Status: response.StatusCode, Title: http.StatusText(response.StatusCode), Raw: answer,
			Code: codeOf(response.StatusCode), Detail: fmt.Sprintf("the server responded with %s", response.Status)}
	}
	return p
}

// codeOf returns the code for a response without one.
func codeOf(status int) refusal.Code {
	switch status {
	case http.StatusUnauthorized:
		return refusal.InvalidToken
	case http.StatusNotFound:
		return refusal.NotFound
	case http.StatusServiceUnavailable:
		return refusal.NotReady
	}
	return refusal.Internal
}
