package meter

import (
	"errors"
	"os"
	"slices"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// findUnsettled collects the tenants for which earlier processes of this node have usage in their spending files or
// open quota leases. The caller holds mu.
func (m *Meter) findUnsettled(view View, node ledger.Node) {
	for _, p := range m.oldFiles {
		for id := range p.spent {
			m.unsettled[id] = struct{}{}
		}
	}
	view.Books(func(b *ledger.Book) bool {
		if len(ledger.UnsettledLeases(b, node.Number, m.header.incarnation)) > 0 {
			m.unsettled[b.Tenant] = struct{}{}
		}
		return true
	})
}

// unsettledEntries returns the report entries that settle a tenant's usage by earlier processes of this node: their
// open quota leases, with the counts from their spending files, and any other usage in those files.
func (m *Meter) unsettledEntries(id tenancy.ID, book *ledger.Book, node ledger.Node) (entries []ledger.Entry) {
	if m.settled {
		return nil
	}
	if book != nil {
		entries = ledger.UnsettledLeases(book, node.Number, m.header.incarnation)
	}
	for _, p := range m.oldFiles {
		for i := range entries {
			if e := &entries[i]; e.Incarnation == p.incarnation && p.trusted {
				counts := p.counts(id, e.Period)
				e.Unknown = false
				e.Drawn = counts.drawn
				e.Spent = counts.spent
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

// removeSettledFiles deletes the spending files of earlier processes once the state machine has recorded all their
// usage.
func (m *Meter) removeSettledFiles() {
	if m.settled || !m.global.opened || len(m.unsettled) > 0 {
		return
	}
	for _, p := range m.oldFiles {
		if err := m.config.Files.Remove(p.path); err != nil && !errors.Is(err, os.ErrNotExist) {
			m.config.Logger.Warn("removing a settled spending file failed", "file", p.path, "error", err)
		}
	}
	m.oldFiles = nil
	m.settled = true
	signal(m.local.wakeup)
}
