package fsm

import (
	"cmp"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// history is what a tenant has brought from other cells besides its data. It is immutable, and stored as one record of kind
// store.Databases.
type history struct {
	// origins belong to the databases that arrived, whose numbers here count up from first.
	first   uint32
	origins []uint32
	cells   []tenancy.CellID
	// deletedMs is read only by the seal.
	deletedMs int64
}

// historySuffix follows the tenant's number. Its length tells the record from the others of its kind.
const historySuffix, historyFields = "hi", 4

func (h *history) fields(f *fields.Codec) {
	f.Uint32(&h.first)
	fields.List(f, &h.origins, command.MaxRestoreDatabases, (*fields.Codec).Uint32)
	fields.List(f, &h.cells, command.MaxFormerCells, func(f *fields.Codec, id *tenancy.CellID) { f.Uint32((*uint32)(id)) })
	f.Int(&h.deletedMs)
}

func (b *moveBatch) addArrivingHistory(c *command.AddArrivingHistory) Result {
	t, ok := b.arriving(c.Tenant, c.Epoch)
	if !ok {
		return Result{Err: tenancy.ErrStep}
	}
	if len(c.Origins) != len(t.databases) || len(c.Usage.Months) == 0 {
		return Result{Err: &command.InvalidError{Err: errors.New("a tenant's history needs an origin for each database, and a month")}}
	}
	h := &history{first: uint32(t.databases[0].Number), origins: c.Origins, cells: c.Cells, deletedMs: c.DeletedMs}
	t = t.with(func(t *tenant) { t.history, t.nextDatabase = h, max(t.nextDatabase, c.NextDatabase) })
	sys := b.records.System()
	sys.Set(store.Databases, append(tenantSuffix(c.Tenant), historySuffix...), encodeSystemRecord(historyFields, h.fields))
	sys.Set(store.Databases, tenantSuffix(c.Tenant), binary.BigEndian.AppendUint32(nil, t.nextDatabase))
	b.state.putTenant(t)
	b.registryChanged = true
	b.carryMonths(t.account, c.Usage.Months)
	return Result{}
}

// carryMonths makes a tenant's book show the months of its former cell, which reports them to HiveHub itself.
func (b *moveBatch) carryMonths(account *tenancy.Account, months []ledger.Month) {
	book := ledger.Book{Tenant: account.ID}
	past := months[:len(months)-1]
	if own, returns := b.state.ledger.books.Get(account.ID.Number()); returns {
		book = *own
	}
	book.Months = slices.DeleteFunc(slices.Clone(book.Months), func(m ledger.Month) bool {
		return m.Period < months[0].Period && b.mayForget(account, m, months[len(months)-1].Period)
	})
	for i, m := range months {
		at, found := slices.BinarySearchFunc(book.Months, m.Period, func(m ledger.Month, p ledger.Period) int { return cmp.Compare(m.Period, p) })
		if !found {
			book.Months = slices.Insert(book.Months, at, ledger.Month{Period: m.Period})
		}
		if own := &book.Months[at]; i < len(past) && own.Seq == 0 { // this cell has no report of that month
			own.Storage = m.Storage
		}
	}
	book.Months = book.Months[max(0, len(book.Months)-ledger.MaxMonths):]
	b.ledger.setBook(&book)
	for _, m := range past {
		b.billing.carryUsage(account, ledger.Carry{Period: m.Period, Totals: m.Totals, Lost: m.Lost})
	}
}

// mayForget reports whether to delete a month of an earlier stay that the tenant does not bring back. Its totals lack what was
// spent in other cells, so it stays only while HiveHub has yet to acknowledge it, or a node can still report it.
func (b *moveBatch) mayForget(account *tenancy.Account, m ledger.Month, current ledger.Period) bool {
	if !b.atLevel(command.LevelPartialMonths) {
		return m.Settled() && m.Acked == m.Seq
	}
	return (m.Settled() || m.Period.Next() < current) && (m.Acked == m.Seq || account.UserID == "")
}

// retain turns a sealed copy into the retained data of a deleted user, whose retention goes on from where it began.
func (b *moveBatch) retain(t *tenant) *tenant {
	account := *t.account
	account.Status = tenancy.StatusDeleted
	t = t.with(func(t *tenant) { t.account = &account })
	b.must(b.tenants.set(t))
	known, _ := b.state.hub.users.Get(account.UserID)
	user := *known
	user.deletedMs = max(1, min(t.history.deletedMs, b.clock.nowMs))
	b.hub.setUser(&user)
	return t
}

// Origin returns the number that a database had in the cell where it was created. No other database of its tenant has that origin.
func (r *Registry) Origin(p Place) uint32 {
	number := uint32(p.Database)
	if t, ok := r.tenants.Get(p.Tenant.Number()); ok && t.history != nil {
		if h := t.history; number >= h.first && int(number-h.first) < len(h.origins) {
			return h.origins[number-h.first]
		}
	}
	return number
}

// FormerCells returns the other cells of the service that have owned a tenant of this one. If the tenant has arrived without its
// history, it returns the first cells of the service.
func (r *Registry) FormerCells(id tenancy.ID) (former []tenancy.CellID) {
	t, ok := r.tenants.Get(id.Number())
	if !ok || !r.cells.Member() || t.residenceOrZero().ArrivedMs == 0 && t.history == nil {
		return nil
	}
	if t.history != nil {
		former = slices.Clone(t.history.cells)
	} else {
		former = r.cells.ids()
	}
	if i := slices.IndexFunc(former, func(id tenancy.CellID) bool {
		cell, known := r.cells.Cell(id)
		return known && cell.State == tenancy.CellRemoved
	}); i >= 0 && !slices.Contains(former, tenancy.HomeCell) { // the home has inherited its audit records
		former[i] = tenancy.HomeCell
	}
	former = slices.DeleteFunc(former, func(id tenancy.CellID) bool {
		cell, known := r.cells.Cell(id)
		return !known || id == r.cells.Self || cell.State == tenancy.CellRemoved
	})
	return former[:min(len(former), command.MaxFormerCells)]
}

func (c *Cells) ids() (ids []tenancy.CellID) {
	for _, cell := range c.All() {
		ids = append(ids, cell.ID)
	}
	return ids
}
