package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// maxErrorBytes bounds the body of an error response. It has room for an error that quotes the longest query.
const maxErrorBytes = 8 << 20

var (
	// ErrResponseTooLarge means that a response or a streamed row exceeds [Config.MaxResponseBytes].
	ErrResponseTooLarge = errors.New("the response is too large")
	// ErrTxDone means that a transaction was used after its commit or rollback.
	ErrTxDone = errors.New("the transaction has already ended")
	// ErrTxAborted means that the outcome of a statement is unknown, so its transaction can only be rolled back.
	ErrTxAborted = errors.New("the transaction is aborted")
)

// Error is an error response. Programs should look at Code, which is empty if the response did not come from Nexus but,
// for example, from a proxy.
type Error struct {
	types.Problem
	// Endpoint is the base URL that responded.
	Endpoint string
	// RetryAfter is the pause that the server asks for before a retry; 0 if it names none.
	RetryAfter time.Duration
	// Header and Body are those of the response; nil for an error at the end of a stream.
	Header http.Header
	Body   []byte
}

// Error implements error.
func (e *Error) Error() string {
	switch {
	case e.Code == "":
		return e.Detail
	case e.Detail == "":
		return fmt.Sprintf("%s: %s", e.Code, e.Title)
	}
	return fmt.Sprintf("%s: %s", e.Code, e.Detail)
}

// UnknownOutcomeError means that a request may or may not have been applied.
type UnknownOutcomeError struct {
	// IdempotencyKey is the request's key, if it had one. Repeating the query [WithIdempotencyKey] within 20 minutes of
	// the first attempt settles the outcome without applying it twice.
	IdempotencyKey string
	// Err is the error that ended the retries.
	Err error
}

// Error implements error.
func (e *UnknownOutcomeError) Error() string {
	return fmt.Sprintf("the request may or may not have been applied: %v", e.Err)
}

// Unwrap returns Err.
func (e *UnknownOutcomeError) Unwrap() error { return e.Err }

// UnreachableError means that no endpoint responded.
type UnreachableError struct {
	// Errors has the error of each endpoint in the last round.
	Errors []error
}

// Error implements error.
func (e *UnreachableError) Error() string {
	return fmt.Sprintf("cannot reach any node: %v", errors.Join(e.Errors...))
}

// Unwrap returns Errors.
func (e *UnreachableError) Unwrap() []error { return e.Errors }

// ErrorCode returns the server's code for an error: [types.CodeUnknownOutcome] for any [*UnknownOutcomeError], and ""
// for nil and other errors without one.
func ErrorCode(err error) types.Code {
	if isUnknownOutcome(err) {
		return types.CodeUnknownOutcome
	}
	if response, ok := errors.AsType[*Error](err); ok {
		return response.Code
	}
	return ""
}

func isUnknownOutcome(err error) bool { return errors.As(err, new(*UnknownOutcomeError)) }

// readError reads an error response. If the body is cut off or is not a problem, only the status is known.
func readError(endpoint string, response *http.Response) *Error {
	e := &Error{Endpoint: endpoint, Header: response.Header, RetryAfter: parseRetryAfter(response.Header.Get("Retry-After"))}
	var err error
	e.Body, err = io.ReadAll(io.LimitReader(response.Body, maxErrorBytes))
	if err != nil || json.Unmarshal(e.Body, &e.Problem) != nil || e.Code == "" {
		e.Problem = types.Problem{Title: http.StatusText(response.StatusCode), Detail: "the server responded with " + response.Status}
	}
	e.Status = response.StatusCode
	return e
}

// parseRetryAfter parses seconds, which Nexus sends, or a date, which a proxy may send. It returns 0 for anything else.
func parseRetryAfter(header string) time.Duration {
	if seconds, err := strconv.ParseUint(header, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return max(0, time.Until(at))
	}
	return 0
}
