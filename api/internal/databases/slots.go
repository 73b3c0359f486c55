package databases

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// maxCopies is how many copies a leader fills at a time. Others wait, at most one for each tenant.
const maxCopies = 2

var errBusy = refusal.New(refusal.Conflict, "Another copy of this tenant is in progress: send this one when that has ended")

// copySlots bounds the copies of a leader.
type copySlots struct {
	filling chan struct{}

	mu      sync.Mutex
	tenants map[tenancy.ID]*lease // guarded by mu
}

func newCopySlots() *copySlots {
	return &copySlots{filling: make(chan struct{}, maxCopies), tenants: map[tenancy.ID]*lease{}}
}

// take waits for a slot.
func (s *copySlots) take(ctx context.Context, tenant tenancy.ID, l *lease) (release func(), err error) {
	s.mu.Lock()
	busy := s.tenants[tenant] != nil
	if !busy {
		s.tenants[tenant] = l
	}
	s.mu.Unlock()
	if busy {
		return nil, errBusy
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
	return s.tenants[tenant]
}
