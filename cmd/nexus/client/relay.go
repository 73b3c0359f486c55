package client

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	apiclient "github.com/hivellm/nexus/api/client"
)

// silenceTimeout is how long a relay waits for the response to a GET before it asks the next node.
const silenceTimeout = 8 * time.Second

// Relay is the transport of a reverse proxy in front of a client's nodes. It adds no key, follows no redirect and
// leaves successful responses unread. Safe for concurrent use.
type Relay struct {
	Client *Client

	once    sync.Once
	keyless *apiclient.Client
	err     error // of creating keyless
}

// RoundTrip sends a request's path and query to the first node that accepts it. The caller bounds the body, and ends
// the request's context after reading the response. Errors are those of [Client.Do]; only a 503 becomes a [*Problem].
func (r *Relay) RoundTrip(original *http.Request) (_ *http.Response, err error) {
	request := apiclient.Request{Method: original.Method, Path: original.URL.RequestURI(), Header: original.Header}
	if original.Method == http.MethodGet {
		request.AttemptTimeout = silenceTimeout
	}
	if original.Body != nil {
		defer original.Body.Close()
		if request.Body, err = io.ReadAll(original.Body); err != nil {
			return nil, fmt.Errorf("read the request: %w", err)
		}
	}
	r.once.Do(r.connect)
	if r.err != nil {
		return nil, r.err
	}
	response, err := r.keyless.Open(original.Context(), request)
	if e, ok := errors.AsType[*apiclient.Error](err); ok && e.Status != http.StatusServiceUnavailable {
		return &http.Response{StatusCode: e.Status, Header: e.Header, Body: io.NopCloser(bytes.NewReader(e.Body)), ContentLength: int64(len(e.Body))}, nil
	}
	return response, adaptWithin(original.Context(), err)
}

func (r *Relay) connect() {
	direct := &http.Client{
		Transport:     r.Client.http.Transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	r.keyless, r.err = apiclient.New(apiclient.Config{Endpoints: r.Client.Addresses(), HTTPClient: direct, MaxRetryTime: -1})
}
