package statement

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// setLimits derives the options of a run from the tenant's limits, and returns its time limit. A requested timeout above the
// tenant's maximum is capped, with a notification.
func (r *Run) setLimits(limits tenancy.Limits) running.TimeLimit {
	r.Options = cypher.Options{
		Parameters: r.Input.Parameters,
		Now:        cmp.Or(r.Input.Now, r.Started),
		Clock:      fn.Clock{Realtime: realtime},
		Basis:      r.Input.Basis,
		Seed:       rand.Uint64(),
		PlanOnly:   r.Input.expectsNeo4j(), // Neo4j's EXPLAIN has no rows
		Limits: cypher.Limits{
			MaxRows:        limitValue(limits.MaxResultRows),
			MaxMemoryBytes: limitValue(limits.MaxQueryMemoryBytes),
		},
		WarnOfUnknownNames: r.Input.expectsNeo4j(),
	}
	timeout, name := r.Input.Timeout, apierror.LimitTimeout
	copies, _ := r.Query.CopiesDatabase() // its size is bounded by the quotas, and it is paced
	if most, limited := limits.QueryTime(); limited && !copies {
		if r.Input.Forwarded && r.Input.Files != nil && r.Query.InTransactions() {
			most = min(max(most, timeout), most+maxExtension) // the forwarding node extended the limit for the files
		}
		if timeout > most {
			r.Notifications = append(r.Notifications, CappedNotification(apierror.LimitTimeout, limitValue(limits.MaxQueryMs)))
		}
		if timeout == 0 || timeout > most {
			timeout, name = most, apierror.LimitQueryMs
		}
	}
	if timeout == 0 {
		return running.TimeLimit{Patience: r.Input.Patience}
	}
	r.limit = &apierror.TimeLimitError{Name: name, Ms: uint64(timeout.Milliseconds())}
	return running.TimeLimit{Ends: r.Started.Add(timeout), Cause: r.limit, Patience: r.Input.Patience}
}

// realtime is the clock of datetime.realtime() and similar functions.
func realtime() value.Instant {
	now := time.Now()
	return value.Instant{EpochSeconds: now.Unix(), Nano: int32(now.Nanosecond())}
}

// CappedNotification tells the client that the request field was reduced to its maximum, most.
func CappedNotification(field string, most uint64) cypher.Notification {
	return cypher.Notification{
		Code: "LIMIT_CAPPED", Severity: "INFORMATION",
		Title:       "A limit was capped",
		Description: fmt.Sprintf("%s was above its maximum and capped at %d", field, most),
	}
}

// limitValue converts a limit for the evaluator, where 0 means unlimited. checkZeroLimits has rejected a real limit of 0.
func limitValue(l tenancy.Limit) uint64 {
	n, _ := l.Number()
	return n
}

// checkZeroLimits returns an error if a limit of the tenant is 0, so that no query can run.
func checkZeroLimits(limits tenancy.Limits) error {
	for _, l := range []struct {
		name  string
		limit tenancy.Limit
	}{{apierror.LimitRows, limits.MaxResultRows}, {apierror.LimitMemory, limits.MaxQueryMemoryBytes}, {apierror.LimitQueryMs, limits.MaxQueryMs}} {
		if n, limited := l.limit.Number(); limited && n == 0 {
			refused := apierror.New(apierror.QueryLimitExceeded, "The tenant's limit %s is 0, so no query can run", l.name)
			refused.Quota = l.name
			return refused
		}
	}
	return nil
}
