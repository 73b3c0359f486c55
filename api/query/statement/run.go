package statement

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// Run is one execution of a statement on this node. Preparer.Prepare makes it, and the caller must call End.
type Run struct {
	Input    Input
	Query    *cypher.Query
	Database fsm.Database
	// System is set if the statement runs on the system database. Database is zero then.
	System  bool
	Options cypher.Options
	// Notifications are added to those of the query, for example when a limit was capped.
	Notifications []cypher.Notification
	// Started is when the time limit began.
	Started time.Time
	// Running is the statement's entry among the running queries.
	Running *running.Query

	server      serverInfo
	sample      activity.Sample
	projections ProjectionSession
	// registry is no newer than the one in which Database was looked up.
	registry *fsm.Registry
	limit    *apierror.TimeLimitError // nil if the time is unlimited
	// delivers says that the request's Load refers to the run.
	delivers bool
	// imported has recent statements of an import step, by their text.
	imported map[string]*cypher.Query
}

// End releases the run's execution slot, and adds the run to the statistics.
func (r *Run) End() {
	if r.delivers {
		r.Input.Load.Deliver(nil)
	}
	if r.Running != nil {
		r.Running.End()
		r.record()
	}
}

// Encoder returns what encodes the rows of the run, and charges them to its running query.
func (r *Run) Encoder() answer.Encoder {
	return answer.NewEncoder(r.Input.Format, r.Options.IDForm, r.Running)
}

// Place returns the tenant and the database of the run.
func (r *Run) Place() fsm.Place {
	return fsm.Place{Tenant: r.Input.Principal.Tenant(), Database: r.Database.Number}
}

// ResolveAgain looks up the run's database by its name again, since a restore may have replaced it while the run waited. It
// returns fsm.ErrDatabaseUnknown if the database is gone, and a conflict if it lacks the id that the request expects. The run then reads
// or writes that very database, or fails, so the check holds for its effect.
func (r *Run) ResolveAgain() error {
	if err := r.followName(); err != nil {
		return err
	}
	if expected := r.Input.DatabaseID; expected != "" && expected != r.DatabaseID() {
		return &apierror.Error{
			Code: apierror.Conflict, Hint: "read the data again",
			Detail: fmt.Sprintf("The database %q does not have the id %.32q: it was replaced, restored, or dropped and created again. Nothing was changed", r.Database.Name, expected),
		}
	}
	return nil
}

// DatabaseID returns the id of the run's database. It is "" for the system database, and while a node may be unable to check ids.
func (r *Run) DatabaseID() string {
	machine := r.server.preparer.machine
	if r.System || machine.Features().CheckDatabaseIDs() != nil {
		return ""
	}
	return databases.ID(machine, r.Place())
}

func (r *Run) followName() error {
	registry := r.server.preparer.machine.Registry()
	if registry == r.registry || r.System {
		return nil
	}
	r.registry = registry
	place := r.Place()
	if !registry.Retained(place) && registry.Has(place.Tenant, place.Database) {
		return nil
	}
	database, ok := registry.Database(place.Tenant, r.Database.Name)
	if !ok || !registry.Retained(place) && !registry.Restored(place.Tenant, database.Name) {
		return fsm.ErrDatabaseUnknown // it was dropped; one that was created under its name is not its successor
	}
	r.UseDatabase(database)
	return nil
}

// UseDatabase makes the run use another database of the same name.
func (r *Run) UseDatabase(database fsm.Database) {
	r.Database = database
	r.server.database = database
	r.projections.Place.Database = database.Number
}

// NeedsLeader reports whether a read must run on the leader, which has the projections. A caller with a data role has none.
func (r *Run) NeedsLeader() bool {
	return r.Query.UsesProjections() && !r.System && !r.Input.Principal.Restricted()
}

// Consistency returns the level of a read: the requested one, else AtBookmark if there is a bookmark, else Strong.
func (r *Run) Consistency() Consistency {
	switch {
	case r.Input.Consistency != "":
		return r.Input.Consistency
	case r.Input.Bookmark != "":
		return AtBookmark
	}
	return Strong
}

// Spec returns the facts by which the run is listed and reauthorized while it is in progress.
func (r *Run) Spec() running.Spec {
	p := r.Input.Principal
	return running.Spec{
		Tenant: p.Tenant(), Database: r.Database.Number, DatabaseName: r.Database.Name,
		KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Permission: r.Input.permission(r.Query.Kind()), Forwarded: r.Input.Forwarded,
		Metadata: r.Input.Metadata,
	}
}

// ReplaceMetadata gives the run the metadata that an earlier statement of its transaction has set.
func (r *Run) ReplaceMetadata(metadata *value.Map) { r.server.SetMetadata(metadata) }

// Metadata returns the transaction's metadata, and whether the statement has replaced the client's.
func (r *Run) Metadata() (metadata *value.Map, replaced bool) {
	return r.server.metadata, r.server.replaced
}

// Pace is a checkpoint for code that runs in place of a query. It enforces the memory limit, yields to other queries, and
// returns an error if the run was cancelled.
func (r *Run) Pace(memoryBytes int64) error {
	if most := r.Options.Limits.MaxMemoryBytes; most > 0 && uint64(memoryBytes) > most {
		return &cypher.LimitError{Limit: "memory", Value: most}
	}
	return r.Running.Pace(0, memoryBytes)
}

// EndCause returns the error to report for a failed run. If err only says that the context ended, it is replaced by the cause,
// such as the time limit or a kill. An error that reports an unknown outcome or committed batches is never replaced.
func (r *Run) EndCause(ctx context.Context, err error) error {
	err = r.endCause(ctx, err)
	if errors.Is(err, fsm.ErrDatabaseUnknown) && !errors.As(err, new(*apierror.Error)) { // the same answer as if this node had known of the drop when the request began
		return apierror.NoDatabase(r.Database.Name)
	}
	return err
}

func (r *Run) endCause(ctx context.Context, err error) error {
	var refused *apierror.Error
	if errors.As(err, &refused) && refused.More.Batches > 0 {
		return err
	}
	if refused != nil && refused.Code == apierror.QueryLimitExceeded && refused.Quota == apierror.LimitTimeout && r.limit != nil {
		if refused.WaitedForLock() {
			return &apierror.LockWaitError{Cause: r.limit}
		}
		return r.limit // the leader reports the remaining time, not the whole limit
	}
	cause := context.Cause(ctx)
	if errors.Is(err, leader.ErrUnknownOutcome) { // the cause would say that it had no effect
		return err
	}
	if cause != nil && (interrupted(err) || errors.Is(err, leader.ErrNone) && cancelledByNode(cause)) {
		return cause
	}
	return err
}

// cancelledByNode reports whether the node cancelled a query, as for a kill or a dropped database. That interrupts the search
// for a leader, and does not mean that there is none.
func cancelledByNode(cause error) bool {
	return !interrupted(cause) && !errors.As(cause, new(*apierror.TimeLimitError))
}

// interrupted reports whether an error only says that a context ended.
func interrupted(err error) bool {
	if limit, ok := errors.AsType[*cypher.LimitError](err); ok {
		return limit.Limit == "time"
	}
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) || errors.Is(err, writequeue.ErrExpired)
}
