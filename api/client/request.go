package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/types"
)

const headerIdempotencyKey = "Idempotency-Key"

// Request is a request to any route of docs/HTTP.md, for [Client.Do] and [Client.Open].
type Request struct {
	Method string
	// Path begins with a slash, is percent-encoded, and may have a query string.
	Path string
	// Header is added to the request. Accept and Content-Type default to application/json.
	Header http.Header
	// Body is the encoded body; nil for none.
	Body []byte
	// OpenBody replaces Body for a body of any size. It is called for each attempt.
	OpenBody func() io.Reader
	// IdempotencyKey allows retries after a lost response. Routes that return a secret refuse it.
	IdempotencyKey string
	// Safe declares that repeating the request is harmless and that its outcome need not be known. GET and HEAD are
	// always safe.
	Safe bool
	// AttemptTimeout overrides [Config.AttemptTimeout] unless it is zero.
	AttemptTimeout time.Duration

	commit bool // the server applies a commit at most once, like a request with an idempotency key
	// optionalKey marks an idempotency key that the client generated, and may do without.
	optionalKey bool
}

// mayDropKey reports whether err rejected the request, without any effect, only because of its optional idempotency key: the tenant
// has no room for it, or a node of release 0.23.0 refuses it for the replacement of a database.
func (r *Request) mayDropKey(err error) bool {
	response, ok := errors.AsType[*Error](err)
	if !ok || !r.optionalKey || ErrorCode(err) != types.CodeOverloaded && ErrorCode(err) != types.CodeBadRequest {
		return false
	}
	return strings.HasPrefix(response.Detail, "idempotency:") || strings.HasPrefix(response.Detail, "A replacement cannot have an Idempotency-Key")
}

func (r *Request) safe() bool {
	return r.Safe || r.Method == http.MethodGet || r.Method == http.MethodHead
}

// Do sends a request, with failover and retries, and returns the body of a successful response. If a node responds that
// it has lost contact with its leader (X-Nexus-Stale), its response is returned only if no other node has a better one.
func (c *Client) Do(ctx context.Context, request Request) ([]byte, error) {
	got, err := (&call{client: c, request: &request, buffered: true}).run(ctx)
	return got.body, err
}

// Open is like Do, but returns a successful response unread. The caller closes its body, and handles errors while reading
// it, which are not retried.
func (c *Client) Open(ctx context.Context, request Request) (*http.Response, error) {
	got, err := (&call{client: c, request: &request}).run(ctx)
	return got.response, err
}

// doJSON sends in as the body unless it is nil, and decodes the response.
func doJSON[Out any](ctx context.Context, c *Client, request Request, in any) (out Out, err error) {
	if in != nil {
		if request.Body, err = json.Marshal(in); err != nil {
			return out, fmt.Errorf("encode the request: %w", err)
		}
	}
	body, err := c.Do(ctx, request)
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(body, &out); err != nil {
		return out, request.unreadable(fmt.Errorf("unexpected response to %s %s: %w", request.Method, request.Path, err))
	}
	return out, nil
}

// unreadable returns the error for a successful response that is incomplete or invalid, and so proves nothing.
func (r *Request) unreadable(err error) error {
	if r.safe() {
		return err
	}
	return &UnknownOutcomeError{IdempotencyKey: r.IdempotencyKey, Err: err}
}

// reply is a successful response. If the call is buffered, body holds its contents and the response is closed.
type reply struct {
	response *http.Response
	body     []byte
}

// attempt sends the request to one endpoint.
func (x *call) attempt(ctx context.Context, endpoint string) (reply, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	response, err := x.roundTrip(ctx, cancel, endpoint)
	if err != nil {
		cancel(nil)
		return reply{}, err
	}
	response.Body = cancelOnClose{response.Body, cancel}
	succeeded := response.StatusCode < http.StatusMultipleChoices
	if succeeded && !x.buffered {
		return reply{response: response}, nil
	}
	defer response.Body.Close()
	if !succeeded {
		return reply{}, readError(endpoint, response)
	}
	limit := x.client.maxResponseBytes
	body, err := io.ReadAll(io.LimitReader(response.Body, int64(limit)))
	if err == nil {
		_, err = io.ReadFull(response.Body, make([]byte, 1))
		switch err {
		case io.EOF:
			return reply{response, body}, nil
		case nil:
			return reply{}, fmt.Errorf("%w: it exceeds %d bytes", ErrResponseTooLarge, limit)
		}
	}
	return reply{}, fmt.Errorf("read the response: %w", err)
}

