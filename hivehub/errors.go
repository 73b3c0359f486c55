package hivehub

import (
	"errors"
	"fmt"
	"net/http"
)

// The kinds of errors, named as in HiveHub's SDK. errors.Is finds the kind of every error of [Client].
var (
	// ErrAuthentication says that the hub rejected the service key (401, 403).
	ErrAuthentication = errors.New("hivehub: authentication failed")
	// ErrNotFound says that the user or key does not exist (404).
	ErrNotFound = errors.New("hivehub: not found")
	// ErrQuotaExceeded says that the hub's own quota is exceeded (402, 429).
	ErrQuotaExceeded = errors.New("hivehub: quota exceeded")
	// ErrBadRequest says that the hub does not accept the request (400 and other 4xx).
	ErrBadRequest = errors.New("hivehub: bad request")
	// ErrValidation says that a value in the request is invalid, as found by the hub (409, 422) or before sending.
	ErrValidation = errors.New("hivehub: validation failed")
	// ErrServiceUnavailable says that the hub is unavailable (502, 503, 504), or that the breaker is open.
	ErrServiceUnavailable = errors.New("hivehub: service unavailable")
	// ErrHTTP says that there was no complete response, or one with another status (5xx, 3xx).
	ErrHTTP = errors.New("hivehub: http error")
	// ErrSerialization says that a response violates the contract: it is not JSON, too long, or about another tenant.
	ErrSerialization = errors.New("hivehub: serialization error")
	// ErrConfiguration says that the configuration is invalid.
	ErrConfiguration = errors.New("hivehub: configuration error")
	// ErrUnknown is any other error.
	ErrUnknown = errors.New("hivehub: unknown error")
)

// More specific errors.
var (
	// ErrBreakerOpen says that the call was not sent because the previous ones failed. It is an ErrServiceUnavailable.
	ErrBreakerOpen = fmt.Errorf("%w: the circuit breaker is open", ErrServiceUnavailable)
	// ErrWrongTenant says that a response is about another tenant or key than requested. It is an ErrSerialization.
	ErrWrongTenant = fmt.Errorf("%w: the response is about another tenant", ErrSerialization)
	// ErrNoLimits says that a response has neither a plan nor limits. It is an ErrSerialization.
	ErrNoLimits = fmt.Errorf("%w: the response has neither a plan nor limits", ErrSerialization)
	// ErrClosed says that the client is closed. It is an ErrServiceUnavailable.
	ErrClosed = fmt.Errorf("%w: the client is closed", ErrServiceUnavailable)
)

// CallError is a failed call. errors.Is finds its kind.
type CallError struct {
	// Call is the method and path template.
	Call string
	// Status is that of the response, 0 if there was none.
	Status int
	// Message is the hub's error text, shortened and printable; it may be empty.
	Message string
	// Kind is one of this package's sentinels.
	Kind error
	// Cause is the network's or the decoder's error, if any.
	Cause error
	// Tries is how often the call was sent.
	Tries int
}

// Error implements error.
func (e *CallError) Error() string {
	text := fmt.Sprintf("%v: %s", e.Kind, e.Call)
	if e.Status != 0 {
		text += fmt.Sprintf(": status %d", e.Status)
	}
	if e.Message != "" {
		text += fmt.Sprintf(": %q", e.Message)
	}
	if e.Cause != nil {
		text += ": " + e.Cause.Error()
	}
	return text
}

// Unwrap returns the kind and the cause.
func (e *CallError) Unwrap() []error {
	if e.Cause == nil {
		return []error{e.Kind}
	}
	return []error{e.Kind, e.Cause}
}

// kindOfStatus returns the kind of an error status.
func kindOfStatus(status int) error {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return ErrAuthentication
	case http.StatusNotFound:
		return ErrNotFound
	case http.StatusPaymentRequired, http.StatusTooManyRequests:
		return ErrQuotaExceeded
	case http.StatusConflict, http.StatusUnprocessableEntity:
		return ErrValidation
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return ErrServiceUnavailable
	}
	switch {
	case status >= 400 && status < 500:
		return ErrBadRequest
	case status >= 300 && status < 600:
		return ErrHTTP
	}
	return ErrUnknown
}

// transient reports whether a retry may help: after a server error, a timeout or a network error. Only these count for
// the breaker.
func (e *CallError) transient() bool {
	if e.Status != 0 {
		return e.Status >= 500
	}
	return e.Kind == ErrHTTP
}
