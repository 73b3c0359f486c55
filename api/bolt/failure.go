package bolt

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/api/txn/running"
)

// Codes of Neo4j that this package gives by itself.
const (
	codeUnauthorized = neostatus.CodeUnauthorized
	codeInvalid      = neostatus.CodeInvalid
	codeNoDatabase   = neostatus.CodeNoDatabase
	codeNoTx         = neostatus.CodeNoTx
	codeTimedOut     = neostatus.CodeTimedOut
	codeUnavailable  = neostatus.CodeUnavailable
	codeBusy         = neostatus.CodeBusy
)

// failure is an error as clients see it.
type failure struct{ code, message string }

// Error implements error.
func (f *failure) Error() string { return f.code + ": " + f.message }

// Is makes a RESET a cancellation, for a statement that ends with the cause of its context.
func (f *failure) Is(target error) bool { return f == errInterrupted && target == context.Canceled }

// failureOf returns the failure for an error of the service or of a message.
func failureOf(err error) *failure {
	var known *failure
	var refused *apierror.Error
	var unfit *packstream.ValueError
	switch {
	case errors.As(err, &known) && apierror.CodeOf(err) != apierror.UnknownOutcome: // a relay takes errInterrupted to mean that nothing happened
		return known
	case errors.As(err, &refused) && errors.Is(err, oauth.ErrExpired): // drivers then ask their token manager for a new one
		return &failure{neostatus.CodeTokenExpired, refused.Detail}
	case errors.As(err, &refused):
		f := neostatus.Translate(refused)
		return &failure{f.Code, f.Message}
	case errors.Is(err, running.ErrStopping):
		return failureOf(errStopping)
	case errors.As(err, &unfit):
		return &failure{"Neo.ClientError.Statement.TypeError", unfit.What}
	case errors.Is(err, errTooLong):
		return &failure{codeInvalid, "The message is larger than this server accepts before the login"}
	case errors.Is(err, running.ErrMemory):
		return &failure{codeBusy, apierror.Sentence(err.Error())}
	}
	return &failure{codeInvalid, apierror.Sentence(err.Error())}
}

// expirySkew is how far ahead the clock of the node that has refused a token may be.
const expirySkew = 2 * time.Second

// explainExpiry names the cause if the session's token has expired during a query or a transaction. Those check only the principal,
// whose version is the token's expiry, and report an invalid key.
func (s *session) explainExpiry(err error) error {
	if refused, ok := errors.AsType[*apierror.Error](err); ok && refused.Code == apierror.InvalidToken &&
		oauth.IsKeyID(s.principal.KeyID()) && time.Until(time.UnixMilli(int64(s.principal.AuthVersion()))) < expirySkew {
		return &failure{neostatus.CodeTokenExpired, "The access token is refused: " + oauth.ErrExpired.Error()}
	}
	return err
}

// afterCommit returns the failure for a transaction whose query has committed by itself. Drivers must not repeat that.
func (f *failure) afterCommit() *failure {
	after := &failure{f.code, strings.TrimSuffix(f.message, ".") + ". The query committed its own batches, and those changes are not rolled back"}
	if neostatus.Retried(f.code) {
		after.code = neostatus.CodeOf(apierror.AnswerLost)
	}
	return after
}

// GQL's status of an error without a closer one.
const (
	statusOfError    = "50N42"
	textOfError      = "error: general processing exception - unexpected error. "
	statusOfSyntax   = "42001"
	textOfSyntax     = "error: syntax error or access rule violation - invalid syntax. "
	statusOfConflict = "25N02"
	textOfConflict   = "error: invalid transaction state - unable to complete transaction. "
)

// append appends the failure's map.
func (f *failure) append(dst []byte, v version) []byte {
	if !v.atLeast(5, 7) {
		dst = packstream.AppendMapSize(dst, 2)
		dst = appendField(dst, "code", f.code)
		return appendField(dst, "message", f.message)
	}
	status, description := statusOfError, textOfError
	switch {
	case strings.HasSuffix(f.code, ".SyntaxError"):
		status, description = statusOfSyntax, textOfSyntax
	case strings.HasPrefix(f.code, "Neo.TransientError.Transaction."):
		status, description = statusOfConflict, textOfConflict
	}
	dst = packstream.AppendMapSize(dst, 5)
	dst = appendField(dst, "neo4j_code", f.code)
	dst = appendField(dst, "message", f.message)
	dst = appendField(dst, "gql_status", status)
	dst = appendField(dst, "description", description+f.message)
	dst = packstream.AppendString(dst, "diagnostic_record")
	return diagnosis(f.classification()).appendTo(dst)
}

// classification returns GQL's name for the second part of the code.
func (f *failure) classification() string {
	switch {
	case strings.HasPrefix(f.code, "Neo.ClientError."):
		return "CLIENT_ERROR"
	case strings.HasPrefix(f.code, "Neo.TransientError."):
		return "TRANSIENT_ERROR"
	}
	return "DATABASE_ERROR"
}

// diagnosis returns the fields that the diagnostic records of errors and notifications share.
func diagnosis(classification string) *fields {
	f := &fields{}
	f.text("OPERATION", "")
	f.text("OPERATION_CODE", "0")
	f.text("CURRENT_SCHEMA", "/")
	f.text("_classification", classification)
	return f
}

func appendField(dst []byte, key, text string) []byte {
	return packstream.AppendString(packstream.AppendString(dst, key), text)
}
