package neostatus

import (
	"strings"

	"github.com/hivellm/nexus/api/apierror"
)

// Codes of Neo4j that clients react to. Drivers retry a transaction after a code with TransientError, after NotALeader and
// after TokenExpired, and after no other.
const (
	CodeUnauthorized = "Neo.ClientError.Security.Unauthorized"
	CodeTokenExpired = "Neo.ClientError.Security.TokenExpired"
	CodeInvalid      = "Neo.ClientError.Request.Invalid"
	CodeNoDatabase   = "Neo.ClientError.Database.DatabaseNotFound"
	CodeNoTx         = "Neo.ClientError.Transaction.TransactionNotFound"
	CodeTimedOut     = "Neo.ClientError.Transaction.TransactionTimedOutClientConfiguration"
	CodeUnavailable  = "Neo.TransientError.General.DatabaseUnavailable"
	CodeBusy         = "Neo.TransientError.Request.NoThreadsAvailable"
)

// failureCodes maps refusal codes to Neo4j's. A code is transient exactly if the request certainly had no effect and may
// succeed later; a test compares them with the refusals' own table.
var failureCodes = map[apierror.Code]string{
	apierror.AuthenticationRequired: CodeUnauthorized,
	apierror.InvalidToken:           CodeUnauthorized,
	apierror.FunctionNotAllowed:     "Neo.ClientError.Security.Forbidden",
	apierror.TenantSuspended:        "Neo.ClientError.Security.Forbidden",
	apierror.ControlPlaneExpired:    "Neo.ClientError.Security.Forbidden",
	apierror.StorageQuotaExceeded:   "Neo.ClientError.Quota.StorageExceeded",
	apierror.QuotaExceeded:          "Neo.ClientError.Quota.PeriodExceeded",
	apierror.RateLimitExceeded:      "Neo.TransientError.Request.RateLimitExceeded",
	apierror.NotFound:               CodeNoDatabase,
	apierror.MethodNotAllowed:       CodeInvalid,
	apierror.BadRequest:             CodeInvalid,
	apierror.PayloadTooLarge:        CodeInvalid,
	apierror.MigrationChanged:       CodeInvalid,
	apierror.MigrationOrder:         CodeInvalid,
	apierror.MigrationBaseline:      CodeInvalid,
	apierror.CaptureOff:             "Neo.DatabaseError.ChangeDataCapture.Disabled",
	apierror.CursorInvalid:          "Neo.ClientError.ChangeDataCapture.InvalidIdentifier",
	apierror.IdempotencyMismatch:    CodeInvalid,
	apierror.QuerySyntax:            "Neo.ClientError.Statement.SyntaxError",
	apierror.QuerySemantic:          "Neo.ClientError.Statement.SemanticError",
	apierror.QueryType:              "Neo.ClientError.Statement.TypeError",
	apierror.ParameterMissing:       "Neo.ClientError.Statement.ParameterMissing",
	apierror.BookmarkInvalid:        "Neo.ClientError.Transaction.InvalidBookmark",
	apierror.ConstraintViolation:    "Neo.ClientError.Schema.ConstraintValidationFailed",
	apierror.AlreadyExists:          "Neo.ClientError.Schema.EquivalentSchemaRuleAlreadyExists",
	apierror.Conflict:               "Neo.TransientError.Transaction.Outdated",
	apierror.UnknownOutcome:         "Neo.DatabaseError.Transaction.TransactionCommitFailed",
	apierror.AnswerLost:             "Neo.DatabaseError.Transaction.AnswerLost",
	apierror.QueryLimitExceeded:     "Neo.ClientError.Quota.QueryLimitExceeded",
	apierror.QueryKilled:            "Neo.ClientError.Transaction.Terminated",
	apierror.NoLeader:               "Neo.ClientError.Cluster.NotALeader",
	apierror.NotReady:               CodeUnavailable,
	apierror.Draining:               CodeUnavailable,
	apierror.AuthStale:              CodeUnavailable,
	apierror.DatabaseUnavailable:    CodeUnavailable,
	apierror.Stale:                  "Neo.TransientError.Transaction.BookmarkTimeout",
	apierror.Overloaded:             CodeBusy,
	apierror.Internal:               "Neo.DatabaseError.General.UnknownError",
}

// Failure is an error as Neo4j's clients see it.
type Failure struct{ Code, Message string }

// CodeOf returns Neo4j's code for a refusal code.
func CodeOf(code apierror.Code) string { return failureCodes[code] }

// Retried reports whether drivers repeat a transaction that failed with a code.
func Retried(code string) bool {
	return strings.HasPrefix(code, "Neo.TransientError.") || code == failureCodes[apierror.NoLeader] || code == CodeTokenExpired
}
