package writequeue

import (
	"context"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/tenancy"
)

// A write may store element ids as text, so it must take effect under the form with which it has computed them. Every write passes a
// write queue, where that is checked, and the form changes only while no write that has passed the check is in flight.

// IDForms is a set of forms of element ids.
type IDForms uint8

// With returns the set with one more form.
func (s IDForms) With(form fn.IDForm) IDForms { return s | 1<<form }

var errIDForm error = &ConflictError{About: "the tenant's setting cypher"}

// checkIDForm returns an error unless the tenant keeps the form of element ids that a job has used.
func (q *writeQueue) checkIDForm(job *Job) error {
	if job.IDForms == 0 {
		return nil
	}
	if _, changing := q.set.changingIDForm.Load(q.place.Tenant); changing { // before the registry, which is new once this is over
		return errIDForm
	}
	account, ok := q.set.config.Machine.Registry().Account(q.place.Tenant)
	if ok && job.IDForms != IDForms(0).With(answer.IDForm(account.Cypher)) {
		return errIDForm
	}
	return nil
}

// ChangeIDForm waits for a tenant's writes in flight, and then calls change, which must not return before its command is applied.
// Meanwhile the tenant's statements that write fail with a conflict.
func (l *Set) ChangeIDForm(ctx context.Context, tenant tenancy.ID, change func() error) error {
	if _, changing := l.changingIDForm.LoadOrStore(tenant, nil); changing {
		return errIDForm
	}
	defer l.changingIDForm.Delete(tenant)
	for _, one := range l.writeQueuesOf(tenant) {
		select {
		case one.batching <- struct{}{}:
			<-one.batching
		case <-ctx.Done():
			return ErrExpired
		}
	}
	return change()
}

func (l *Set) writeQueuesOf(tenant tenancy.ID) (found []*writeQueue) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for place, one := range l.writeQueues {
		if place.Tenant == tenant {
			found = append(found, one)
		}
	}
	return found
}
