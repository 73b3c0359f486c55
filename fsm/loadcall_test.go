package fsm

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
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
