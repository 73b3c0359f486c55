package databases

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A copy has no time limit. If a node hangs, a relay or the client gives up, finds the database unchanged, and writes to it. A later
// swap would erase that write. So a copy must be followed without a gap:
//
//   - The client's node and the leader confirm to each other that it runs. Each gives it up for good after leaseTime without that.
//   - A node that has just hung begins no replacement: the request may have waited in its socket meanwhile.
//   - A replacement waits closeTime before it begins.
//   - A replacement that has begun is not begun again under another leader.
//
// An example: a client asks a follower to replace the database shop, and the follower is frozen. After five seconds without its
// confirmation, the leader discards the hidden copy. After ten, the relaying cell reports a failure, and the client writes to shop.
// When the follower wakes up, its own lease has ended too, so nothing replaces that write.

const (
	// leaseTime is well below the ten seconds after which a relaying cell gives a node up.
	renewEvery, leaseTime = time.Second, 5 * time.Second
	// A gap of hangTime between two ticks is a hang, and replacements are refused for as long afterwards.
	hangTime = 3 * time.Second
	// closeTime lets a node notice that a client has closed its connection, if the request and the close arrive together.
	closeTime = 200 * time.Millisecond
)

// Clients repeat none of these by themselves.
var (
	errAbandoned = apierror.New(apierror.QueryKilled, "The copy was cancelled, because a node did not respond or the leader has changed. Nothing was changed")
	errHung      = apierror.New(apierror.QueryKilled, "A node has just been unresponsive, so this replacement may be stale. Nothing was changed")
	errLost      = apierror.New(apierror.UnknownOutcome, "The leader has stopped responding during the copy")
)

// lease says until when the other side is known to follow a copy.
type lease struct {
	call command.RequestID

	mu      sync.Mutex
	renewed time.Time // guarded by mu
}

func newLease(call command.RequestID) *lease { return &lease{call: call, renewed: time.Now()} }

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

// await has the leader run a copy, and renews its lease meanwhile.
func (a *Admin) await(ctx context.Context, p tenancy.Principal, order copyOrder) (Outcome, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for own := newLease(order.Call); leader.Sleep(ctx, renewEvery); {
			asking, done := context.WithTimeout(ctx, leaseTime/2)
			runs, _ := a.awaited.Do(asking, p, order.Call) // a failure renews nothing
			done()
			if own.check(runs) != nil {
				cancel(errLost)
			}
		}
	})
	defer renewing.Wait()
	defer cancel(nil)
	outcome, err := a.copy.Do(ctx, p, order)
	if err != nil && context.Cause(ctx) == errLost {
		err = errLost
	}
	return outcome, err
}

func (a *Admin) renewOnLeader(_ context.Context, p tenancy.Principal, call command.RequestID) (runs bool, index uint64, err error) {
	l := a.running.leaseOf(p.Tenant())
	return l != nil && l.call == call && l.check(true) == nil, 0, nil
}

// pulse tells whether this process has just hung.
type pulse struct {
	mu            sync.Mutex
	last, resumed time.Time // guarded by mu; the last tick, and the last one after a hang
}

// Watch notices when this node hangs, until ctx ends.
func (a *Admin) Watch(ctx context.Context) {
	for a.pulse.tick(); leader.Sleep(ctx, renewEvery); {
		a.pulse.tick()
	}
}

// tick reports whether a hang has ended within hangTime.
func (p *pulse) tick() (hung bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	if !p.last.IsZero() && now.Sub(p.last) > hangTime {
		p.resumed = now
	}
	p.last = now
	return now.Sub(p.resumed) < hangTime
}
