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
	CodeMigrationChanged       Code = "MIGRATION_CHANGED"
	CodeMigrationOrder         Code = "MIGRATION_ORDER"
	CodeMigrationBaseline      Code = "MIGRATION_BASELINE"
	CodeCaptureOff             Code = "CAPTURE_OFF"
	CodeCursorInvalid          Code = "CURSOR_INVALID"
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
	Type              string           `json:"type" doc:"A URN for the code, such as urn:nexus:problem:query-syntax."`
	Title             string           `json:"title" doc:"A sentence for the code."`
	Status            int              `json:"status" doc:"The HTTP status."`
	Detail            string           `json:"detail" doc:"What went wrong in this request."`
	Instance          string           `json:"instance" doc:"A URN that ends with the request's id."`
	Code              Code             `json:"code" doc:"The kind of error. Programs should decide by it."`
	Error             *ProblemCypher   `json:"error,omitempty" doc:"Classifies an error in a query as openCypher's TCK does."`
	Position          *ProblemPosition `json:"position,omitempty" doc:"Where in the query the error is."`
	Hint              string           `json:"hint,omitempty" doc:"What may help."`
	RetryAfterSeconds int              `json:"retry_after_seconds,omitempty" doc:"How long to wait before the next try."`
	Quota             string           `json:"quota,omitempty" doc:"The name of the limit that was reached."`
	Limit             *uint64          `json:"limit,omitempty" doc:"The value of that limit."`
	Used              *uint64          `json:"used,omitempty" doc:"How much of it is used; 0 for the limits of a query."`
	ResetsAt          *string          `json:"resets_at,omitempty" doc:"The end of the month, or for a rate the time when the next request is admitted."`
	Function          string           `json:"function,omitempty" doc:"The permission that the key lacks."`
	Stats             *QueryStats      `json:"stats,omitempty" doc:"The changes of a write that was applied, although its rows are lost."`
	Bookmark          string           `json:"bookmark,omitempty" doc:"The bookmark of such a write."`
	Batches           uint64           `json:"committed_batches,omitempty" doc:"How many batches were committed before the error. They stay."`
	Tables            any              `json:"tables,omitempty" doc:"Of a failed dry run of POST /ingest: the tables, as in its report."`
	Script            string           `json:"script,omitempty" doc:"Of POST /migrations: the script at fault. The position is within it."`
	Migrations        *MigrationReport `json:"migrations,omitempty" doc:"Of POST /migrations: what was applied before the error, and what is missing."`
}

// ProblemCypher classifies an error in a query as openCypher's TCK does.
type ProblemCypher struct {
	Type   string `json:"type" doc:"Such as SyntaxError or TypeError."`
	Phase  string `json:"phase" doc:"compile time or runtime."`
	Detail string `json:"detail" doc:"Such as UnexpectedSyntax."`
}

// ProblemPosition is a position in a query. Line and Column count from 1, Offset counts bytes from 0.
type ProblemPosition struct {
	Line   int `json:"line" doc:"The line, from 1."`
	Column int `json:"column" doc:"The column, from 1."`
	Offset int `json:"offset" doc:"The number of bytes before it."`
}
