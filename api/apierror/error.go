package apierror

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// Error is an error as clients see it: a code and what helps to fix the problem. It is sent between nodes as it is, so
// that the client of a forwarded request gets the leader's own words. Immutable once returned.
type Error struct {
	Code   Code
	Detail string
	// Position is where the error is in the query's text, nil if unknown.
	Position *Position
	// Cypher is openCypher's classification of an error in a query, nil for others.
	Cypher *CypherError
	// Hint suggests what to try; it may be empty.
	Hint string
	// Quota, Limit and Used describe the limit that was exceeded. Quota is "" for other errors.
	Quota       string
	Limit, Used uint64
	// ResetsAtMs is when the quota resets, in Unix milliseconds; 0 if it does not, or at no fixed time.
	ResetsAtMs int64
	// Function is the missing permission, "" for other errors.
	Function string
	// Applied is what is known about a write that was applied although its result is lost; nil for other errors. Only
	// the node that received the request sets it, so it is never sent between nodes.
	Applied *Applied `msgpack:"-"`
	// RetryAfterSeconds is how long to wait before retrying; 0 means the code's default.
	RetryAfterSeconds int

	// More holds what the previous release does not know.
	More More `msgpack:"-"`

	cause error
}

// More is the part of an Error that was added later.
type More struct {
	// Batches is how many batches of a query with CALL { … } IN TRANSACTIONS were committed before the error.
	Batches uint64
	// Condition says more exactly what went wrong, for Bolt; nil for most errors.
	Condition *Condition
}

// Extension implements peer.Extended.
func (e *Error) Extension() any { return &e.More }

// Position is a place in a query's text. Line and Column count from 1, Offset counts bytes from 0.
type Position struct {
	Line, Column, Offset int
}

// CypherError classifies an error in a query as openCypher does.
type CypherError struct {
	Type, Phase, Detail string
}

// Applied is what remains of the result of an applied write.
type Applied struct {
	Stats    types.QueryStats
	Bookmark string
}

// AfterBatches returns the error of a query of which n batches were committed before. A code that would let clients repeat the
// query becomes UnknownOutcome, since it has had an effect.
func (e *Error) AfterBatches(n uint64) *Error {
	after := *e
	after.More.Batches, after.cause = n, nil
	after.Detail = fmt.Sprintf("%s. Before that, %d batches of the query were committed, and they stay", e.Reason(), n)
	if e.Traits().Retryable {
		after.Code = UnknownOutcome
		after.RetryAfterSeconds = 0
		after.Hint = "check which changes were committed before you send the query again"
	}
	return &after
}

// Reason returns the detail without its claim that the request had no effect, for a request that has had one in part.
func (e *Error) Reason() string {
	reason, _, _ := strings.Cut(e.Detail, "; the request had no effect")
	return strings.TrimSuffix(reason, ".")
}

// Error implements error.
func (e *Error) Error() string { return string(e.Code) + ": " + e.Detail }

// Because sets the underlying error, for the log.
func (e *Error) Because(err error) *Error {
	e.cause = err
	return e
}

// Unwrap returns the underlying error, nil if the error came from another node.
func (e *Error) Unwrap() error { return e.cause }

// Traits returns the traits of the code.
func (e *Error) Traits() Traits { return e.Code.Traits() }

const defaultRetryAfter = time.Second

// RetryAfter returns how long to wait before retrying, 0 if a retry is no use.
func (e *Error) RetryAfter() time.Duration {
	switch {
	case e.RetryAfterSeconds > 0:
		return time.Duration(e.RetryAfterSeconds) * time.Second
	case e.Traits().Retryable && e.Traits().Status != 409:
		return defaultRetryAfter
	}
	return 0
}

// New returns an Error with a code and a formatted detail.
func New(code Code, format string, args ...any) *Error {
	return &Error{Code: code, Detail: clip(fmt.Sprintf(format, args...))}
}

// maxTextBytes bounds each text of an error. A query can put any value into its error, which is then copied, escaped and sent.
const maxTextBytes = 16 << 10

// clip replaces the middle of a text that is too long, since its end often says what has happened.
func clip(text string) string {
	if len(text) <= maxTextBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxTextBytes*3/4], "") + " … " + strings.ToValidUTF8(text[len(text)-maxTextBytes/8:], "")
}

// clipTexts bounds the texts of a new error.
func (e *Error) clipTexts() {
	e.Detail, e.Hint = clip(e.Detail), clip(e.Hint)
	if c := e.More.Condition; c != nil && slices.ContainsFunc(c.Arguments, func(text string) bool { return len(text) > maxTextBytes }) {
		e.More.Condition = NewCondition(c.Name)
		for _, text := range c.Arguments {
			e.More.Condition.Arguments = append(e.More.Condition.Arguments, clip(text))
		}
	}
}
