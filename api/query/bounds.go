package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// setLimits sets the limits of a run from the tenant's, and returns that of its time. If the request asks for more, it is
// capped and gets a notification.
func (r *run) setLimits(limits tenancy.Limits) running.TimeLimit {
	r.options = cypher.Options{
		Parameters: r.request.Parameters,
		Now:        cmp.Or(r.request.now, r.started),
		Clock:      fn.Clock{Realtime: realtime},
		Basis:      r.request.basis,
		Seed:       rand.Uint64(),
		PlanOnly:   r.request.expectsNeo4j(), // Neo4j's EXPLAIN has no rows
		Limits: cypher.Limits{
			MaxRows:        number(limits.MaxResultRows),
			MaxMemoryBytes: number(limits.MaxQueryMemoryBytes),
		},
		WarnOfUnknownNames: r.request.expectsNeo4j(),
	}
	timeout, name := r.request.Timeout, refusal.LimitTimeout
	if ms, limited := limits.MaxQueryMs.Number(); limited {
		most := time.Duration(ms) * time.Millisecond
		if r.request.forwarded && r.request.files != nil && r.query.InTransactions() {
			most = min(max(most, timeout), most+maxExtension) // the other node has added time for its files
		}
		if timeout > most {
			r.notes = append(r.notes, cappedNote(refusal.LimitTimeout, ms))
		}
		if timeout == 0 || timeout > most {
			timeout, name = most, refusal.LimitQueryMs
		}
	}
	if timeout == 0 {
		return running.TimeLimit{Patience: r.request.Patience}
	}
	r.limit = &refusal.TimeLimitError{Name: name, Ms: uint64(timeout.Milliseconds())}
	return running.TimeLimit{Ends: r.started.Add(timeout), Cause: r.limit, Patience: r.request.Patience}
}

// realtime is the clock of datetime.realtime() and similar functions.
func realtime() value.Instant {
	now := time.Now()
	return value.Instant{EpochSeconds: now.Unix(), Nano: int32(now.Nanosecond())}
}

func cappedNote(field string, most uint64) cypher.Notification {
	return cypher.Notification{
		Code: "LIMIT_CAPPED", Severity: "INFORMATION",
		Title:       "A limit was capped",
		Description: fmt.Sprintf("%s was above its maximum and capped at %d", field, most),
	}
}

// number converts a limit for the evaluator, where 0 means none. A limit of 0 never gets here (refuseZeroLimits).
func number(l tenancy.Limit) uint64 {
	n, _ := l.Number()
	return n
}

// refuseZeroLimits refuses to run a query if one of the limits is 0.
func refuseZeroLimits(limits tenancy.Limits) error {
	for _, l := range []struct {
		name  string
		limit tenancy.Limit
	}{{refusal.LimitRows, limits.MaxResultRows}, {refusal.LimitMemory, limits.MaxQueryMemoryBytes}, {refusal.LimitQueryMs, limits.MaxQueryMs}} {
		if n, limited := l.limit.Number(); limited && n == 0 {
			refused := refusal.New(refusal.QueryLimitExceeded, "The tenant's limit %s is 0, so no query can run", l.name)
			refused.Quota = l.name
			return refused
		}
	}
	return nil
}

// endCause returns the error of a run. If err only says that the context ended, the cause replaces it, unless the outcome of a
// write is unknown.
func (r *run) endCause(ctx context.Context, err error) error {
	var told *refusal.Error
	if errors.As(err, &told) && told.More.Batches > 0 {
		return err
	}
	if told != nil && told.Code == refusal.QueryLimitExceeded && told.Quota == refusal.LimitTimeout && r.limit != nil {
		if told.WaitedForLock() {
			return &lock.StoppedError{Cause: r.limit}
		}
		return r.limit // the leader reports the remaining time, not the whole limit
	}
	cause := context.Cause(ctx)
	if cause != nil && (interrupted(err) || errors.Is(err, leader.ErrNone) && deliberate(cause)) {
		return cause
	}
	return err
}

// deliberate reports whether the node ended a query, as for a kill or a drop. That cuts the search for a leader short, and
// does not mean that there is none.
func deliberate(cause error) bool {
	return !interrupted(cause) && !errors.As(cause, new(*refusal.TimeLimitError))
}

// interrupted reports whether an error only says that a context ended.
func interrupted(err error) bool {
	var limit *cypher.LimitError
	if errors.As(err, &limit) {
		return limit.Limit == "time"
	}
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) || errors.Is(err, lane.ErrExpired)
}
