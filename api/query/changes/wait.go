package changes

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// Wait says how a request waits for something to answer with.
type Wait struct {
	For time.Duration
	// Begin is called once, before the request first waits. Its error ends the request.
	Begin func() error
}

// noteEvery is how often a waiting request says so to Config.Recent, which remembers it for at least 50 seconds.
const noteEvery = 30 * time.Second

// follow calls look with the registry of a strong read, and again after each change, until look is done or the wait is over. The wait
// also ends when the principal's tenant or this node is about to leave, and fails when load is stopped or evicted. load may be nil.
func (r *Reader) follow(ctx context.Context, p tenancy.Principal, permission tenancy.Permission, wait Wait, load *running.Load, look func(*fsm.Registry) (done bool, err error)) error {
	machine, gate := r.config.Machine, r.config.Gate
	next, stop := machine.Feed().Watch(p.Tenant())
	defer stop()
	changed := next()
	timer := time.NewTimer(wait.For)
	defer timer.Stop()
	catchingUp, cancel := context.WithTimeout(ctx, catchUpTimeout)
	registry, err := gate.Registry(catchingUp, p, permission)
	cancel()
	if err != nil {
		return err
	}
	if done, err := look(registry); done || err != nil || wait.For == 0 {
		return err
	}
	if err := wait.Begin(); err != nil {
		return err
	}
	ended := r.waiters.enter()
	defer r.waiters.leave()
	ctx, evict := context.WithCancel(ctx)
	defer evict()
	for stillWaiting := time.Tick(noteEvery); ; {
		r.config.Recent.Waiting(p.Tenant(), time.Now())
		load.Waits(evict)
		woken := false
		select {
		case <-stillWaiting:
			woken = true
		case <-changed:
			woken = true
		case <-timer.C:
		case <-ended:
		case <-ctx.Done():
		case <-load.Done():
		}
		if err := cmp.Or(load.Settle(), load.Stopped()); err != nil || !woken {
			return err
		}
		changed = next()
		registry = machine.Registry()
		if residence, _ := registry.Residence(p.Tenant()); !p.Tenant().IsZero() && residence.Phase != tenancy.PhaseGone && !residence.Phase.Serves() {
			return nil
		}
		if err := gate.Recheck(registry, p.KeyID(), p.AuthVersion(), permission); err != nil {
			return err
		}
		if done, err := look(registry); done || err != nil {
			return err
		}
	}
}

// checkEvery is how often a node with waiting requests looks whether they must end.
const checkEvery = 250 * time.Millisecond

// waiters ends all waiting requests of a node, with one timer that runs only while there are any.
type waiters struct {
	mustEnd func() bool

	mu    sync.Mutex // guards the next fields
	count int
	ended chan struct{}
	timer *time.Timer
}

// enter counts a request until leave, and returns a channel that is closed when it must end.
func (w *waiters) enter() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer == nil {
		w.timer = time.AfterFunc(checkEvery, w.check)
		w.ended = make(chan struct{})
	} else if w.count == 0 {
		w.timer.Reset(checkEvery)
	}
	w.count++
	return w.ended
}

func (w *waiters) leave() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.count--
	if w.count == 0 {
		w.timer.Stop()
	}
}

func (w *waiters) check() {
	must := w.mustEnd()
	w.mu.Lock()
	defer w.mu.Unlock()
	if must {
		close(w.ended)
		w.ended = make(chan struct{})
	}
	if w.count > 0 {
		w.timer.Reset(checkEvery)
	}
}
