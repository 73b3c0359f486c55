package fsm

// Scans make columns of a database (docs/specs/columns.md) without a write, so their memory is counted when a reader is done.

// countColumns brings the memory of a pinned database's columns into the account. They never displace a tenant: without room
// they are dropped. A reader does not wait for apply; the next reader or write catches up.
func (m *Machine) countColumns(d *database) {
	if d.published.Load().columnBytes() == d.columnBytes.Load() || !m.apply.TryLock() {
		return
	}
	defer m.apply.Unlock()
	if m.Registry().find(d.place) != d { // it was dropped, or the store was replaced
		return
	}
	m.residency.recount(d)
	if !m.residency.fits(0) {
		m.residency.dropColumns(d)
	}
}

// dropColumns frees the columns of a tenant's databases and reports whether there were any. The caller holds apply.
func (m *Machine) dropColumns(number uint64) (dropped bool) {
	if t, ok := m.state.tenants.Get(number); ok {
		for _, d := range t.databases {
			dropped = m.residency.dropColumns(d) || dropped
		}
	}
	return dropped
}

func (r *residency) dropColumns(d *database) bool {
	g := d.published.Load().graph
	if g == nil || d.columnBytes.Load() == 0 {
		return false
	}
	g.DropColumns()
	r.recount(d)
	return true
}

// recount accounts for a database of which only the columns have changed.
func (r *residency) recount(d *database) { r.account(d, d.accounted-d.columnBytes.Load()) }

func (v *version) columnBytes() uint64 {
	if v.graph == nil {
		return 0
	}
	return v.graph.ColumnBytes()
}
