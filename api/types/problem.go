package types

// Code identifies a kind of error. docs/HTTP.md says what each means and how to react to it.
type Code string

// The error codes.
const (
	CodeAuthenticationRequired Code = "AUTHENTICATION_REQUIRED"
	CodeInvalidToken           Code = "INVALID_TOKEN"
	CodeFunctionNotAllowed     Code = "FUNCTION_NOT_ALLOWED"
	CodeTenantSuspended        Code = "TENANT_SUSPENDED"
	CodeStorageQuotaExceeded   Code = "STORAGE_QUOTA_EXCEEDED"
	CodeControlPlaneExpired    Code = "CONTROL_PLANE_EXPIRED"
	CodeNotFound               Code = "NOT_FOUND"
	CodeMethodNotAllowed       Code = "METHOD_NOT_ALLOWED"
	CodeRateLimitExceeded      Code = "RATE_LIMIT_EXCEEDED"
	CodeQuotaExceeded          Code = "QUOTA_EXCEEDED"
	CodeQuerySyntax            Code = "QUERY_SYNTAX"
	CodeQuerySemantic          Code = "QUERY_SEMANTIC"
	CodeQueryType              Code = "QUERY_TYPE"
	CodeParameterMissing       Code = "PARAMETER_MISSING"
	CodeBadRequest             Code = "BAD_REQUEST"
	CodeBookmarkInvalid        Code = "BOOKMARK_INVALID"
	CodeConstraintViolation    Code = "CONSTRAINT_VIOLATION"
	CodeAlreadyExists          Code = "ALREADY_EXISTS"
	CodeConflict               Code = "CONFLICT"
	CodeUnknownOutcome         Code = "UNKNOWN_OUTCOME"
	CodeAnswerLost             Code = "ANSWER_LOST"
	CodeQueryLimitExceeded     Code = "QUERY_LIMIT_EXCEEDED"
	CodeQueryKilled            Code = "QUERY_KILLED"
	CodeIdempotencyMismatch    Code = "IDEMPOTENCY_MISMATCH"
	CodePayloadTooLarge        Code = "PAYLOAD_TOO_LARGE"
	CodeNoLeader               Code = "NO_LEADER"
	CodeNotReady               Code = "NOT_READY"
	CodeOverloaded             Code = "OVERLOADED"
	CodeDraining               Code = "DRAINING"
	CodeAuthStale              Code = "AUTH_STALE"
	CodeStale                  Code = "STALE"
	CodeDatabaseUnavailable    Code = "DATABASE_UNAVAILABLE"
	CodeInternal               Code = "INTERNAL"
)

// Problem is the body of an error response: RFC 9457 problem details with additional members.
type Problem struct {
	Type              string           `json:"type"`
	Title             string           `json:"title"`
	Status            int              `json:"status"`
	Detail            string           `json:"detail"`
	Instance          string           `json:"instance"`
	Code              Code             `json:"code"`
	Error             *ProblemCypher   `json:"error,omitempty"`
	Position          *ProblemPosition `json:"position,omitempty"`
	Hint              string           `json:"hint,omitempty"`
	RetryAfterSeconds int              `json:"retry_after_seconds,omitempty"`
	Quota             string           `json:"quota,omitempty"`
	Limit             *uint64          `json:"limit,omitempty"`
	Used              *uint64          `json:"used,omitempty"`
	ResetsAt          *string          `json:"resets_at,omitempty"`
	Function          string           `json:"function,omitempty"`
	// Stats and Bookmark are set for a write that was applied although its rows are lost.
	Stats    *QueryStats `json:"stats,omitempty"`
	Bookmark string      `json:"bookmark,omitempty"`
	// Batches is how many batches of the query were committed before the error.
	Batches uint64 `json:"committed_batches,omitempty"`
	Tables  any    `json:"tables,omitempty" doc:"Of a failed dry run of POST /ingest: the tables, as in its report."`
}

// ProblemCypher classifies an error in a query as openCypher's TCK does.
type ProblemCypher struct {
	Type   string `json:"type"`
	Phase  string `json:"phase"`
	Detail string `json:"detail"`
}

// ProblemPosition is a position in a query. Line and Column count from 1, Offset counts bytes from 0.
type ProblemPosition struct {
	Line   int `json:"line"`
	Column int `json:"column"`
	Offset int `json:"offset"`
}