// roundTrip returns when the response's header has arrived. Its error is a *notSentError if no byte left the client.
func (x *call) roundTrip(ctx context.Context, cancel context.CancelCauseFunc, endpoint string) (*http.Response, error) {
	if timeout := cmp.Or(x.request.AttemptTimeout, x.client.attemptTimeout); timeout > 0 {
		timer := time.AfterFunc(timeout, func() { cancel(fmt.Errorf("%s did not respond within %s", endpoint, timeout)) })
		defer timer.Stop()
	}
	request, err := x.newHTTPRequest(ctx, endpoint)
	if err != nil {
		return nil, &notSentError{err: err, permanent: true}
	}
	// http.Transport repeats a request that has an Idempotency-Key by itself if it can rewind the body. That would hide
	// an attempt that may have been applied.
	keyed := request.Header.Get(headerIdempotencyKey) != ""
	if keyed {
		request.GetBody = nil
	}
	_, standard := x.client.http.Transport.(*http.Transport)
	standard = standard || x.client.http.Transport == nil
	var dialed, connected atomic.Bool
	trace := &httptrace.ClientTrace{
		GetConn: func(string) {
			dialed.Store(true)
			if standard && !keyed { // it moves a write to another connection only if it has sent nothing
				connected.Store(false)
			}
		},
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	}
	response, err := x.client.http.Do(request.WithContext(httptrace.WithClientTrace(ctx, trace)))
	if err == nil || connected.Load() || !standard && !dialed.Load() { // a custom transport may not support tracing
		return response, err
	}
	if errors.Is(err, http.ErrSchemeMismatch) {
		err = fmt.Errorf("%w: to send the key without TLS, begin the address with http://", err)
	}
	misconfigured := errors.Is(err, http.ErrSchemeMismatch) || errors.As(err, new(*tls.CertificateVerificationError))
	return nil, &notSentError{err: err, permanent: misconfigured || !dialed.Load()}
}

func (x *call) newHTTPRequest(ctx context.Context, endpoint string) (*http.Request, error) {
	r := x.request
	if !strings.HasPrefix(r.Path, "/") && r.Path != "" { // it would become part of the host, which gets the API key
		return nil, fmt.Errorf("the path %q does not begin with a slash", r.Path)
	}
	var body io.Reader
	switch {
	case r.OpenBody != nil:
		body = r.OpenBody()
	case r.Body != nil:
		body = bytes.NewReader(r.Body)
	}
	request, err := http.NewRequestWithContext(ctx, r.Method, endpoint+r.Path, body)
	if err != nil {
		return nil, fmt.Errorf("create the request: %w", err)
	}
	request.Header.Set("Accept", "application/json")
	request.Header.Set("User-Agent", "nexus-go-client") // a node of 0.23.0 refuses to replace a database for Go's default agent
	if body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	maps.Copy(request.Header, r.Header)
	if r.IdempotencyKey != "" {
		request.Header.Set(headerIdempotencyKey, r.IdempotencyKey)
	}
	x.client.authorize(request.Header)
	return request, nil
}

// notSentError is the error of an attempt that certainly did not reach a server.
type notSentError struct {
	err       error
	permanent bool // the cause is the client's configuration or the request, so waiting does not help
}

// Error implements error.
func (e *notSentError) Error() string { return fmt.Sprintf("%v; nothing was sent", e.err) }

// Unwrap returns the cause.
func (e *notSentError) Unwrap() error { return e.err }

// cancelOnClose releases the context of an attempt when its response is closed.
type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

// Close implements io.Closer.
func (b cancelOnClose) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
