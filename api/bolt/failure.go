package bolt

import (
	"errors"
	"strings"

	"github.com/hivellm/nexus/api/packstream"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
)

// Codes of Neo4j that clients react to. Drivers retry a transaction after a code with TransientError, after NotALeader and
// after AuthorizationExpired, and after no other.
const (
	codeUnauthorized = "Neo.ClientError.Security.Unauthorized"
	codeAuthExpired  = "Neo.ClientError.Security.AuthorizationExpired"
	codeInvalid      = "Neo.ClientError.Request.Invalid"
	codeNoDatabase   = "Neo.ClientError.Database.DatabaseNotFound"
	codeNoTx         = "Neo.ClientError.Transaction.TransactionNotFound"
	codeTimedOut     = "Neo.ClientError.Transaction.TransactionTimedOutClientConfiguration"
	codeUnavailable  = "Neo.TransientError.General.DatabaseUnavailable"
	codeBusy         = "Neo.TransientError.Request.NoThreadsAvailable"
)

// failureCodes maps refusal codes to Neo4j's. A code is transient exactly if the request certainly had no effect and may
// succeed later; a test compares them with the refusals' own table.
var failureCodes = map[refusal.Code]string{
	refusal.AuthenticationRequired: codeUnauthorized,
	refusal.InvalidToken:           codeUnauthorized,
	refusal.FunctionNotAllowed:     "Neo.ClientError.Security.Forbidden",
	refusal.TenantSuspended:        "Neo.ClientError.Security.Forbidden",
	refusal.ControlPlaneExpired:    "Neo.ClientError.Security.Forbidden",
	refusal.StorageQuotaExceeded:   "Neo.ClientError.Quota.StorageExceeded",
	refusal.QuotaExceeded:          "Neo.ClientError.Quota.PeriodExceeded",
	refusal.RateLimitExceeded:      "Neo.TransientError.Request.RateLimitExceeded",
	refusal.NotFound:               codeNoDatabase,
	refusal.MethodNotAllowed:       codeInvalid,
	refusal.BadRequest:             codeInvalid,
	refusal.PayloadTooLarge:        codeInvalid,
	refusal.IdempotencyMismatch:    codeInvalid,
	refusal.QuerySyntax:            "Neo.ClientError.Statement.SyntaxError",
	refusal.QuerySemantic:          "Neo.ClientError.Statement.SemanticError",
	refusal.QueryType:              "Neo.ClientError.Statement.TypeError",
	refusal.ParameterMissing:       "Neo.ClientError.Statement.ParameterMissing",
	refusal.BookmarkInvalid:        "Neo.ClientError.Transaction.InvalidBookmark",
	refusal.ConstraintViolation:    "Neo.ClientError.Schema.ConstraintValidationFailed",
	refusal.AlreadyExists:          "Neo.ClientError.Schema.EquivalentSchemaRuleAlreadyExists",
	refusal.Conflict:               "Neo.TransientError.Transaction.Outdated",
	refusal.UnknownOutcome:         "Neo.DatabaseError.Transaction.TransactionCommitFailed",
	refusal.AnswerLost:             "Neo.DatabaseError.Transaction.AnswerLost",
	refusal.QueryLimitExceeded:     "Neo.ClientError.Quota.QueryLimitExceeded",
	refusal.QueryKilled:            "Neo.ClientError.Transaction.Terminated",
	refusal.NoLeader:               "Neo.ClientError.Cluster.NotALeader",
	refusal.NotReady:               codeUnavailable,
	refusal.Draining:               codeUnavailable,
	refusal.AuthStale:              codeUnavailable,
	refusal.DatabaseUnavailable:    codeUnavailable,
	refusal.Stale:                  "Neo.TransientError.Transaction.BookmarkTimeout",
	refusal.Overloaded:             codeBusy,
	refusal.Internal:               "Neo.DatabaseError.General.UnknownError",
}

// failure is an error as clients see it.
type failure struct{ code, message string }

// Error implements error.
func (f *failure) Error() string { return f.code + ": " + f.message }

// failureOf returns the failure for an error of the service or of a message.
func failureOf(err error) *failure {
	var known *failure
	var refused *refusal.Error
	var unfit *packstream.ValueError
	switch {
	case errors.As(err, &known):
		return known
	case errors.As(err, &refused):
		return translate(refused)
	case errors.As(err, &unfit):
		return &failure{"Neo.ClientError.Statement.TypeError", unfit.What}
	case errors.Is(err, errTooLong):
		return &failure{codeInvalid, "The message is larger than this server accepts: send the rows in several statements"}
	case errors.Is(err, running.ErrMemory):
		return &failure{codeBusy, refusal.Sentence(err.Error())}
	}
	return &failure{codeInvalid, refusal.Sentence(err.Error())}
}

// afterCommit returns the failure for a transaction whose query has committed by itself. Drivers must not repeat that.
func (f *failure) afterCommit() *failure {
	after := &failure{f.code, strings.TrimSuffix(f.message, ".") + ". The transaction's query has committed by itself, and its changes stay"}
	if strings.HasPrefix(f.code, "Neo.TransientError.") || f.code == failureCodes[refusal.NoLeader] || f.code == codeAuthExpired {
		after.code = failureCodes[refusal.AnswerLost]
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
