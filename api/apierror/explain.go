package apierror

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/bookmark"
	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/internal/stopping"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/meter"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/tx"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// sentinels maps errors without data to codes. The first match wins: an unknown outcome must never be reported as
// anything else.
var sentinels = []struct {
	is   error
	code Code
}{
	{leader.ErrUnknownOutcome, UnknownOutcome},
	{tenancy.ErrAuthenticationRequired, AuthenticationRequired},
	{tenancy.ErrInvalidToken, InvalidToken},
	{tenancy.ErrAuthStale, AuthStale},
	{tenancy.ErrClusterNotReady, NotReady},
	{tenancy.ErrTenantSuspended, TenantSuspended},
	{tenancy.ErrControlPlaneExpired, ControlPlaneExpired},
	{bookmark.ErrInvalid, BookmarkInvalid},
	{running.ErrKilled, QueryKilled},
	{running.ErrTerminated, QueryKilled},
	{stopping.Err, Draining},
	{fsm.ErrConflict, Conflict},
	{migration.ErrOutdated, Conflict},
	{fsm.ErrTenantMoving, NotReady},
	{fsm.ErrTenantLost, NotReady},
	{fsm.ErrCellRemoved, NotReady},
	{fsm.ErrImportPending, NotReady},
	{fsm.ErrNotEmpty, Conflict},
	{fsm.ErrNotPlaced, NotReady},
	{fsm.ErrNotOwner, Conflict},
	{fsm.ErrTapOverflow, Conflict},
	{tenancy.ErrStep, Conflict},
	{tx.ErrMoved, Conflict},
	{fsm.ErrMemberRemoved, Conflict},
	{fsm.ErrIdempotencyMismatch, IdempotencyMismatch},
	{fsm.ErrIdempotencyExpired, UnknownOutcome},
	{fsm.ErrTenantUnknown, NotFound},
	{fsm.ErrDatabaseUnknown, NotFound},
	{fsm.ErrSetUnknown, NotFound},
	{fsm.ErrTooManySets, AlreadyExists},
	{fsm.ErrTargetWritten, AlreadyExists},
	{fsm.ErrCopyDuringRestore, Conflict},
	{fsm.ErrCopyDuringMove, Conflict},
	{fsm.ErrCopyTargetChanged, Conflict},
	{lane.ErrReplacing, Conflict},
	{fsm.ErrDamaged, DatabaseUnavailable},
	{fsm.ErrReadOnly, DatabaseUnavailable},
	{fsm.ErrKeyUnknown, NotFound},
	{fsm.ErrTenantExists, AlreadyExists},
	{fsm.ErrUserTaken, AlreadyExists},
	{fsm.ErrDatabaseExists, AlreadyExists},
	{fsm.ErrKeyExists, AlreadyExists},
	{fsm.ErrTooManyDerivedKeys, Conflict},
	{leader.ErrNone, NoLeader},
	{leader.ErrNotTaken, NoLeader},
	{tx.ErrUnknown, NotFound},
	{tx.ErrEnding, NotFound},
	{tx.ErrEnded, NotFound},
	{tx.ErrLost, Conflict},
	{tx.ErrEvicted, Conflict},
	{tx.ErrLockedAtCommit, Conflict},
	{lock.ErrDeadlock, Conflict},
	{lock.ErrStarved, Conflict},
	{lock.ErrReleased, Conflict},
	{tx.ErrSchemaAfterData, BadRequest},
	{tx.ErrDataAfterSchema, BadRequest},
	{protocol.ErrNoLeader, NoLeader},
	{hivehub.ErrEventSignature, InvalidToken},
	{hivehub.ErrEventBody, BadRequest},
	{hivehub.ErrEventOverload, Overloaded},
	{control.ErrNotPulled, NotReady},
	{control.ErrNotAsked, NotReady},
	{meter.ErrNoLeader, NoLeader},
	{meter.ErrClosed, NotReady},
	{ledger.ErrTenant, NotFound},
}

var migrationCodes = map[migration.Kind]Code{
	migration.Invalid: BadRequest, migration.Changed: MigrationChanged, migration.OutOfOrder: MigrationOrder, migration.NeedsBaseline: MigrationBaseline,
}

// InternalDetail is all that a client learns about an internal error.
const InternalDetail = "An internal error occurred; search this node's log for the request id"

// Explainer turns the errors of lower packages into an Error. Errors get their codes only here. Safe for concurrent
// use.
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
	if stopped, ok := errors.AsType[*lock.StoppedError](err); ok {
		return whileWaiting(x.Explain(stopped.Cause))
	}
	for _, row := range sentinels {
		if errors.Is(err, row.is) {
			return &Error{Code: row.code, Detail: Sentence(row.is.Error()), More: More{Condition: conditions[row.is]}, cause: err}
		}
	}
	if e := explainTyped(err); e != nil {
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
	if e := explainTyped(err); e != nil {
		return e.Code
	}
	return ""
}

