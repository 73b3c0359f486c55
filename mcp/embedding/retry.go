package embedding

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"
)

const (
	// maxWait is how long one call of Embed waits in total because of Retry-After.
	maxWait = 5 * time.Second
	// maxRetryAfter bounds the pause that a service can ask for.
	maxRetryAfter = time.Hour
)

// ErrUnreachable means that a service did not answer.
var ErrUnreachable = errors.New("it does not answer")

// StatusError is a response with a status other than 200.
type StatusError struct {
	Status int
	// RetryAfter is how long the service wants no further request; 0 if it does not say.
	RetryAfter time.Duration
}

// Error implements error.
func (e *StatusError) Error() string { return fmt.Sprintf("it answers with status %d", e.Status) }

// Temporary reports whether the same request may succeed later.
func (e *StatusError) Temporary() bool {
	return e.Status == http.StatusTooManyRequests || e.Status == http.StatusRequestTimeout || e.Status >= 500
}

// RejectsInput reports whether the service refuses the texts, for example as too many or too long.
func (e *StatusError) RejectsInput() bool {
	return e.Status == http.StatusBadRequest || e.Status == http.StatusRequestEntityTooLarge || e.Status == http.StatusUnprocessableEntity
}

// retryAfter reads the header in both forms of RFC 9110: seconds, or a date.
func retryAfter(header http.Header) (wait time.Duration) {
	text := header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		wait = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(text); err == nil {
		wait = time.Until(at)
	}
	return max(0, min(wait, maxRetryAfter))
}

// pause is the time until which a service wants no request.
type pause struct {
	status int
	until  time.Time
}

// pauses holds a pause for each Service that has asked for one. All tenants share it, since they share the service's limits.
var pauses sync.Map

// ask sends one batch. It waits out the service's pauses as long as patience lasts, and reduces that.
func (s Service) ask(ctx context.Context, batch []string, patience *time.Duration) ([][]float32, error) {
	for {
		if found, paused := pauses.Load(s); paused {
			p := found.(pause)
			wait := max(0, time.Until(p.until))
			if wait > *patience {
				return nil, &StatusError{p.status, wait}
			}
			*patience -= wait
			select {
			case <-time.After(wait):
			case <-ctx.Done():
				return nil, &StatusError{p.status, time.Until(p.until)}
			}
		}
		request, err := s.request(ctx, batch)
		if err != nil {
			return nil, err
		}
		embeddings, err := send(request, len(batch))
		status, answered := errors.AsType[*StatusError](err)
		if !answered || !status.Temporary() || status.RetryAfter == 0 {
			return embeddings, err
		}
		pauses.Store(s, pause{status.Status, time.Now().Add(status.RetryAfter)})
	}
}
