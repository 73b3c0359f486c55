package databases

import (
	"sync"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

var (
	errBusy = apierror.New(apierror.Conflict, "Another copy of this tenant is in progress: send this one when that has ended")
	// A conflict would say that the request has no effect, and its first attempt may still have one.
	errStillRunning = apierror.New(apierror.UnknownOutcome, "An earlier request with this Idempotency-Key is still copying: send it again later")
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

// copySlots has the running copies of a leader, at most one for each tenant. They share the processors by time slices, and nothing else,
// so that a copy that waits delays no other tenant's.
type copySlots struct {
	mu      sync.Mutex
	tenants map[tenancy.ID]slot // guarded by mu
}

func newCopySlots() *copySlots {
	return &copySlots{tenants: map[tenancy.ID]slot{}}
}

// take gives a tenant's slot to a copy, unless another one has it.
func (s *copySlots) take(tenant tenancy.ID, wanted slot) (release func(), err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if running, busy := s.tenants[tenant]; busy {
		return nil, running.refuse(wanted.key)
	}
	s.tenants[tenant] = wanted
	return func() { s.forget(tenant) }, nil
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
