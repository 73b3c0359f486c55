package databases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// A piece is small, and is followed by a pause as long as it took, so that other tenants hardly notice it.
	pieceOperations, pieceBytes = 1024, 256 << 10
	// commandTimeout bounds a command that must be seen through, also if its caller has left.
	commandTimeout = 10 * time.Second
)

var (
	errSourceChanged = apierror.New(apierror.Conflict, "The source was dropped or replaced before the copy began, and nothing was changed")
	errCancelled     = apierror.New(apierror.Conflict, "An operator's move or restore of the tenant has cancelled the copy, and nothing was changed")
)

// copying is one attempt at a copy, in one term.
type copying struct {
	*Config
	order     copyOrder
	principal tenancy.Principal
	term      uint64
	lease     *lease
	source    *graph.Graph
	set       uint32
	target    fsm.Place
	// load accounts for making the current piece.
	load *running.Load
}

func (a *Admin) copyOnLeader(ctx context.Context, p tenancy.Principal, order copyOrder) (Outcome, uint64, error) {
	c := &copying{Config: &a.config, order: order, principal: p, term: a.config.Leader.Term()}
	c.lease = newLease(order.Call)
	if order.Replaces != nil && a.pulse.tick() {
		return Outcome{}, 0, errHung
	}
	if order.Origin != c.Node.Self().ID { // so that every node lists it
		listed, query, err := c.Running.Begin(ctx, running.Spec{
			Tenant: p.Tenant(), KeyID: p.KeyID(), AuthVersion: p.AuthVersion(), Permission: tenancy.PermissionDatabaseWrite,
			Text: order.Text, Forwarded: true, Fingerprint: func() string { return "" },
		})
		if err != nil {
			return Outcome{}, 0, err
		}
		defer query.End()
		order.announce(query)
		ctx = listed
	}
	release, err := a.running.take(p.Tenant(), slot{c.lease, order.Idempotency})
	if err != nil {
		return Outcome{}, 0, err
	}
	defer release()
	if order.Replaces != nil {
		defer c.WriteQueues.Replacing(fsm.Place{Tenant: p.Tenant(), Database: *order.Replaces})()
		if !leader.Sleep(ctx, closeTime) { // only now, when every node lists it
			return Outcome{}, 0, context.Cause(ctx)
		}
	}
	if order.Idempotency != nil { // an earlier attempt may have ended while this one was on its way
		if record, found := c.Machine.IdempotencyRecord(p.Tenant(), order.Idempotency.Key); found {
			outcome, err := replayed(record, order.Idempotency)
			return outcome, record.Index, err
		}
	}
	pinned, err := c.Machine.Pin(ctx, p.Tenant(), order.Source)
	if errors.Is(err, fsm.ErrDatabaseUnknown) || c.Machine.Registry().Retained(fsm.Place{Tenant: p.Tenant(), Database: order.Source}) {
		err = errSourceChanged
	}
	defer pinned.Release()
	if err != nil {
		return Outcome{}, 0, err
	}
	c.source = pinned.Graph
	result, err := c.run(ctx, func() error { return a.reauthorize(p, &order) })
	if err != nil {
		return Outcome{}, 0, err
	}
	outcome := outcomeOf(result)
	outcome.ExpiryPaused, outcome.MoreWrites = c.source.Meta().Expiry.Rules > 0, c.moreWrites()
	return outcome, result.Index, nil
}

// moreWrites returns what a copy costs beyond its first write: as much as the further steps of an import.
func (c *copying) moreWrites() uint64 {
	return (c.source.Meta().Nodes + c.source.Meta().Relationships) / step.MaxRecords
}

// reauthorize checks the key again: it may have been revoked or narrowed during the copy.
func (a *Admin) reauthorize(p tenancy.Principal, order *copyOrder) error {
	now, err := a.config.Gate.Reauthorize(p.KeyID(), p.AuthVersion())
	if err != nil {
		return err
	}
	return a.allow(now, permissions(order.Replace))
}

// run prepares, fills and swaps the target. reauthorize is called before the swap.
func (c *copying) run(ctx context.Context, reauthorize func() error) (result fsm.Result, err error) {
	if err := c.prepare(ctx); err != nil {
		return result, c.withoutEffect(ctx, err)
	}
	defer c.discard(ctx)
	if err := c.Gate.ChargeWrites(ctx, c.principal, c.moreWrites()); err != nil {
		return result, c.withoutEffect(ctx, err)
	}
	verified, err := c.fill(ctx)
	if err == nil {
		err = cmp.Or(ctx.Err(), reauthorize(), c.lease.check(false))
	}
	if err != nil {
		return result, c.withoutEffect(ctx, err)
	}
	result, err = c.command(ctx, func(h command.Header) command.Command {
		return &command.SwapCopy{Header: h, Tenant: c.target.Tenant, Set: c.set, Verified: verified, Replaces: c.order.Replaces, Idempotency: c.order.Idempotency}
	})
	if errors.Is(err, fsm.ErrSetUnknown) || errors.Is(err, leader.ErrNotTaken) {
		err = c.withoutEffect(ctx, err)
	}
	return result, err
}

