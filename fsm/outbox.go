package fsm

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// The outbox lists the billing months whose usage HiveHub has not acknowledged yet, including those of dropped tenants.
// It is derived from the ledger's books and is never stored.

// outboxEntry identifies a tenant's billing month with usage that HiveHub has not acknowledged.
type outboxEntry struct {
	userID string
	period ledger.Period
	tenant uint64
}

func newOutbox() ordered.Set[outboxEntry] {
	return newIndex(func(a, b outboxEntry) int {
		return cmp.Or(cmp.Compare(a.userID, b.userID), cmp.Compare(a.period, b.period), cmp.Compare(a.tenant, b.tenant))
	})
}

// Outbox implements hivehub.Machine.
func (h Hub) Outbox(after hivehub.OutboxPlace, limit int) (list []hivehub.UsageReport) {
	now := h.now()
	now.hub.outbox.Ascend(outboxEntry{userID: after.UserID}, func(e outboxEntry) bool {
		if len(list) >= limit {
			return false
		}
		if e.userID == after.UserID && e.period.String() <= after.Period {
			return true
		}
		t, _ := now.registry.tenants.Get(e.tenant)
		book, _ := now.ledger.books.Get(e.tenant)
		at := slices.IndexFunc(book.Months, func(m ledger.Month) bool { return m.Period == e.period })
		list = append(list, now.reportOf(t, &book.Months[at]))
		return true
	})
	return list
}

// Waiting returns the number of months that the hub has not acknowledged yet.
func (h Hub) Waiting() (count int) { return h.now().hub.outbox.Len() }

// updateOutbox updates the outbox of usage reports for the ledger books that the batch has written or deleted.
func (b *billingBatch) updateOutbox() {
	for _, id := range b.tenants.changed {
		if b.state.indexBook(id.Number()) {
			b.changed = true
		}
	}
}

// loadOutbox builds the outbox of usage reports. The tenants and the ledger must already be loaded.
func (st *state) loadOutbox() {
	st.ledger.books.Scan(func(number uint64, _ *ledger.Book) bool {
		st.indexBook(number)
		return true
	})
}

// indexBook makes the outbox match a tenant's book, and reports whether that changed it.
func (st *state) indexBook(number uint64) bool {
	t, ok := st.tenants.Get(number)
	if !ok || t.account.UserID == "" {
		return false
	}
	userID := t.account.UserID
	var had, has []outboxEntry
	st.hub.outbox.Ascend(outboxEntry{userID: userID}, func(e outboxEntry) bool {
		if e.tenant == number {
			had = append(had, e)
		}
		return e.userID == userID
	})
	if book, ok := st.ledger.books.Get(number); ok {
		for i := range book.Months {
			if m := &book.Months[i]; m.Acked < m.Seq {
				has = append(has, outboxEntry{userID, m.Period, number})
			}
		}
	}
	if slices.Equal(had, has) {
		return false
	}
	for _, e := range had {
		st.hub.outbox.Delete(e)
	}
	for _, e := range has {
		st.hub.outbox.Set(e)
	}
	return true
}
