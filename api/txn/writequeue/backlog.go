package writequeue

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// The leader executes the writes of a tenant's databases side by side, but a follower applies all commands one after another. If those
// writes are expensive, the follower falls further and further behind, and stops serving everybody. So the commands of one tenant are
// proposed no faster than a single processor can apply them.
//
// An example: three databases of one tenant finish a write at once, and each took 200 ms to apply. The first is proposed now, the second
// after 200 ms, and the third after 400 ms. A single database never waits, since its write has already taken as long on the leader.

const (
	// maxApplyTime is how long the operations of one command may take. Other tenants' commands wait for that long on a follower.
	maxApplyTime = 250 * time.Millisecond
	// smallApplyTime is the time below which a command is not worth counting.
	smallApplyTime = 2 * time.Millisecond
	// backlogTenants is the size from which the backlog drops the tenants that no longer wait.
	backlogTenants = 256
)

// backlog has, for each tenant with expensive commands, the time at which the last of them may be proposed.
type backlog struct {
	mu   sync.Mutex // guards last
	last map[tenancy.ID]time.Time
}

// add counts a command that has just taken some time to apply, and returns how long it must wait.
func (b *backlog) add(tenant tenancy.ID, applyTime time.Duration) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.last == nil {
		b.last = map[tenancy.ID]time.Time{}
	}
	now := time.Now()
	if len(b.last) >= backlogTenants {
		maps.DeleteFunc(b.last, func(_ tenancy.ID, last time.Time) bool { return now.Sub(last) > maxApplyTime })
	}
	wait := max(0, b.last[tenant].Add(applyTime).Sub(now))
	b.last[tenant] = now.Add(wait)
	return wait
}

// awaitFollowers waits until a job may propose a command that has taken some time to apply. The job must not hold a time slice.
func (q *writeQueue) awaitFollowers(t *ticket, applyTime time.Duration) error {
	if applyTime < smallApplyTime {
		return nil
	}
	if members := q.set.config.Node.Membership(); len(members.Voters())+len(members.Learners()) == 1 {
		return nil
	}
	t.work.rest()
	return t.sleep(q.set.backlog.add(q.place.Tenant, applyTime))
}

// sleep waits for some time, unless the job is cancelled.
func (t *ticket) sleep(d time.Duration) error {
	if d <= 0 {
		return nil
	}
	select {
	case <-time.After(d):
		return nil
	case <-t.ctx.Done():
		return context.Cause(t.ctx)
	}
}
