package databases

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// maxCopies is how many copies a leader fills at a time. Others wait, at most one for each tenant.
const maxCopies = 2

var (
	errBusy = refusal.New(refusal.Conflict, "Another copy of this tenant is in progress: send this one when that has ended")
	// A conflict would say that the request has no effect, and its first attempt may still have one.
	errStillRunning = refusal.New(refusal.UnknownOutcome, "An earlier request with this Idempotency-Key is still copying: send it again later")
)

// slot is the running copy of a tenant.
type slot struct {
	lease *lease
	key   *command.IdempotencyKey // may be nil
}

// refuse returns the error for another copy of the tenant.
func (s slot) refuse(key *command.IdempotencyKey) error {
	switch {
	case key == nil || s.key == nil || key.Key != s.key.Key:
		return errBusy
	case key.Hash != s.key.Hash:
		return fsm.ErrIdempotencyMismatch
	}
	return errStillRunning
}

// copySlots bounds the copies of a leader.
type copySlots struct {
	filling chan struct{}

	mu      sync.Mutex
	tenants map[tenancy.ID]slot // guarded by mu
}

func newCopySlots() *copySlots {
	return &copySlots{filling: make(chan struct{}, maxCopies), tenants: map[tenancy.ID]slot{}}
}

// take waits for a slot.
func (s *copySlots) take(ctx context.Context, tenant tenancy.ID, wanted slot) (release func(), err error) {
	s.mu.Lock()
	running, busy := s.tenants[tenant]
	if !busy {
		s.tenants[tenant] = wanted
	}
	s.mu.Unlock()
	if busy {
		return nil, running.refuse(wanted.key)
	}
	select {
	case s.filling <- struct{}{}:
		return func() {
			<-s.filling
			s.forget(tenant)
		}, nil
	case <-ctx.Done():
		s.forget(tenant)
		return nil, context.Cause(ctx)
	}
}

func (s *copySlots) forget(tenant tenancy.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.tenants, tenant)
}

// leaseOf returns the lease of a tenant's copy, or nil.
func (s *copySlots) leaseOf(tenant tenancy.ID) *lease {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tenants[tenant].lease
}
