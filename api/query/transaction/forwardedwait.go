package transaction

import (
	"sync/atomic"

	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/lock"
)

// WaiterOf returns the lock.Waiter of a single write. If another node has forwarded it at read committed, where waits have no bound,
// it is ended when that node falls silent: its client has long given up when the lock comes free.
func (c *Coordinator) WaiterOf(r *statement.Run) lock.Waiter {
	if r.Input.From == "" || !c.host.machine.Registry().ReadCommitted(r.Input.Principal.Tenant()) {
		return r.Running
	}
	return &forwardedWait{Waiter: r.Running, coordinator: c, from: r.Input.From}
}

// forwardedWait is a lock.Waiter whose waits are known to orphans.
type forwardedWait struct {
	lock.Waiter
	coordinator *Coordinator
	from        string
	over        *atomic.Bool // of the current wait
}

// Block implements lock.Waiter.
func (w *forwardedWait) Block(o *lock.Owner, bytes int64) error {
	if err := w.Waiter.Block(o, bytes); err != nil {
		return err
	}
	over := new(atomic.Bool)
	number := w.Number()
	queries := w.coordinator.running
	w.over = over
	w.coordinator.host.orphans.add(remoteWork{origin{node: w.from}, func() bool { return !over.Load() }, func(err error) {
		if !over.Load() {
			queries.Kill(number, err)
		}
	}})
	return nil
}

// Unblock implements lock.Waiter.
func (w *forwardedWait) Unblock() {
	w.over.Store(true)
	w.Waiter.Unblock()
}
