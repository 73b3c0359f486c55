package cells

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// A piece of the copy is small, and is followed by a pause as long as it took, so that other tenants hardly notice it.
	pieceOperations, pieceBytes = 512, writequeue.MaxCommandBytes
	eventPieceBytes             = 256 << 10
	// The writes since the copy go in batches of this size, without pauses.
	batchOperations, batchBytes = 4096, 1 << 20
	// pieceTimeout bounds one call with data. The target may first have to build an index.
	pieceTimeout = time.Minute
	// retryFor is how long the calls to a target are repeated before the attempt fails: longer than an election.
	retryFor = 5 * time.Second
	// The cutover begins when sending the writes of one round took less than caughtUp, which must happen within maxRounds.
	caughtUp  = 100 * time.Millisecond
	maxRounds = 50
)

// attempt is one attempt to move a tenant, on the source's leader.
type attempt struct {
	*mover
	job       *job
	target    *Status
	from, to  tenancy.Location
	tap       *fsm.Tap
	databases []fsm.Database
	// sent describes each database as the target has it.
	sent []graph.Meta
	// sentKeys are those that were sent before the fence.
	sentKeys []tenancy.KeyRecord
}

func (a *attempt) logStep(step string, more ...any) {
	a.Logger.Info("a tenant moves", append([]any{"tenant", a.to.Tenant, "epoch", a.to.Epoch, "cell", a.nameOf(a.to.Cell), "step", step}, more...)...)
}

// send calls the target, and repeats that while it may help.
func send[In, Out any](ctx context.Context, a *attempt, m method[In, Out], in In) error {
	for began := time.Now(); ; {
		_, err := m.callWithin(ctx, pieceTimeout, a.links, a.to.Cell, in)
		if err == nil || !transient(err) || time.Since(began) > retryFor || !pause(ctx, lookEvery/5, nil) {
			return err
		}
	}
}

func sendCommand[C command.Command](ctx context.Context, a *attempt, m method[packed[C], struct{}], c C) error {
	request, err := pack(c)
	if err != nil {
		return err
	}
	return send(ctx, a, m, request)
}

// run returns nil when the source's log has passed the tenant on. After an error the attempt must be rolled back.
func (a *attempt) run(ctx context.Context) error {
	a.tap = a.Machine.Tap(a.to.Tenant)
	defer a.tap.Close()
	if err := a.begin(ctx); err != nil {
		return err
	}
	if err := a.copyDerivedKeys(ctx); err != nil {
		return err
	}
	for i := range a.databases {
		if err := a.copyDatabase(ctx, i); err != nil {
			return err
		}
		if err := a.copyEvents(ctx, i); err != nil {
			return err
		}
	}
	if err := a.copyOutcomes(ctx); err != nil {
		return err
	}
	a.logStep("copied")
	return a.cutOver(ctx)
}

func (a *attempt) begin(ctx context.Context) error {
	registry := a.Machine.Registry()
	h, err := a.movable(a.to.Tenant)
	if err == nil {
		err = a.checkFit(ctx, a.target, &h, a.to.Epoch)
	}
	if err != nil {
		return err
	}
	a.job.update(func(p *Progress) { *p = Progress{Stage: stageCopying, TotalBytes: h.Bytes} })
	account := h.Account
	if account.Status == tenancy.StatusDeleted { // nothing can be written to a deleted tenant, so only the seal has that status
		account.Status = tenancy.StatusSuspended
	}
	a.databases = movingDatabases(registry, a.to.Tenant)
	a.sent = make([]graph.Meta, len(a.databases))
	c := &command.BeginArrival{From: a.from, Epoch: a.to.Epoch, Account: account}
	for _, d := range a.databases {
		c.Databases = append(c.Databases, command.ArrivingDatabase{Name: d.Name, CreatedAtMs: d.CreatedAtMs})
	}
	if err := sendCommand(ctx, a, arrive, c); err != nil {
		return err
	}
	// From now on the target keeps HiveHub's changes of this user for later. Those that it has passed over must reach the source.
	if hub := a.Hub(); hub != nil && account.UserID != "" {
		if err := hub.PullNow(ctx); err != nil {
			return fmt.Errorf("read HiveHub's changes before the move: %w", err)
		}
	}
	return nil
}

// movingDatabases returns a tenant's live databases, and then those that its copies have replaced.
func movingDatabases(registry *fsm.Registry, id tenancy.ID) []fsm.Database {
	list := registry.Databases(id)
	for _, set := range registry.DatabaseSets(id) {
		if set.Copy && set.Retained() {
			replaced, _ := registry.DatabaseAt(fsm.Place{Tenant: id, Database: set.Members[0].Number})
			list = append(list, replaced)
		}
	}
	return list
}

// copyDatabase sends a database as it is now.
func (a *attempt) copyDatabase(ctx context.Context, i int) error {
	pinned, err := a.Machine.Pin(ctx, a.to.Tenant, a.databases[i].Number)
	if err != nil {
		return err
	}
	defer pinned.Release()
	a.sent[i] = pinned.Graph.Meta()
	pieces := graph.NewCopy(pinned.Graph, graph.DraftLimits{MaxOperations: pieceOperations, MaxBytes: pieceBytes}, ctx.Err)
	for {
		began := time.Now()
		before := pieces.Made()
		changes, err := pieces.Next()
		if err != nil || changes.Count == 0 {
			return err
		}
		if err := send(ctx, a, write, piece{a.to, i, before.Digest, pieces.Made().Digest, []graph.Changes{changes}, nil}); err != nil {
			return err
		}
		a.job.update(func(p *Progress) {
			p.CopiedBytes += pieces.Made().Bytes - before.Bytes
			p.TotalBytes = max(p.TotalBytes, p.CopiedBytes)
		})
		if changes.Count >= pieceOperations/2 && !pause(ctx, time.Since(began), nil) {
			return ctx.Err()
		}
	}
}

