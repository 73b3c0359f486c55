package fsm

import (
	"errors"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant moves between two cells while it works. The cells have separate logs, and any message between them may be lost, late or
// repeated. Still, at no time may both accept the tenant's writes, and none that was acknowledged may be left behind. So the source's log
// alone decides, and the target only follows. docs/specs/cells.md lists the steps.
//
// Invariants:
//   - Every step names the epoch of its attempt, so a late or repeated message changes no other attempt.
//   - The source is fenced, and refuses every change of the tenant, before the target is sealed with equal digests.
//   - The source can roll back alone until its log says that the tenant has departed. After that entry, nobody can.
//   - The source keeps its copy until the target serves the tenant.
//
// An example: the source has fenced a tenant and the target is sealed, when the source's leader fails. Its successor finds no departure in
// the log, rolls back, and serves the tenant again. The target asks for the verdict, learns of the rollback, and deletes its copy.

// moveBatch applies the steps of a tenant's move between cells. The steps that carry data are in arrival.go.
type moveBatch struct {
	*batchContext
	tenants     *tenantBatch
	keys        *keyBatch
	databases   *databaseBatch
	parts       *partBatch
	idempotency *idempotencyBatch
	restores    *restoreBatch
	cells       *cellBatch
	ledger      *ledgerBatch
	hub         *hubBatch
	billing     *billingBatch
	clock       *clockBatch
}

// fenced reports whether a command would change a tenant that this cell does not serve. Writes are checked by databaseBatch.find.
func (b *moveBatch) fenced(c command.Command) bool {
	if !b.state.cells.Member() {
		return false
	}
	var id tenancy.ID
	switch c := c.(type) {
	case *command.UpdateTenant:
		id = c.Account.ID
	case *command.ChangeTenant:
		id = c.Tenant
	case *command.DeleteTenant:
		id = c.Tenant
	case *command.CreateKey:
		id = c.Record.Tenant
	case *command.RevokeKey:
		if key, ok := b.state.keys.Get(c.KeyID); ok {
			id = key.Tenant
		}
	case *command.CreateDatabase:
		id = c.Tenant
	case *command.DropDatabase:
		id = c.Tenant
	case *command.RecordRequest:
		id = c.Tenant
	case *command.ChangeDatabase:
		id = c.Tenant
	case *command.CreateWithWrite:
		id = c.Tenant
	case *command.PrepareCopy:
		id = c.Tenant
	case *command.SwapCopy:
		id = c.Tenant
	case *command.PrepareRestore:
		id = c.Tenant
	case *command.SwapRestore:
		id = c.Tenant
	case *command.DiscardRestore:
		id = c.Tenant
	}
	t, ok := b.state.tenants.Get(id.Number())
	return ok && !t.phase().Serves() && !t.importing()
}

func (b *moveBatch) step(c *command.MoveTenant) Result {
	t, ok := b.state.tenants.Get(c.Tenant.Number())
	kind := c.Step.Kind
	switch {
	case kind == tenancy.StepArrive, kind == tenancy.StepSeal, !b.state.cells.Member():
		return Result{Err: &command.InvalidError{Err: errors.New("this step of a move needs another command, or a cell")}}
	case kind >= tenancy.StepDiverge && !b.atLevel(command.LevelOneService):
		return Result{Err: tenancy.ErrStep}
	case kind == tenancy.StepLose, kind == tenancy.StepFind:
		return b.cells.markLost(c.Tenant, c.Step)
	case kind == tenancy.StepLeave && b.state.cells.LostAt(c.Tenant) != 0:
		return Result{Err: ErrTenantLost}
	case !ok, kind == tenancy.StepLeave && !b.mayLeave(t):
		return Result{Err: ErrTenantUnknown}
	}
	before := t.phase()
	next, err := t.residenceOrZero().After(c.Step)
	if err != nil {
		return Result{Err: err}
	}
	if before.Serves() && !next.Phase.Serves() {
		b.keepRecord(c.Tenant)
	}
	switch {
	case kind == tenancy.StepLeave:
		t = b.restores.cancelCopy(t)
	case next.Phase == tenancy.PhaseFenced:
		for _, d := range t.databases {
			b.parts.abort(d)
		}
	case next.Phase == tenancy.PhaseDiverged:
		t = b.isolateDiverged(t)
	case next.Phase == tenancy.PhaseDeparted:
		b.hub.forgetUser(t.account)
	case next.Phase == tenancy.PhaseGone && !t.dropped():
		// One of the home's first tenants has no residence yet, without which its next database number would not be stored.
		t = b.purge(t.with(func(t *tenant) { t.residence = &next }))
	case next.Phase.Owns() && !before.Owns():
		next.ArrivedMs = b.state.clock.elapsedMs()
	}
	t = b.setResidence(t, &next)
	if next.Phase.Owns() != before.Owns() {
		b.ledger.resample(t)
	}
	if next.Phase.Owns() && !before.Owns() && !b.state.cells.Unconfirmed { // supersedes what any cell has kept of an earlier stay
		b.cells.stampStatus(c.Tenant, b.cells.hubStatus(t.account))
		b.recordArrival(c.Tenant, next.Epoch)
	}
	if next.Phase.Owns() != before.Owns() || kind == tenancy.StepRelocate {
		b.cells.markUnpublished(c.Tenant)
	}
	return Result{}
}

// mayLeave reports whether a tenant has data that a move can take.
func (b *moveBatch) mayLeave(t *tenant) bool {
	return t.listed() || b.atLevel(command.LevelOneService) && t.phase().Owns() && !t.dropped()
}

// purge deletes the copy of a tenant that lives on in another cell. Its book stays: HiveHub's series of this cell is cumulative,
// and goes on if the tenant returns.
func (b *moveBatch) purge(t *tenant) *tenant {
	b.hub.forgetUser(t.account)
	b.state.unindexUser(t.account)
	return b.tenants.dropData(t)
}

// setResidence stores a tenant's residence, and returns the changed tenant.
func (b *moveBatch) setResidence(t *tenant, r *tenancy.Ownership) *tenant {
	t = t.with(func(t *tenant) { t.residence = r })
	if suffix := tenantKeyed(residencePrefix, t.account.ID); r == nil {
		b.records.System().Delete(store.Cells, suffix)
	} else {
		b.records.System().Set(store.Cells, suffix, encodeSystemRecord(residenceFields, residenceCodec(r)))
	}
	b.databases.streams.reveal(t)
	b.state.putTenant(t)
	b.registryChanged = true
	b.tenants.markChanged(t.account.ID)
	b.databases.streams.moved = append(b.databases.streams.moved, t.account.ID)
	return t
}
