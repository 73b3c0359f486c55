package apierror

import "fmt"

// The limits of one query, as Quota names them.
const (
	LimitTimeout = "timeout_ms"
	LimitQueryMs = "max_query_ms"
	LimitRows    = "max_result_rows"
	LimitMemory  = "max_query_memory_bytes"
)

const hintTime = "the limit includes time spent waiting for the leader, for other writes to the database, and for a processor"

// TimeLimitError says that a query exceeded its own timeout_ms or its tenant's max_query_ms.
type TimeLimitError struct {
	Name string
	Ms   uint64
}

// Error implements error.
func (e *TimeLimitError) Error() string {
	return fmt.Sprintf("the query exceeded its limit %s of %d", e.Name, e.Ms)
}

// APIError implements Coded.
func (e *TimeLimitError) APIError() *Error {
	return &Error{Code: QueryLimitExceeded, Detail: Sentence(e.Error()), Quota: e.Name, Limit: e.Ms, Used: e.Ms, Hint: hintTime}
}

// TimedOut returns the error for a time limit whose name is not known.
func TimedOut() *Error { return New(QueryLimitExceeded, "The query exceeded its time limit") }

// LockWaitError means that a statement's context ended while it waited for a lock.
type LockWaitError struct{ Cause error }

// Error implements error.
func (e *LockWaitError) Error() string { return "wait for a lock: " + e.Cause.Error() }

// Unwrap returns the cause.
func (e *LockWaitError) Unwrap() error { return e.Cause }
