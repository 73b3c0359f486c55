package running

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// tenant is what a node knows of a tenant that has queries in progress, or had some recently.
type tenant struct {
	id tenancy.ID

	// Guarded by the table:
	running  int
	blocked  int   // queries that wait for locks without a place
	held     int64 // bytes held by its queries
	waiting  []*ticket
	position int // in the table's eligible, counted from 1; 0 if it is not in it

	loads int // that take turns

	share  share // guarded by the scheduler
	credit credit

	mu      sync.Mutex
	arrives time.Time // guarded by mu: when the next bytes of its large bodies may arrive
}

// arrived counts received bytes of large bodies, and returns how long to wait for the next ones.
func (t *tenant) arrived(now time.Time, bytes int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.arrives.Before(now) {
		t.arrives = now
	}
	t.arrives = t.arrives.Add(time.Duration(bytes) * time.Second / arrivalRate)
	return t.arrives.Sub(now)
}
