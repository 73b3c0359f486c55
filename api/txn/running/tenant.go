package running

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// tenant is the table's entry for a tenant that has queries in progress, or had some recently.
type tenant struct {
	id tenancy.ID

	// These fields are guarded by Table.mu.
	running  int
	blocked  int   // queries that released their slots to wait for locks
	held     int64 // bytes charged to the tenant's queries and requests
	waiting  []*ticket
	position int // index in Table.eligible plus one; 0 if the tenant is not in that heap

	loads int // number of Loads that are using the scheduler

	share  share // guarded by scheduler.mu
	credit credit

	mu       sync.Mutex
	nextRead time.Time // earliest time for the next read of a large request body; guarded by mu
}

// throttle records bytes received in large request bodies, and returns how long to wait before reading more.
func (t *tenant) throttle(now time.Time, bytes int) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.nextRead.Before(now) {
		t.nextRead = now
	}
	t.nextRead = t.nextRead.Add(time.Duration(bytes) * time.Second / arrivalRate)
	return t.nextRead.Sub(now)
}