func explainTyped(err error) *Error {
	var (
		query    *cypher.Error
		limit    *cypher.LimitError
		timed    *TimeLimitError
		draft    *graph.LimitError
		step     *tx.LimitError
		expired  *tx.ExpiredError
		conflict *lane.ConflictError
		quota    *tenancy.QuotaError
		function *tenancy.FunctionNotAllowedError
		bound    *tenancy.BindingError
		database *tenancy.DatabaseNameError
		grant    *tenancy.FunctionNameError
		plan     *tenancy.UnknownPlanError
		index    *fsm.IndexError
		disk     *survey.DiskError
		big      *fsm.TooBigError
		used     *meter.ExhaustedError
		invalid  *command.InvalidError
		level    *fsm.LevelError
		misfit   *migration.Error
	)
	switch {
	case errors.As(err, &query):
		return explainCypher(query)
	case errors.As(err, &misfit):
		return &Error{Code: migrationCodes[misfit.Kind], Detail: Sentence(misfit.Message), Hint: misfit.Hint}
	case errors.As(err, &timed):
		return &Error{Code: QueryLimitExceeded, Detail: Sentence(timed.Error()), Quota: timed.Name, Limit: timed.Ms, Used: timed.Ms, Hint: hintTime}
	case errors.As(err, &disk):
		return New(Overloaded, "disk: %s", disk.Error())
	case errors.Is(err, running.ErrFull):
		return New(Overloaded, "queries: %s", running.ErrFull.Error())
	case errors.Is(err, running.ErrRequestMemory):
		return New(Overloaded, "memory: %s", running.ErrRequestMemory.Error())
	case errors.Is(err, running.ErrMemory):
		return New(Overloaded, "memory: %s", running.ErrMemory.Error())
	case errors.As(err, &limit):
		return explainLimit(limit)
	case errors.As(err, &draft):
		return explainWriteLimit(draft)
	case errors.As(err, &step):
		return New(QueryLimitExceeded, "%s; commit it or roll it back, and continue in another one", Sentence(step.Error()))
	case errors.As(err, &conflict):
		return New(Conflict, "%s", Sentence(conflict.Error()))
	case errors.As(err, &expired):
		return New(Conflict, "%s", Sentence(expired.Error()))
	case errors.As(err, &used):
		return explainExhausted(used)
	case errors.Is(err, meter.ErrRate):
		return &Error{Code: RateLimitExceeded, Detail: Sentence(meter.ErrRate.Error()), Quota: meter.QuotaRate}
	case errors.Is(err, meter.ErrNoUnits):
		return &Error{Code: RateLimitExceeded, Detail: Sentence(meter.ErrNoUnits.Error()), Quota: meter.QuotaRequests}
	case errors.Is(err, meter.ErrFull):
		return New(Overloaded, "meter: %s", meter.ErrFull.Error())
	case errors.As(err, &quota):
		return explainStorageQuota(quota)
	case errors.As(err, &big):
		return explainTooBig(big)
	case errors.As(err, new(*fsm.RefusedImportError)):
		return New(AlreadyExists, "%s", Sentence(err.Error()))
	case errors.Is(err, fsm.ErrMemoryFull):
		return New(Overloaded, "memory: %s", fsm.ErrMemoryFull.Error())
	case errors.As(err, &function):
		return &Error{Code: FunctionNotAllowed, Detail: Sentence(function.Error()), Function: function.Function.Name()}
	case errors.As(err, &bound):
		return New(FunctionNotAllowed, "%s", Sentence(bound.Error()))
	case errors.As(err, &database):
		return New(BadRequest, "%s", database.Error())
	case errors.As(err, &grant):
		return New(BadRequest, "%s", grant.Error())
	case errors.As(err, &index):
		return New(DatabaseUnavailable, "%s", Sentence(index.Error()))
	case errors.As(err, &plan):
		return New(BadRequest, "%s", plan.Error())
	case errors.As(err, &invalid):
		return New(BadRequest, "%s", Sentence(invalid.Err.Error()))
	case errors.Is(err, fsm.ErrNotRaised):
		return &Error{Code: NotReady, Detail: Sentence(fsm.ErrNotRaised.Error()), Hint: "GET /ready says what the cluster waits for"}
	case errors.As(err, &level):
		return New(Conflict, "%s", Sentence(level.Error()))
	case errors.Is(err, fsm.ErrIdempotencyFull):
		return New(Overloaded, "idempotency: this tenant has reached the maximum number of stored idempotency keys; try again in a few minutes")
	case errors.Is(err, tx.ErrTooMany), errors.Is(err, tx.ErrNodeFull), errors.Is(err, tx.ErrBusy):
		return New(Overloaded, "transactions: %s", err.Error())
	case errors.Is(err, graph.ErrIndexTooLarge):
		return New(QueryLimitExceeded, "%s", Sentence(err.Error()))
	case errors.Is(err, graph.ErrBuilding):
		return New(Overloaded, "indexes: %s", graph.ErrBuilding.Error())
	case errors.Is(err, lane.ErrReserved):
		return New(Overloaded, "ids: %s", lane.ErrReserved.Error())
	case errors.Is(err, lane.ErrQueueFull):
		return New(Overloaded, "writes: %s", lane.ErrQueueFull.Error())
	case errors.Is(err, lane.ErrExpired), errors.Is(err, context.DeadlineExceeded):
		return New(QueryLimitExceeded, "The query exceeded its time limit")
	case errors.Is(err, context.Canceled):
		return New(QueryLimitExceeded, "The query was cancelled")
	}
	return nil
}

