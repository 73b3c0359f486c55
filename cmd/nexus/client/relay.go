package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// silenceTimeout is how long a relay waits for the response to a GET before it asks the next node.
const silenceTimeout = 8 * time.Second

// Key returns the key that the client sends.
func (c *Client) Key() tenancy.Secret { return c.key }

// Addresses returns the base URLs of the client's nodes.
func (c *Client) Addresses() []string { return slices.Clone(c.bases) }

// Relay is the transport of a reverse proxy in front of a client's nodes. It adds no key, follows no redirect and
// leaves responses unread. Safe for concurrent use.
type Relay struct {
	Client *Client
	last   atomic.Int64 // index of the address that served last, and is asked first
}

// RoundTrip sends a request's path and query to the first node that accepts it. The caller bounds the body, and ends
// the request's context after reading the response. Errors are those of [Client.Do]; only a 503 becomes a [*Problem].
func (r *Relay) RoundTrip(request *http.Request) (_ *http.Response, err error) {
	var body []byte
	if request.Body != nil {
		defer request.Body.Close()
		if body, err = io.ReadAll(request.Body); err != nil {
			return nil, fmt.Errorf("read the request: %w", err)
		}
	}
	var tried []error
	var refused *Problem
	first := int(r.last.Load())
	for i := range r.Client.bases {
		index := (first + i) % len(r.Client.bases)
		response, err := r.try(request, r.Client.bases[index], body)
		switch {
		case err == nil:
			if response.Header.Get("X-Nexus-Stale") != "" { // it has lost its leader; the next node may know more
				index++
			}
			r.last.Store(int64(index))
			return response, nil
		case request.Context().Err() != nil:
			return nil, context.Cause(request.Context())
		case !errors.As(err, &refused) && !neverSent(err) && request.Method != http.MethodGet:
			return nil, &Interrupted{err}
		}
		tried = append(tried, err)
	}
	if refused != nil {
		return nil, refused
	}
	return nil, &Unreachable{tried}
}

func (r *Relay) try(original *http.Request, base string, body []byte) (*http.Response, error) {
	ctx := original.Context()
	if original.Method == http.MethodGet {
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		timer := time.AfterFunc(silenceTimeout, func() { cancel(fmt.Errorf("%s did not respond within %s", base, silenceTimeout)) })
		defer timer.Stop()
	}
	request, err := http.NewRequestWithContext(ctx, original.Method, base+original.URL.RequestURI(), bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("create the request: %w", err)
	}
	request.Header = original.Header
	response, err := r.Client.http.Transport.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusServiceUnavailable {
		return response, err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes))
	if err != nil {
		return nil, fmt.Errorf("read the response: %w", err)
	}
	return nil, problemOf(response, answer)
}
