package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
)

const (
	firstBackoff = 50 * time.Millisecond
	maxBackoff   = 2 * time.Second
	// resendWindow is how long after its first attempt a request that may have been applied can be sent again. The
	// server remembers idempotency keys and commits for 20 minutes; the rest is a margin for its clock.
	resendWindow = 10 * time.Minute
)

// Backoff returns the pause before the next round of a call, or false to give up. failures counts the rounds so far, from
// 1, and err is the error of the last one. It is asked only about errors that are safe to retry, and must be safe for
// concurrent use.
type Backoff func(failures int, err error) (pause time.Duration, retry bool)

// DefaultBackoff doubles the pause from 50 ms to 2 s, shortens it by a random part of up to a half, and adds the
// Retry-After of the response.
func DefaultBackoff(failures int, err error) (time.Duration, bool) {
	pause := firstBackoff
	for ; failures > 1 && pause < maxBackoff; failures-- {
		pause = min(2*pause, maxBackoff)
	}
	pause -= rand.N(pause / 2)
	if response, ok := errors.AsType[*Error](err); ok {
		pause += response.RetryAfter
	}
	return pause, true
}

// retrier paces the rounds of one call or one managed transaction. The zero value is ready for use.
type retrier struct {
	failures int
	deadline time.Time
}

// wait pauses after a failed round and returns nil if another should follow. Otherwise it returns the error to report. It
// does not begin a pause that would end after the retry time or the context's deadline.
func (r *retrier) wait(ctx context.Context, c *Client, failure error) error {
	r.failures++
	if r.failures == 1 {
		r.deadline = time.Now().Add(c.maxRetryTime)
		if deadline, ok := ctx.Deadline(); ok && deadline.Before(r.deadline) {
			r.deadline = deadline
		}
	}
	pause, retry := c.backoff(r.failures, failure)
	if !retry || max(pause, 0) >= time.Until(r.deadline) {
		return failure
	}
	select {
	case <-time.After(pause):
		return nil
	case <-ctx.Done():
		return contextError(ctx)
	}
}

// contextError returns an error that matches both the context's error and its cause.
func contextError(ctx context.Context) error {
	if cause := context.Cause(ctx); !errors.Is(cause, ctx.Err()) {
		return fmt.Errorf("%w: %w", ctx.Err(), cause)
	}
	return context.Cause(ctx)
}

// call is the state of one request across its attempts.
type call struct {
	client   *Client
	request  *Request
	buffered bool
	began    time.Time
	// inDoubt is set once an attempt of a request that is not safe may have been applied.
	inDoubt bool
}

// run sends the request until it succeeds or must not be retried.
func (x *call) run(ctx context.Context) (reply, error) {
	x.began = time.Now()
	var pace retrier
	for {
		got, retry, err := x.round(ctx)
		if err == nil {
			return got, nil
		}
		if retry {
			if err = pace.wait(ctx, x.client, err); err == nil {
				continue
			}
		}
		if x.inDoubt && !x.request.settledBy(err) {
			err = &UnknownOutcomeError{IdempotencyKey: x.request.IdempotencyKey, Err: err}
		}
		return reply{}, err
	}
}

// round tries each endpoint at most once. retry says whether another round is safe and may succeed.
func (x *call) round(ctx context.Context) (_ reply, retry bool, _ error) {
	var (
		c        = x.client
		first    = int(c.preferred.Load())
		stale    reply
		rejected *Error // the response with the longest Retry-After
		failures []error
	)
	for i := range c.endpoints {
		if ctx.Err() != nil {
			return reply{}, false, contextError(ctx)
		}
		if x.inDoubt && time.Since(x.began) > resendWindow {
			return reply{}, false, fmt.Errorf("the first attempt was more than %s ago, so a retry could apply it twice", resendWindow)
		}
		index := (first + i) % len(c.endpoints)
		got, err := x.attempt(ctx, c.endpoints[index])
		if err == nil && got.response.Header.Get("X-Nexus-Stale") == "" {
			c.preferred.Store(int64(index))
			return got, false, nil
		}
		next := x.classify(err)
		if next == tryNext || next == failNode {
			if !errors.Is(ctx.Err(), context.Canceled) { // the next call avoids this node, also after a timeout
				c.preferred.CompareAndSwap(int64(index), int64((index+1)%len(c.endpoints)))
			}
		}
		response, responded := errors.AsType[*Error](err)
		switch {
		case err == nil && !(x.buffered && x.request.safe()):
			return got, false, nil
		case err == nil:
			stale = got
		case ctx.Err() != nil && !responded:
			return reply{}, false, contextError(ctx)
		case next != tryNext:
			return reply{}, next == backOff, err
		case !responded:
			failures = append(failures, err)
		case rejected == nil || response.RetryAfter >= rejected.RetryAfter:
			rejected = response
		}
	}
	switch {
	case stale.response != nil:
		return stale, false, nil
	case rejected != nil:
		return reply{}, true, rejected
	}
	return reply{}, slices.ContainsFunc(failures, isTransient), &UnreachableError{failures}
}

func isTransient(err error) bool {
	notSent, ok := errors.AsType[*notSentError](err)
	return !ok || !notSent.permanent
}

// action is what follows a failed attempt.
type action uint8

const (
	fail     action = iota // return the error
	failNode               // return the error, and prefer another endpoint from now on
	tryNext                // try the next endpoint at once
	backOff                // pause first, because all nodes would respond alike
)

// classify returns what follows an attempt that failed or, if err is nil, got a stale response. It sets inDoubt if the
// attempt may have been applied. docs/HTTP.md ("Retrying writes") and docs/TRANSACTIONS.md state the server's side.
func (x *call) classify(err error) action {
	r := x.request
	next := tryNext
	response, responded := errors.AsType[*Error](err)
	switch {
	case err == nil || errors.As(err, new(*notSentError)):
		return tryNext
	case errors.Is(err, ErrResponseTooLarge):
		next = fail
	case !responded: // the connection was lost
	case response.Code == types.CodeUnknownOutcome:
	case !x.inDoubt && r.mayDropKey(err):
		return fail // the caller sends the request again without its key
	case response.Code == types.CodeRateLimitExceeded, response.Code == "" && response.Status == http.StatusTooManyRequests:
		return backOff
	case response.Status < http.StatusInternalServerError:
		return fail
	case response.Status == http.StatusServiceUnavailable && (response.Code != "" || x.client.trustProxy503) && !r.commit:
		return tryNext // this attempt was not applied
	case response.Status < http.StatusBadGateway || response.Status > http.StatusGatewayTimeout:
		next = fail // an internal error is likely to recur
	}
	if r.safe() {
		return next
	}
	x.inDoubt = true
	if next == tryNext && r.IdempotencyKey == "" && !r.commit {
		return failNode
	}
	return next
}

// settledBy reports whether an error also tells the outcome of all earlier attempts of the request. Most do not: for
// example, a key may be revoked between an attempt that was applied and its retry.
func (r *Request) settledBy(err error) bool {
	switch ErrorCode(err) {
	case types.CodeAnswerLost, types.CodeConstraintViolation, types.CodeStorageQuotaExceeded:
		return true // the server records these outcomes under the idempotency key
	case types.CodeQuerySyntax, types.CodeParameterMissing:
		return true // no attempt can have run
	case types.CodeConflict, types.CodeNotFound, types.CodeQueryLimitExceeded:
		return r.commit
	}
	return false
}
