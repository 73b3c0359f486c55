package meter

import (
	"errors"
	"os"
	"slices"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// findPasts notes the tenants about which earlier processes have left something to settle: in their files, or as open leases.
// The caller holds mu.
func (m *Meter) findPasts(view View, node ledger.Node) {
	for _, p := range m.pasts {
		for id := range p.spent {
			m.unsettled[id] = struct{}{}
		}
	}
	view.Books(func(b *ledger.Book) bool {
		if len(ledger.Past(b, node.Number, m.header.incarnation)) > 0 {
			m.unsettled[b.Tenant] = struct{}{}
		}
		return true
	})
}

// pastEntries returns the entries about earlier processes that are still to be reported for a tenant: leases that the machine
// shows as open, with the counts of their files, and everything else in the files.
func (m *Meter) pastEntries(id tenancy.ID, book *ledger.Book, node ledger.Node) (entries []ledger.Entry) {
	if m.settled {
		return nil
	}
	if book != nil {
		entries = ledger.Past(book, node.Number, m.header.incarnation)
	}
	for _, p := range m.pasts {
		for i := range entries {
			if e := &entries[i]; e.Incarnation == p.incarnation && p.trusted {
				counts := p.counts(id, e.Period)
				e.Unknown, e.Drawn, e.Spent = false, counts.drawn, counts.spent
			}
		}
		for _, counts := range p.spent[id] {
			listed := func(e ledger.Entry) bool { return e.Incarnation == p.incarnation && e.Period == counts.period }
			if counts.spent != (ledger.Totals{}) && !book.Closed(node.Number, p.incarnation, counts.period) && !slices.ContainsFunc(entries, listed) {
				entries = append(entries, ledger.Entry{
					Tenant: id, Period: counts.period, Incarnation: p.incarnation, Drawn: counts.drawn, Spent: counts.spent, Closed: true,
				})
			}
		}
	}
	return entries
}

// removeSettledPasts removes the files of earlier processes once the machine shows that all of them are settled.
func (m *Meter) removeSettledPasts() {
	if m.settled || !m.shape.opened || len(m.unsettled) > 0 {
		return
	}
	for _, p := range m.pasts {
		if err := os.Remove(p.path); err != nil && !errors.Is(err, os.ErrNotExist) {
			m.config.Logger.Warn("removing a settled spending file failed", "file", p.path, "error", err)
		}
	}
	m.pasts, m.settled = nil, true
	signal(m.local.woken)
}