// explainLimit explains a limit of one query. A time limit that is not a TimeLimitError belongs to a transaction, or
// the client disconnected.
func explainLimit(e *cypher.LimitError) *Error {
	switch e.Limit {
	case "rows":
		return &Error{
			Code: QueryLimitExceeded, Quota: LimitRows, Limit: e.Value, Used: e.Value, Hint: "return fewer rows with LIMIT, or page by a key",
			Detail: fmt.Sprintf("The query exceeded its limit %s of %d", LimitRows, e.Value),
		}
	case "memory":
		return &Error{
			Code: QueryLimitExceeded, Quota: LimitMemory, Limit: e.Value, Used: e.Value, Hint: "collect(), ORDER BY, DISTINCT and long lists keep rows in memory",
			Detail: fmt.Sprintf("The query exceeded its limit %s of %d", LimitMemory, e.Value),
		}
	}
	if errors.Is(e, context.Canceled) {
		return New(QueryLimitExceeded, "The query was cancelled")
	}
	return New(QueryLimitExceeded, "%s", Sentence(e.Error()))
}

// explainExhausted explains a monthly quota that is used up, and when the next month begins.
func explainExhausted(e *meter.ExhaustedError) *Error {
	return &Error{
		Code: QuotaExceeded, Detail: Sentence(e.Error()), Quota: e.Quota, Limit: e.Limit, Used: e.Used, ResetsAtMs: e.ResetsAtMs,
		RetryAfterSeconds: int(max(1, (e.ResetsAtMs-time.Now().UnixMilli()+999)/1000)),
	}
}

// explainStorageQuota explains a write beyond a limit on stored data.
func explainStorageQuota(e *tenancy.QuotaError) *Error {
	out := &Error{Code: StorageQuotaExceeded, Detail: Sentence(e.Error()), Quota: string(e.Quota), Limit: e.Limit, Used: e.Used}
	if e.Quota == tenancy.QuotaResidentBytes {
		out.Hint = "this is the cluster's limit for one database, whatever the plan: delete data, or ask the operator to raise max_database_bytes (nexus cluster limits)"
	}
	return out
}

// explainTooBig explains that this node cannot hold a tenant in memory, or that a write would make it too large. Other
// nodes may have a larger budget, so both codes are retryable.
func explainTooBig(e *fsm.TooBigError) *Error {
	out := New(DatabaseUnavailable, "memory: %s", e.Error())
	out.Hint = "raise memory.budget on the node; stored data is not lost"
	if e.Growth {
		out.Code = Overloaded
		out.Hint = "delete data, or raise memory.budget on the nodes"
	}
	out.Quota, out.Limit, out.Used = string(tenancy.QuotaResidentBytes), e.BudgetBytes, e.SizeBytes
	return out
}

// cypherCodes maps openCypher's error types to codes; all others are QuerySemantic.
var cypherCodes = map[string]Code{
	cypher.SyntaxError:                QuerySyntax,
	cypher.TypeError:                  QueryType,
	cypher.ParameterMissing:           ParameterMissing,
	cypher.ConstraintValidationFailed: ConstraintViolation,
}

func explainCypher(e *cypher.Error) *Error {
	code, ok := cypherCodes[e.Type]
	if !ok {
		code = QuerySemantic
	}
	if e.Detail == cypher.DetailAlreadyExists {
		code = AlreadyExists
	}
	out := &Error{
		Code: code, Detail: e.Message, Hint: e.Hint,
		Cypher: &CypherError{Type: e.Type, Phase: e.Phase, Detail: e.Detail}, More: More{Condition: e.Condition},
	}
	if line, column, ok := e.Position(); ok {
		out.Position = &Position{Line: line, Column: column, Offset: e.Offset}
	}
	return out
}

// Sentence capitalizes an error's text, which must not be empty, as details are.
func Sentence(text string) string {
	return strings.ToUpper(text[:1]) + text[1:]
}
