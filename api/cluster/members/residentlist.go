package members

import (
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// This file decides when the leader tells the other nodes again which tenants it has in memory (R22).

// fullListEvery is how often a full list of residents is renewed. With more tenants at work than it holds, the most recent
// ones change with every request, and any of these lists serves a new leader equally well.
const fullListEvery = 10 * time.Second

// ResidentList is the last list of tenants in memory that this leader has sent to the other nodes.
type ResidentList struct {
	mu     sync.Mutex
	last   []tenancy.ID // guarded by mu
	listed time.Time    // guarded by mu: when last was found to be current
}

// Changed returns what list returns if that differs from the last one, otherwise nil. A list is full with most tenants.
func (r *ResidentList) Changed(list func() []tenancy.ID, most int) []tenancy.ID {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.last) == most && time.Since(r.listed) < fullListEvery {
		return nil
	}
	now := list()
	r.listed = time.Now()
	if slices.Equal(r.last, now) {
		return nil
	}
	r.last = now
	return now
}