// copyEvents sends the events that a database had when it was copied. The tap has the later ones. If some are trimmed meanwhile, the
// target drops those before them.
func (a *attempt) copyEvents(ctx context.Context, i int) error {
	source := a.sent[i].Capture
	at := fsm.Place{Tenant: a.to.Tenant, Database: a.databases[i].Number}
	if source.Mode == graph.CaptureOff && a.Machine.Feed().Lists(at) { // the target must list it too, for readers who do not know that it has stopped
		changes, ended := graph.EmptyEventCopy(cmp.Or(source, graph.Capture{First: 1, End: graph.Cursor{Number: 1}}))
		return send(ctx, a, write, piece{a.to, i, a.sent[i].Digest, a.sent[i].Digest, []graph.Changes{changes}, &ended.End})
	}
	for has := (graph.Capture{Mode: source.Mode}); source.Mode != graph.CaptureOff && has.End != source.End; {
		began := time.Now()
		events, err := a.Machine.Feed().Events(at, max(has.End.Number, source.First), source.End.Number, eventPieceBytes)
		if err != nil {
			return err
		}
		var changes graph.Changes
		if len(events) > 0 {
			changes, has = graph.EventCopy(has, events)
		} else {
			changes, has = graph.EmptyEventCopy(source)
		}
		if err := send(ctx, a, write, piece{a.to, i, a.sent[i].Digest, a.sent[i].Digest, []graph.Changes{changes}, &has.End}); err != nil {
			return err
		}
		if has.End != source.End && !pause(ctx, time.Since(began), nil) {
			return ctx.Err()
		}
	}
	return nil
}

// copyOutcomes sends the idempotency records that exist. The tap has the later ones.
func (a *attempt) copyOutcomes(ctx context.Context) error {
	for after := []byte(nil); ; {
		outcomes, err := a.tap.Outcomes(after, pieceOperations, batchBytes)
		if err != nil || len(outcomes) == 0 {
			return err
		}
		if err := a.sendOutcomes(ctx, outcomes); err != nil {
			return err
		}
		after = outcomes[len(outcomes)-1].Name
	}
}

func (a *attempt) sendOutcomes(ctx context.Context, outcomes []command.StoredOutcome) error {
	for len(outcomes) > 0 {
		n := 0
		for size := 0; n < min(len(outcomes), command.MaxArrivingRecords) && size < batchBytes; n++ {
			size += len(outcomes[n].Name) + len(outcomes[n].Record)
		}
		if err := sendCommand(ctx, a, records, &command.AddArrivingRecords{Tenant: a.to.Tenant, Epoch: a.to.Epoch, Outcomes: outcomes[:n]}); err != nil {
			return err
		}
		outcomes = outcomes[n:]
	}
	return nil
}

// catchUp sends the writes since the copy until few are left.
func (a *attempt) catchUp(ctx context.Context) error {
	for range maxRounds {
		began := time.Now()
		if err := a.sendChanges(ctx); err != nil || time.Since(began) < caughtUp {
			return err
		}
	}
	return apierror.New(apierror.Overloaded, "The tenant writes faster than the target can follow")
}

// sendChanges sends what the tap has collected.
func (a *attempt) sendChanges(ctx context.Context) error {
	tapped, err := a.tap.Take()
	if err != nil {
		return err
	}
	if residence, _ := a.Machine.Registry().Residence(a.to.Tenant); residence.Move != a.to.Epoch || residence.Target == 0 {
		return tenancy.ErrStep
	}
	registry := a.Machine.Registry()
	ofRestore := func(s fsm.DatabaseSet) bool { return !s.Copy }
	if !slices.Equal(movingDatabases(registry, a.to.Tenant), a.databases) || slices.ContainsFunc(registry.DatabaseSets(a.to.Tenant), ofRestore) {
		return apierror.New(apierror.Conflict, "The tenant's databases were created, dropped or restored during the copy")
	}
	writes := map[tenancy.DatabaseID][]fsm.TappedWrite{}
	for _, w := range tapped.Writes {
		writes[w.Database] = append(writes[w.Database], w)
	}
	for i, d := range a.databases {
		if err := a.sendWrites(ctx, i, writes[d.Number]); err != nil {
			return err
		}
	}
	return a.sendOutcomes(ctx, tapped.Outcomes)
}

// sendWrites sends the writes to one database that its copy lacks. A change of the schema goes alone.
func (a *attempt) sendWrites(ctx context.Context, i int, writes []fsm.TappedWrite) error {
	copied := a.sent[i].Stamp
	writes = slices.DeleteFunc(writes, func(w fsm.TappedWrite) bool {
		return w.After.Stamp.Term < copied.Term || w.After.Stamp.Term == copied.Term && w.After.Stamp.Sequence <= copied.Sequence
	})
	for len(writes) > 0 {
		p := piece{Attempt: a.to, Database: i, Before: a.sent[i].Digest}
		after := a.sent[i]
		for operations, size, alone := 0, 0, false; len(writes) > 0 && !alone && operations < batchOperations && size < batchBytes; {
			alone = writes[0].After.SchemaVersion != after.SchemaVersion
			if alone && len(p.Changes) > 0 {
				break
			}
			for _, part := range writes[0].Parts {
				p.Changes = append(p.Changes, part)
				operations += part.Count
				size += len(part.Ops)
			}
			after, writes = writes[0].After, writes[1:]
		}
		p.After = after.Digest
		if after.Capture.End != a.sent[i].Capture.End {
			p.Stream = &after.Capture.End
		}
		if err := send(ctx, a, write, p); err != nil {
			return err
		}
		a.sent[i] = after
	}
	return nil
}
