package fsm

// Queries build column caches (graph/doc.go) while they read, so that memory is accounted when a reader
// releases its pin.

// countColumns updates the accounted memory of a pinned database's column caches. Caches never cause an eviction: they
// are dropped if they exceed the budget. If the apply lock is busy it does nothing, and the next reader or write does
// the update.
func (r *GraphCache) countColumns(d *database) {
	if d.published.Load().columnBytes() == d.columnBytes.Load() || !r.env.apply.TryLock() {
		return
	}
	defer r.env.apply.Unlock()
	if r.env.registry().find(d.place) != d { // the database was dropped, or the store was replaced
		return
	}
	r.recount(d)
	if !r.fits(0) {
		r.dropColumns(d)
	}
}

// dropTenantColumns frees the columns of a tenant's databases and reports whether there were any. The caller holds apply.
func (r *GraphCache) dropTenantColumns(number uint64) (dropped bool) {
	if t, ok := r.tenant(number); ok {
		for _, d := range t.databases {
			dropped = r.dropColumns(d) || dropped
		}
	}
	return dropped
}

func (r *GraphCache) dropColumns(d *database) bool {
	g := d.published.Load().graph
	if g == nil || d.columnBytes.Load() == 0 {
		return false
	}
	g.Columns().DropColumns()
	r.recount(d)
	return true
}

// recount updates a database's accounted memory after its column caches, and nothing else, have changed.
func (r *GraphCache) recount(d *database) { r.account(d, d.accounted-d.columnBytes.Load()) }

func (v *version) columnBytes() uint64 {
	if v.graph == nil {
		return 0
	}
	return v.graph.Columns().ColumnBytes()
}
