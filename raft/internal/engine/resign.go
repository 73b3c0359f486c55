package engine

import "time"

// A leader whose disk stalls cannot transfer leadership or step down: both need the library's main loop, which waits for the
// disk, while other goroutines keep it in office with heartbeats. So it resigns outside the library. It sends no more appends,
// and the others elect a leader as after a crash. Once the write returns, the library finds its lease expired and steps down.

// Resign ends this node's leadership of a term. That is final, because write queues must not open twice in one term (R2). There must be
// other voters, or the lease would never expire.
func (e *Engine) Resign(term uint64) { e.resigned.Store(term) }

// Resigned reports whether this node must no longer act as the leader of a term.
func (e *Engine) Resigned(term uint64) bool { return term <= e.resigned.Load() }

// DiskStall returns how long a stalled call to the disk has taken so far, or 0.
func (e *Engine) DiskStall() time.Duration { return e.store.Stall() }
