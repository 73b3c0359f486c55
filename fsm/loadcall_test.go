package fsm

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// The caller that started a load can cancel like any other waiter, and the load continues for the rest.
func TestPin_EndsWithItsContextDuringALoad(t *testing.T) {
	r, ids, _ := filled(t, vfs.NewMem(), 1, 100)
	m, at := r.m, place{ids[0], 0}
	evictAll(m)
	m.apply.Lock() // no load can finish
	cause := errors.New("the time is over")
	for range 3 {
		ctx, cancel := context.WithCancelCause(t.Context())
		go cancel(cause)
		if _, err := m.Pin(ctx, at.tenant, at.database); err != cause {
			t.Errorf("got %v, want the context's cause", err)
		}
	}
	call := m.residency.joinLoad(at)
	if call.users != 2 {
		t.Errorf("the load has %d users, want its goroutine and this test", call.users)
	}
	m.residency.leaveLoad(call)
	m.apply.Unlock()
	<-call.done
	if pins := m.Registry().find(at).memory.pins.Load(); pins != 0 || !m.Residency().Resident(at.tenant, at.database) {
		t.Errorf("after the abandoned load: %d pins, resident = %v", pins, m.Residency().Resident(at.tenant, at.database))
	}
}

func TestPin_NeverStopsTheLogForALoadThatWritesOvertake(t *testing.T) {
	var watched atomic.Pointer[StateMachine]
	var at place
	r := newRigOn(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if m := watched.Load(); m != nil && op.Kind == errorfs.OpFileReadAt && m.apply.TryLock() {
			if l := m.Registry().find(at).loading; l != nil {
				l.overflow() // as a write in parts does
			}
			m.apply.Unlock()
		}
		return nil
	})))
	at = place{r.tenant("acme"), 0}
	for i := range 5 {
		r.must(r.write(at.tenant, 0, create(20_000, int64(i)))) // more than the store's cache
	}
	evictAll(r.m)
	watched.Store(r.m)
	if _, err := r.m.Graph(at.tenant, 0); !errors.Is(err, ErrLoadOvertaken) {
		t.Errorf("got %v, want ErrLoadOvertaken", err)
	}
	watched.Store(nil)
	if _, err := r.m.Graph(at.tenant, 0); err != nil {
		t.Errorf("after the writes: %v", err)
	}
}
