package cells

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// fencedFor bounds how long a tenant stays fenced for the target's sake.
const fencedFor = 5 * time.Second

// cutOver holds the tenant's requests, fences it, completes the copy, and passes the tenant on.
func (a *attempt) cutOver(ctx context.Context) error {
	id := a.to.Tenant
	paused, err := a.hold(ctx)
	if err != nil {
		return err
	}
	index, err := a.step(ctx, id, tenancy.Step{Kind: tenancy.StepFence, Epoch: a.to.Epoch})
	if err != nil {
		return err
	}
	fenced := time.Now()
	a.logStep("fenced")
	finals, all := a.nodes.surrender(ctx, id, index)
	if !all {
		a.Logger.Warn("a node has not confirmed a fence: the move waits until it has stopped serving, and its units count as lost", "tenant", id)
		if !pause(ctx, a.cutOffWait()-time.Since(fenced), nil) {
			return ctx.Err()
		}
	}
	sealing, cancel := context.WithTimeout(ctx, fencedFor)
	defer cancel()
	if err := a.recordUsage(sealing, finals); err != nil {
		return err
	}
	if err := a.seal(sealing, finals); err != nil {
		return err
	}
	a.logStep("sealed")
	if _, err := a.step(ctx, id, tenancy.Step{Kind: tenancy.StepDepart, Epoch: a.to.Epoch}); err != nil {
		return err
	}
	a.moves.Add(1)
	a.logStep("departed")
	if _, err := activate.call(ctx, a.links, a.to.Cell, a.to); err == nil { // otherwise mover.settle repeats it
		a.logStep("activated", "pause_ms", time.Since(paused).Milliseconds())
	}
	return nil
}

// seal sends the rest of a fenced tenant, and has the target compare the digests.
func (a *attempt) seal(ctx context.Context, finals []ledger.Final) error {
	if err := a.sendChanges(ctx); err != nil {
		return err
	}
	id := a.to.Tenant
	registry := a.Machine.Registry()
	hub := a.Machine.Hub()
	h, err := a.movable(id)
	if err != nil {
		return err
	}
	c := &command.SealArrival{Epoch: a.to.Epoch, Account: h.Account, User: h.User, Usage: a.usage(&h.Account, finals)}
	if err := a.sendHistory(ctx, &h, c.Usage.Period); err != nil {
		return err
	}
	if _, _, err := a.links.sendRecords(ctx, a.to.Cell, []tenancy.ID{id}); err != nil {
		return err
	}
	var states []command.SealedState
	for i, d := range a.databases {
		meta, err := a.Machine.Meta(id, d.Number)
		if err != nil {
			return err
		} else if meta.Stamp != a.sent[i].Stamp {
			return apierror.New(apierror.Conflict, "A write to the database %s was not sent", d.Name)
		}
		c.Databases = append(c.Databases, command.SealedDatabase{Digest: meta.Digest, NextNode: meta.NextNode, NextRelationship: meta.NextRelationship})
		states = append(states, a.stateOf(registry, d.Number, meta.Expiry))
	}
	if figures, _ := hub.Figures(h.Account.UserID); h.User != nil && figures.Reported != (hivehub.Reported{}) {
		c.More = &command.SealExtension{Databases: states, Reported: &figures.Reported}
	} else if slices.ContainsFunc(states, func(s command.SealedState) bool { return s != command.SealedState{} }) {
		c.More = &command.SealExtension{Databases: states}
	}
	if err := a.sendKeys(ctx, changedKeys(a.sentKeys, registry.KeysOf(id), a.Node.NowMs())); err != nil {
		return err
	}
	if h.User != nil {
		for keys := range slices.Chunk(hub.KeysOfUser(h.Account.UserID), keysTogether) {
			if err := sendCommand(ctx, a, records, &command.AddArrivingRecords{Tenant: id, Epoch: a.to.Epoch, HubKeys: keys}); err != nil {
				return err
			}
		}
	}
	return sendCommand(ctx, a, seal, c)
}

// stateOf returns what a database has outside of its digest. The pause of this cluster goes along as one of the database.
func (a *attempt) stateOf(registry *fsm.Registry, number tenancy.DatabaseID, expiry graph.Expiry) command.SealedState {
	state := command.SealedState{Pause: expiry.Pause}
	if expiry.Rules > 0 && !state.Pause.Lasts() && a.Machine.Expiries().ClusterPause() != fsm.ClusterRuns {
		state.Pause = graph.PausedByMove
	} else if state.Pause == graph.PausedDuringImport { // the seal does not say by which
		state.Pause = graph.PausedByImport
	}
	for _, set := range registry.DatabaseSets(a.to.Tenant) {
		if set.Copy && set.Members[0].Number == number {
			state.ReplacedAtMs = set.AsOfMs
			state.ExpiresAtMs = set.ExpiresAtMs
		}
	}
	return state
}

// recordUsage puts into the ledger what the nodes have spent and not yet reported. The tenant takes that usage along, so a
// report that came after its return would count it twice. The units count as outstanding too, until the nodes' own reports.
func (a *attempt) recordUsage(ctx context.Context, finals []ledger.Final) error {
	id := a.to.Tenant
	view := a.Machine.Ledger()
	account, exists := view.Account(id)
	if !exists {
		return fsm.ErrTenantUnknown
	}
	tick := &ledger.Tick{}
	for _, f := range finals {
		node, known := view.Cluster().NodeByID(f.Node)
		if known && view.Book(id).LeaseOf(node.Number, f.Incarnation, f.Period).Spent != f.Spent {
			tick.Settles = append(tick.Settles, ledger.Settle{Tenant: id, Node: node.Number, Incarnation: f.Incarnation, Period: f.Period, Spent: f.Spent, Admission: account.Admission})
		}
	}
	if tick.Empty() {
		return nil
	}
	slices.SortFunc(tick.Settles, func(x, y ledger.Settle) int {
		return cmp.Or(cmp.Compare(x.Period, y.Period), cmp.Compare(x.Node, y.Node))
	})
	_, err := a.propose(ctx, &command.LedgerTick{Tick: tick})
	return err
}

// usage returns what the tenant has spent of its month, in this cell and in those before.
func (a *attempt) usage(account *tenancy.Account, finals []ledger.Final) ledger.Carry {
	view := a.Machine.Ledger()
	book := view.Book(account.ID)
	if book == nil {
		book = ledger.NewBook(account)
	}
	return book.Carry(view.Cluster(), book.CurrentPeriod(view.Cluster(), account), finals)
}