// withoutEffect explains a failure before the swap. Whatever became of its last command, the tenant's databases are unchanged.
func (c *copying) withoutEffect(ctx context.Context, err error) error {
	big, lacksMemory := errors.AsType[*fsm.TooBigError](err)
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case c.Leader.Term() != c.term, errors.Is(err, leader.ErrUnknownOutcome), errors.Is(err, leader.ErrNotTaken):
		if c.order.Replaces != nil {
			return errAbandoned
		}
		return leader.ErrNotTaken
	case errors.Is(err, fsm.ErrSetUnknown), errors.Is(err, fsm.ErrDatabaseUnknown):
		return errCancelled
	case lacksMemory:
		refused := apierror.New(apierror.StorageQuotaExceeded, "The copy does not fit into the leader's memory.budget of %d bytes beside the tenant's databases", big.BudgetBytes)
		if c.order.Replaces != nil {
			refused.Hint = "the database that it replaces counts too: delete its data first, or raise memory.budget on the nodes"
		}
		refused.Quota = string(tenancy.QuotaResidentBytes)
		refused.Limit = big.BudgetBytes
		refused.Used = big.SizeBytes
		return refused
	}
	return err
}

// command proposes a command, and waits for its outcome even if the caller has left.
func (c *copying) command(ctx context.Context, build func(command.Header) command.Command) (fsm.Result, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commandTimeout)
	defer cancel()
	return c.Leader.Command(ctx, build)
}

func (c *copying) prepare(ctx context.Context) error {
	tenant := c.principal.Tenant()
	meta := c.source.Meta()
	if err := c.Machine.Residency().CheckRoomForCopy(tenant, c.order.Source); err != nil {
		return err
	}
	set, _, err := operation.Made[fsm.DatabaseSet](c.command(ctx, func(h command.Header) command.Command {
		return &command.PrepareCopy{Header: h, Tenant: tenant, Name: c.order.Name, Size: command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes}}
	}))
	if err == nil {
		c.set = set.ID
		c.target = fsm.Place{Tenant: tenant, Database: set.Members[0].Number}
	}
	return err
}

// discard deletes the target unless it was swapped in. If that fails, the next term or the tenant's next copy does it.
func (c *copying) discard(ctx context.Context) {
	for _, set := range c.Machine.Registry().DatabaseSets(c.target.Tenant) {
		if set.ID == c.set {
			_, _ = c.command(ctx, func(h command.Header) command.Command {
				return &command.DiscardRestore{Header: h, Tenant: c.target.Tenant, Set: c.set}
			})
		}
	}
}

// fill writes all pieces, and returns the version of the target that has the source's digest. It waits for the target's indexes, so that
// the first queries after the swap do not have to.
func (c *copying) fill(ctx context.Context) (graph.VersionID, error) {
	pieces := graph.NewCopy(c.source, graph.DraftLimits{MaxOperations: pieceOperations, MaxBytes: writequeue.MaxCommandBytes}, func() error { return c.load.Pace() })
	for more := true; more; {
		err := c.lease.check(false)
		if err != nil {
			return graph.VersionID{}, err
		}
		if more, err = c.writePiece(ctx, pieces); err != nil {
			return graph.VersionID{}, err
		}
	}
	if err := c.copyPause(ctx); err != nil {
		return graph.VersionID{}, err
	}
	made, err := c.Machine.Writable(ctx, c.target.Tenant, c.target.Database, graph.NeedAll)
	if err != nil {
		return graph.VersionID{}, err
	}
	defer made.Release()
	if has, want := made.Graph.Meta().Digest, c.source.Meta().Digest; has != want {
		return graph.VersionID{}, fmt.Errorf("the copy has the digest %s instead of %s", has, want)
	}
	return made.Graph.Stamp(), nil
}

// copyPause gives the target a pause that the source has for its later rules. With a rule, the pieces have paused it.
func (c *copying) copyPause(ctx context.Context) error {
	expiry := c.source.Meta().Expiry
	if expiry.Rules > 0 || !expiry.Pause.Lasts() {
		return nil
	}
	job := &writequeue.Job{Request: leader.NewRequestID(), Draft: func(_ *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
		return cypher.Summary{}, graph.SetExpiryPause(draft, expiry.Pause)
	}}
	_, err := c.WriteQueues.Run(ctx, c.term, c.target, job)
	return err
}

// writePiece writes the next piece, and reports whether there was one.
func (c *copying) writePiece(ctx context.Context, pieces *graph.Copy) (more bool, err error) {
	began := time.Now()
	owner := running.Owner{Tenant: c.target.Tenant, Job: "copy", Database: c.order.Name}
	c.load = c.Running.Load(ctx, owner)
	var changes graph.Changes
	if err = c.load.Pace(); err == nil {
		changes, err = pieces.NextUpTo(pieceBytes)
	}
	c.load.Release()
	if err != nil || changes.Count == 0 {
		return false, err
	}
	job := &writequeue.Job{Request: leader.NewRequestID(), Owner: owner, Draft: func(_ *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
		return cypher.Summary{}, draft.ReplayCopy(changes)
	}}
	if _, err := c.WriteQueues.Run(ctx, c.term, c.target, job); err != nil || changes.Count < pieceOperations/2 && len(changes.Ops) < pieceBytes/2 {
		return true, err
	}
	select {
	case <-time.After(time.Since(began)):
		return true, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}
