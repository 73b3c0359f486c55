package databases

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// A copy has no time limit. If the client's node hangs, a relay or the client gives up, finds the database unchanged, and writes to it.
// A later swap would erase that write. So the client's node keeps saying that it waits, and a copy ends for good once it has not.

// leaseTime is well below the ten seconds after which a relaying cell gives a node up.
const renewEvery, leaseTime = time.Second, 5 * time.Second

var errAbandoned = refusal.New(refusal.NotReady, "The node that took the request has not responded for a while, so the copy was cancelled and nothing was changed")

// lease says until when a copy's client is known to wait.
type lease struct {
	call fsm.RequestID

	mu      sync.Mutex
	renewed time.Time // guarded by mu
}

// check returns errAbandoned once the lease has run out. Otherwise it extends it, if asked to.
func (l *lease) check(renew bool) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.renewed) > leaseTime {
		return errAbandoned
	}
	if renew {
		l.renewed = time.Now()
	}
	return nil
}

// keepAwaited renews the lease of a copy, until stop is called.
func (a *Admin) keepAwaited(ctx context.Context, p tenancy.Principal, call fsm.RequestID) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(renewEvery):
				_, _ = a.awaited.Do(ctx, p, call) // the copy itself reports a lease that has run out
			}
		}
	})
	return func() {
		cancel()
		renewing.Wait()
	}
}

func (a *Admin) renewOnLeader(_ context.Context, p tenancy.Principal, call fsm.RequestID) (_ struct{}, index uint64, err error) {
	if l := a.running.leaseOf(p.Tenant()); l != nil && l.call == call {
		err = l.check(true)
	}
	return struct{}{}, 0, err
}
