package rest

import (
	"context"
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/raft/peer"
)

// headerReplayed marks a stored response.
const headerReplayed = "Idempotent-Replayed"

// retry says how a route honours Idempotency-Key. A GET only reads, and needs none.
type retry uint8

const (
	// storedResponse is the default, so that a new route cannot forget the header: the key is claimed before the handler runs, and a
	// repetition gets the first response.
	storedResponse retry = iota
	// byHandler is for a handler that gives the key to the service, which records it with the write. The handler may also call claim.
	byHandler
	// repeatable is for a route that only reads, or whose repetition can never have a second effect.
	repeatable
	// returnsSecret refuses the header, since secrets are never stored.
	returnsSecret
)

func (r *route) retries() retry {
	if r.method == http.MethodGet {
		return repeatable
	}
	return r.retry
}

// idempotencyKey returns the client's key, "" if there is none.
func (c *call) idempotencyKey() string { return c.request.Header.Get(headerIdempotencyKey) }

var errSecret = apierror.New(apierror.BadRequest, "This route does not take an Idempotency-Key: it returns a secret, which cannot be stored for a repetition")

// once calls handle, unless the request repeats one with the same Idempotency-Key.
func (c *call) once(records *idempotency.Records, r *route, handle func() error) (err error) {
	if c.idempotencyKey() == "" {
		return handle()
	}
	if err := idempotency.CheckKey(c.idempotencyKey()); err != nil {
		return err
	}
	c.context = idempotency.Track(c.context)
	switch r.retries() {
	case returnsSecret:
		return errSecret
	case storedResponse:
		err = c.claim(records)
		if !r.streams { // a client that gives up will ask for the outcome, so its departure must not make that unknown
			ctx, cancel := context.WithTimeout(context.WithoutCancel(c.context), operationTimeout)
			defer cancel()
			c.context = ctx
		}
	}
	if err == nil {
		err = handle()
	}
	if c.recorder != nil {
		c.recorder.end(c, err)
	}
	if errors.Is(err, idempotency.ErrReplayed) {
		return nil
	}
	return err
}

// storedAnswer is what is kept of a response.
type storedAnswer struct {
	Status              int
	MediaType, Location string
	Body                []byte
}

// claim claims the request's key, and begins to record the response. If the request has run before, it sends the stored response, and
// returns idempotency.ErrReplayed.
func (c *call) claim(records *idempotency.Records) error {
	r := c.request
	claim, stored, err := records.Claim(c.context, c.principal, c.idempotencyKey(),
		[]byte(r.Method), []byte(r.URL.Path), []byte(c.parameters.Encode()), []byte(r.Header.Get(types.HeaderCell)), c.body)
	if err != nil {
		return err
	}
	if claim != nil {
		c.recorder = &responseRecorder{ResponseWriter: c.response.Writer, claim: claim}
		c.response.Writer = c.recorder
		return nil
	}
	var answer storedAnswer
	if err := peer.Unmarshal(stored, &answer); err != nil {
		return err
	}
	for name, value := range map[string]string{echo.HeaderContentType: answer.MediaType, echo.HeaderLocation: answer.Location, headerReplayed: "true"} {
		if value != "" {
			c.response.Header().Set(name, value)
		}
	}
	c.allowDelivery()
	c.response.WriteHeader(answer.Status)
	if len(answer.Body) > 0 {
		_, _ = c.response.Write(answer.Body) // a client that has left can ask again
	}
	return idempotency.ErrReplayed
}

// responseRecorder passes the response of a claimed request on, and keeps it if it is small.
type responseRecorder struct {
	http.ResponseWriter
	claim *idempotency.Claim
	body  []byte
	bytes int
	// effect is what the handler knows about the request's effect, if its error does not tell.
	effect effect
}

type effect uint8

const (
	effectByError effect = iota
	effectNone
	effectSome
)

// Write implements http.ResponseWriter.
func (r *responseRecorder) Write(p []byte) (int, error) {
	r.bytes += len(p)
	if r.bytes <= idempotency.MaxResponseBytes {
		r.body = append(r.body, p...)
	}
	return r.ResponseWriter.Write(p)
}

// Unwrap supports http.ResponseController.
func (r *responseRecorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// end stores the outcome of a request whose handler has returned err.
func (r *responseRecorder) end(c *call, err error) {
	switch {
	case !c.response.Committed && err != nil && r.effect != effectSome:
		r.claim.End(c.context, nil, err)
	case r.effect == effectNone, r.effect == effectByError && c.response.Status >= http.StatusBadRequest: // the latter from another cell, which has its own record
		r.claim.Release(c.context)
	case err != nil || r.bytes > len(r.body):
		r.claim.End(c.context, nil, nil)
	default:
		header := c.response.Header()
		encoded, _ := peer.Marshal(&storedAnswer{c.response.Status, header.Get(echo.HeaderContentType), header.Get(echo.HeaderLocation), r.body}) // plain types
		r.claim.End(c.context, encoded, nil)
	}
}
