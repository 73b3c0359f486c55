package attribution

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/api/audit"
)

// maxCollected bounds the changes that wait for a request's record. Further ones get records of their own.
const maxCollected = 4096

// Change is a changed field, with what decides its record.
type Change struct {
	Field audit.Change
	// TenantID is the tenant that it concerns, or "".
	TenantID string
	// ID is that of the changed object, and Action names what happened to it, for a record that no route names.
	ID, Action string
}

// Origin describes a request in the records of its changes. Any field may be empty.
type Origin struct {
	Function, Action, KeyID, RequestID string
}

// Cause is a request for which commands are proposed. It is safe for concurrent use. A nil Cause collects nothing.
type Cause struct {
	Origin

	mu         sync.Mutex // guards the fields below
	collecting bool
	changes    []Change
}

type causeKey struct{}

// With returns a context whose commands are attributed to a request. If collect is set, their changes wait for Take.
func With(ctx context.Context, origin Origin, collect bool) (context.Context, *Cause) {
	cause := &Cause{Origin: origin, collecting: collect}
	return context.WithValue(ctx, causeKey{}, cause), cause
}

// Of returns the cause in a context, or nil.
func Of(ctx context.Context) *Cause {
	cause, _ := ctx.Value(causeKey{}).(*Cause)
	return cause
}

// collect reports whether the changes will be in the request's record.
func (c *Cause) collect(changes []Change) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.collecting || len(c.changes)+len(changes) > maxCollected {
		return false
	}
	c.changes = append(c.changes, changes...)
	return true
}

// Take returns the collected changes, and ends collecting.
func (c *Cause) Take() []Change {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	changes := c.changes
	c.collecting = false
	c.changes = nil
	return changes
}

// Records returns a request's record with its changes, followed by a copy for each further tenant that they concern. It ends
// collecting.
func (c *Cause) Records(request audit.Record) []audit.Record {
	groups := groupBy(c.Take(), func(c Change) string { return c.TenantID })
	if len(groups) == 1 && request.TenantID == "" {
		request.TenantID = groups[0][0].TenantID
	}
	records := []audit.Record{request}
	for _, group := range groups {
		if group[0].TenantID == request.TenantID {
			records[0].Changes = fieldsIn(group)
			continue
		}
		further := request
		further.TenantID, further.Changes = group[0].TenantID, fieldsIn(group)
		records = append(records, further)
	}
	return records
}

// groupBy returns the changes of each key, in the order in which the keys first appear.
func groupBy[K comparable](changes []Change, key func(Change) K) (groups [][]Change) {
	places := map[K]int{}
	for _, change := range changes {
		at, known := places[key(change)]
		if !known {
			at = len(groups)
			places[key(change)] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], change)
	}
	return groups
}

func fieldsIn(changes []Change) []audit.Change {
	fields := make([]audit.Change, len(changes))
	for i, change := range changes {
		fields[i] = change.Field
	}
	return fields
}
