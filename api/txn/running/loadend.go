package running

import "time"

// A request may outlast many queries, or hold its body and parameters while one of them waits. So a kill or an eviction ends the request,
// whatever it is doing: its queries are cancelled, it can begin no further one, and its wait is ended.
//
// A request that has begun a query may have had its effect. It can then still use time slices, to tell its client so.

// Waits marks a wait outside of a query, for the client or for a token, until Settle or Release. If the request is ended meanwhile, the
// table calls wake, perhaps repeatedly. wake runs under the table's lock, so it must not block.
func (l *Load) Waits(wake func()) {
	if l == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.wake = &wake
	if l.ended != nil {
		wake()
	}
}

// Settle ends Waits. It returns the reason if the request was ended.
func (l *Load) Settle() error {
	if l == nil {
		return nil
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.wake = nil
	return l.ended
}

// Evict ends the request with ErrMemory, because other tenants need its memory. Any goroutine may call it.
func (l *Load) Evict() {
	t := l.table
	t.mu.Lock()
	if l.ended == nil {
		t.counts.overMemory.Add(1)
	}
	l.end(ErrMemory)
	if l.entry != nil && !l.queried {
		t.stopLoad(l.entry, l.ended)
	}
	t.mu.Unlock()
	for _, q := range t.all() {
		if q.spec.Load == l {
			q.evict()
		}
	}
}

// end keeps the first reason. The caller holds the table's lock.
func (l *Load) end(cause error) {
	if l.ended == nil {
		l.ended = cause
		l.endedAt = time.Now()
	}
	if l.wake != nil {
		(*l.wake)()
	}
}

// admitQuery returns the reason why the request may not begin a query, or nil. The caller holds the table's lock.
func (l *Load) admitQuery() error {
	if l == nil {
		return nil
	}
	l.queried = l.queried || l.ended == nil
	return l.ended
}
