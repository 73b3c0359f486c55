package apierror

import (
	"maps"
	"slices"
)

// Code identifies a kind of error to programs. The table below is the only place where a code has a status and an exit
// code.
type Code string

// The codes. docs/reference/errors.md tells clients how to react to each.
const (
	AuthenticationRequired Code = "AUTHENTICATION_REQUIRED"
	InvalidToken           Code = "INVALID_TOKEN"
	FunctionNotAllowed     Code = "FUNCTION_NOT_ALLOWED"
	TenantSuspended        Code = "TENANT_SUSPENDED"
	StorageQuotaExceeded   Code = "STORAGE_QUOTA_EXCEEDED"
	ControlPlaneExpired    Code = "CONTROL_PLANE_EXPIRED"
	NotFound               Code = "NOT_FOUND"
	MethodNotAllowed       Code = "METHOD_NOT_ALLOWED"
	RateLimitExceeded      Code = "RATE_LIMIT_EXCEEDED"
	QuotaExceeded          Code = "QUOTA_EXCEEDED"
	QuerySyntax            Code = "QUERY_SYNTAX"
	QuerySemantic          Code = "QUERY_SEMANTIC"
	QueryType              Code = "QUERY_TYPE"
	ParameterMissing       Code = "PARAMETER_MISSING"
	BadRequest             Code = "BAD_REQUEST"
	BookmarkInvalid        Code = "BOOKMARK_INVALID"
	ConstraintViolation    Code = "CONSTRAINT_VIOLATION"
	AlreadyExists          Code = "ALREADY_EXISTS"
	Conflict               Code = "CONFLICT"
	UnknownOutcome         Code = "UNKNOWN_OUTCOME"
	AnswerLost             Code = "ANSWER_LOST"
	MigrationChanged       Code = "MIGRATION_CHANGED"
	MigrationOrder         Code = "MIGRATION_ORDER"
	MigrationBaseline      Code = "MIGRATION_BASELINE"
	CaptureOff             Code = "CAPTURE_OFF"
	CursorInvalid          Code = "CURSOR_INVALID"
	QueryLimitExceeded     Code = "QUERY_LIMIT_EXCEEDED"
	QueryKilled            Code = "QUERY_KILLED"
	IdempotencyMismatch    Code = "IDEMPOTENCY_MISMATCH"
	PayloadTooLarge        Code = "PAYLOAD_TOO_LARGE"
	NoLeader               Code = "NO_LEADER"
	NotReady               Code = "NOT_READY"
	Overloaded             Code = "OVERLOADED"
	Draining               Code = "DRAINING"
	AuthStale              Code = "AUTH_STALE"
	Stale                  Code = "STALE"
	DatabaseUnavailable    Code = "DATABASE_UNAVAILABLE"
	Internal               Code = "INTERNAL"
)

// Traits describes a code: its HTTP status, whether the same request may succeed later, the exit code of the command
// line, and a title.
type Traits struct {
	Status    int
	Retryable bool
	Exit      int
	Title     string
}

// Exit codes of the command line.
const (
	ExitOK          = 0
	ExitFailure     = 1
	ExitUsage       = 2
	ExitNotFound    = 3
	ExitPermission  = 4
	ExitUnavailable = 5
	ExitQuota       = 6
	ExitConflict    = 7
	ExitPartlyDone  = 8
)

var codes = map[Code]Traits{
	AuthenticationRequired: {401, false, ExitPermission, "An API key is required"},
	InvalidToken:           {401, false, ExitPermission, "The API key is invalid"},
	FunctionNotAllowed:     {403, false, ExitPermission, "The API key lacks a permission"},
	TenantSuspended:        {403, false, ExitPermission, "The tenant is suspended"},
	StorageQuotaExceeded:   {403, false, ExitQuota, "The tenant's storage quota is exceeded"},
	ControlPlaneExpired:    {403, false, ExitPermission, "The cluster has had no contact with HiveHub for too long"},
	NotFound:               {404, false, ExitNotFound, "Not found"},
	MethodNotAllowed:       {405, false, ExitUsage, "Method not allowed"},
	RateLimitExceeded:      {429, true, ExitQuota, "Too many requests"},
	QuotaExceeded:          {429, false, ExitQuota, "The monthly quota is used up"},
	QuerySyntax:            {400, false, ExitFailure, "The query cannot be parsed"},
	QuerySemantic:          {400, false, ExitFailure, "The query cannot be evaluated"},
	QueryType:              {400, false, ExitFailure, "A value has the wrong type"},
	ParameterMissing:       {400, false, ExitFailure, "A parameter is missing"},
	BadRequest:             {400, false, ExitUsage, "The request is invalid"},
	BookmarkInvalid:        {400, false, ExitUsage, "The bookmark is invalid"},
	ConstraintViolation:    {409, false, ExitConflict, "The write violates a constraint"},
	AlreadyExists:          {409, false, ExitConflict, "Already exists"},
	Conflict:               {409, true, ExitConflict, "The request conflicts with the current state"},
	UnknownOutcome:         {409, false, ExitConflict, "The outcome of the write is unknown"},
	AnswerLost:             {409, false, ExitPartlyDone, "The write was applied, but its result is lost"},
	MigrationChanged:       {409, false, ExitConflict, "A migration differs from the one that was applied"},
	MigrationOrder:         {409, false, ExitConflict, "The migrations are not in the order of those that were applied"},
	MigrationBaseline:      {409, false, ExitConflict, "The database does not tell which migrations it has had"},
	CaptureOff:             {409, false, ExitConflict, "The database does not capture its changes"},
	CursorInvalid:          {410, false, ExitConflict, "The changes after the cursor are not available"},
	QueryLimitExceeded:     {422, false, ExitFailure, "The query exceeded a limit"},
	QueryKilled:            {422, false, ExitFailure, "The query was killed"},
	IdempotencyMismatch:    {422, false, ExitUsage, "The idempotency key was used for a different request"},
	PayloadTooLarge:        {413, false, ExitUsage, "The request body is too large"},
	NoLeader:               {503, true, ExitUnavailable, "The cluster has no leader"},
	NotReady:               {503, true, ExitUnavailable, "This node is not ready"},
	Overloaded:             {503, true, ExitUnavailable, "The node is overloaded"},
	Draining:               {503, true, ExitUnavailable, "This node is being drained"},
	AuthStale:              {503, true, ExitUnavailable, "This node has lost its leader and cannot check keys"},
	Stale:                  {503, true, ExitUnavailable, "This node's data is too old"},
	DatabaseUnavailable:    {503, true, ExitUnavailable, "The database is not available on this node"},
	Internal:               {500, false, ExitFailure, "Internal error"},
}

// Traits returns the code's row of the table. An unknown code is an internal error.
func (c Code) Traits() Traits {
	if t, ok := codes[c]; ok {
		return t
	}
	return codes[Internal]
}

// Codes returns all codes, in no particular order.
func Codes() []Code { return slices.Collect(maps.Keys(codes)) }
