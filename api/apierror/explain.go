package apierror

import (
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
)

// InternalDetail is all that a client learns about an internal error.
const InternalDetail = "An internal error occurred; search this node's log for the request id"

// Explainer turns the errors of lower packages into an Error. It is safe for concurrent use.
type Explainer struct {
	logger  *slog.Logger
	limited atomic.Uint64
}

// NewExplainer returns an Explainer that logs internal errors.
func NewExplainer(logger *slog.Logger) *Explainer { return &Explainer{logger: logger} }

// Limited returns how many queries have exceeded a limit.
func (x *Explainer) Limited() uint64 { return x.limited.Load() }

// Explain gives an error its code. An unknown error becomes INTERNAL: it is logged in full, and the client gets no
// details.
func (x *Explainer) Explain(err error) *Error {
	if known, ok := errors.AsType[*Error](err); ok {
		return known
	}
	if stopped, ok := errors.AsType[*LockWaitError](err); ok {
		return whileWaiting(x.Explain(stopped.Cause))
	}
	if s := decisiveSentinel(err); s != nil {
		return &Error{Code: s.code, Detail: Sentence(s.Error()), More: More{Condition: s.condition}, cause: err}
	}
	if e := Of(err); e != nil {
		if e.Code == QueryLimitExceeded {
			x.limited.Add(1)
		}
		e.cause = err
		e.clipTexts()
		return e
	}
	x.logger.Error("internal error", "error", err)
	return &Error{Code: Internal, Detail: InternalDetail, cause: err}
}

// CodeOf returns the code of an Error, or of an error with data that Explain would turn into one; "" for others.
func CodeOf(err error) Code {
	if known, ok := errors.AsType[*Error](err); ok {
		return known.Code
	}
	if e := Of(err); e != nil {
		return e.Code
	}
	return ""
}

// Sentence capitalizes an error's text, which must not be empty, as details are.
func Sentence(text string) string {
	return strings.ToUpper(text[:1]) + text[1:]
}
