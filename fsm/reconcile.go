package fsm

import (
	"encoding/binary"
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// What a cell records when it differs from the directory: lost tenants and diverged copies (docs/specs/cells.md).

// The errors of Registry.CheckServed, besides ErrTenantMoving.
var (
	ErrTenantLost  = apierror.Sentinel(apierror.NotReady, "the tenant's data was lost with its cell; the service's operator can restore it from a backup")
	ErrCellRemoved = apierror.Sentinel(apierror.NotReady, "this cell was removed from its service, and serves no tenant")
)

// Removed reports whether the home has removed this cell.
func (c *Cells) Removed() bool {
	self, known := c.records.Get(c.Self)
	return known && self.State == tenancy.CellRemoved
}

// LostAt returns the epoch at which this cell owns a tenant whose data it lacks; 0 for any other tenant.
func (c *Cells) LostAt(id tenancy.ID) uint64 {
	epoch, _ := c.lost.Get(id.Number())
	return epoch
}

// Lost returns the first of the lost tenants, and the number of all.
func (c *Cells) Lost(limit int) ([]tenancy.ID, int) { return firstTenants(c.lost, limit) }

// Diverged is like Lost for the tenants of which the cell keeps a diverged copy.
func (c *Cells) Diverged(limit int) ([]tenancy.ID, int) { return firstTenants(c.diverged, limit) }

// Incomplete reports whether the cluster's copy of a tenant is from an import after its loss that has not ended. The copy has any
// part of the tenant's data and keys, so neither an export nor a backup can bring the tenant back. That still holds when the copy
// has diverged. A copy from before the loss has an older epoch.
func (r *Registry) Incomplete(id tenancy.ID) bool {
	t, known := r.tenants.Get(id.Number())
	return known && r.cells.incomplete(t)
}

func (c *Cells) incomplete(t *tenant) bool {
	lostAt := c.LostAt(t.account.ID)
	return lostAt != 0 && !t.dropped() && t.residenceOrZero().Epoch >= lostAt
}

func firstTenants[V any](m ordered.Map[uint64, V], limit int) (ids []tenancy.ID, all int) {
	m.Scan(func(number uint64, _ V) bool {
		ids = append(ids, tenancy.IDFromNumber(number))
		return len(ids) < limit
	})
	return ids, m.Len()
}

// markLost applies StepLose and StepFind, which need no record of the tenant.
func (b *cellBatch) markLost(id tenancy.ID, s tenancy.Step) Result {
	cells, sys := &b.state.cells, b.records.System()
	t, known := b.state.tenants.Get(id.Number())
	switch {
	case s.Epoch == 0:
		return Result{Err: tenancy.ErrStep}
	case s.Kind == tenancy.StepFind && s.Epoch == cells.LostAt(id):
		cells.lost.Delete(id.Number())
		sys.Delete(store.Cells, tenantKeyed(lostTenantPrefix, id))
		if b.atLevel(command.LevelLastingRevocations) {
			sys.Delete(store.Cells, tenantKeyed(copiedRecordPrefix, id))
		}
		b.markUnpublished(id)
	case s.Kind == tenancy.StepLose && (!known || t.phase().Left() && t.residence.Epoch < s.Epoch):
		cells.lost.Set(id.Number(), s.Epoch)
		sys.Set(store.Cells, tenantKeyed(lostTenantPrefix, id), binary.BigEndian.AppendUint64(nil, s.Epoch))
		(&directoryBatch{b.batchContext}).routeLost(id)
	default:
		return Result{Err: tenancy.ErrStep}
	}
	b.registryChanged = true
	return Result{}
}

// recreateLost creates a lost tenant under its id and user. It stays lost until its data is back.
func (b *cellBatch) recreateLost(account *tenancy.Account) Result {
	if t, known := b.state.tenants.Get(account.ID.Number()); known && t.phase() == tenancy.PhaseDiverged {
		return Result{Err: &command.InvalidError{Err: errors.New("the cell also keeps a diverged copy of the tenant: export and discard that first")}}
	} else if known && !t.dropped() {
		return Result{Value: t.account} // an import is resumed
	}
	account.Status = tenancy.StatusActive
	if err := b.moves.checkArrivingAccount(account); err != nil {
		return Result{Err: err}
	}
	epoch := b.state.cells.LostAt(account.ID)
	t, err := b.tenants.insert(account, &tenancy.Ownership{Epoch: epoch, Move: epoch})
	if err != nil {
		return Result{Err: err}
	}
	b.databases.addLive(t, tenancy.DefaultDatabase)
	return Result{Value: account}
}

// isolateDiverged takes the keys and the HiveHub user from a diverged copy, so that they lead to the tenant that is served.
func (b *moveBatch) isolateDiverged(t *tenant) *tenant {
	for _, d := range t.databases {
		b.parts.abort(d)
	}
	b.hub.forgetUser(t.account)
	b.state.unindexUser(t.account)
	b.keys.deleteAll(t.account.ID)
	if t.account.Status == tenancy.StatusDeleted && !t.dropped() { // a deleted user's data could not be exported
		account := *t.account
		account.Status = tenancy.StatusSuspended
		t = t.with(func(t *tenant) { t.account = &account })
		b.must(b.tenants.set(t))
	}
	return t
}
