package model

import (
	"slices"
	"time"
)

// The states of an account.
const Active, Suspended, Deleted = "active", "suspended", "deleted"

// Plan has the limits of docs/PLANS.md that a run can reach.
type Plan struct {
	Name                          string
	Nodes, Databases, Rate, Burst int
}

func (p Plan) String() string { return p.Name }

// The plans.
var Free, Pro = Plan{"free", 10_000, 1, 10, 20}, Plan{"pro", 100_000, 5, 100, 200}

// Account is what a backup holds of a tenant.
type Account struct {
	ID, Status string
	Plan       Plan
	// Keys begins with one that has all permissions and never ends.
	Keys    Keys
	Content Content
	// Possible is what the tenant may hold instead of Content, after a write with an unknown outcome.
	Possible []Content
}

// Exceeds reports whether a write that leads to next must be refused for the limits.
func (a *Account) Exceeds(next Content) bool {
	return next.Nodes() > max(a.Plan.Nodes, a.Content.Nodes()) || len(next) > max(a.Plan.Databases, len(a.Content))
}

// Match returns the possible content that has these lines.
func (a *Account) Match(lines []string) (Content, bool) {
	for _, c := range append([]Content{a.Content}, a.Possible...) {
		if slices.Equal(c.Lines(), lines) {
			return c, true
		}
	}
	return nil, false
}

// Key is a credential.
type Key struct {
	Name, ID, Text string
	// Parent is the name of the key from which it is derived.
	Parent string
	// FromHub marks a key of the extended contract's feed.
	ReadOnly, FromHub bool
	// HubID is set if the hub of the published contract generated the key. EndedAtHub says that it was revoked there.
	HubID      string
	EndedAtHub bool
	// Temporary marks a key of "nexus tenant each", which is deleted when it is revoked.
	Temporary bool
	// It stops working between these times, which are zero for never.
	Earliest, Latest time.Time
}

func (k Key) String() string { return k.Name }

// Works reports whether the key must still work at a time, and Ended whether it must not.
func (k Key) Works(at time.Time) bool { return k.Earliest.IsZero() || at.Before(k.Earliest) }
func (k Key) Ended(at time.Time) bool { return !k.Latest.IsZero() && !at.Before(k.Latest) }

// Keys is a list that is never changed: its methods return another.
type Keys []Key

// With adds a key.
func (keys Keys) With(k Key) Keys { return append(slices.Clip(keys), k) }

// Ending lets a key and those derived from it end between two times, unless they end before.
func (keys Keys) Ending(name string, earliest, latest time.Time) Keys {
	next := slices.Clone(keys)
	for i, k := range next {
		if k.Name != name && k.Parent != name {
			continue
		}
		if k.Works(earliest) {
			next[i].Earliest = earliest
		}
		if !k.Ended(latest) {
			next[i].Latest = latest
		}
	}
	return next
}

// EndingFrom lets the keys that have an end stop working at any time from one on.
func (keys Keys) EndingFrom(earliest time.Time) Keys {
	next := slices.Clone(keys)
	for i, k := range next {
		if k.Earliest.After(earliest) {
			next[i].Earliest = earliest
		}
	}
	return next
}

// Usage is a number of units.
type Usage struct{ Requests, Writes int }

// Plus returns the sum.
func (u Usage) Plus(v Usage) Usage { return Usage{u.Requests + v.Requests, u.Writes + v.Writes} }

// Covers reports whether it has at least the other's units of both kinds.
func (u Usage) Covers(v Usage) bool { return u.Requests >= v.Requests && u.Writes >= v.Writes }

// Meter bounds the units that a tenant has been admitted.
type Meter struct{ Least, Most Usage }

// Count adds a request. One that has failed may have been admitted or not.
func (m *Meter) Count(cost Usage, succeeded bool) {
	if m.Most = m.Most.Plus(cost); succeeded {
		m.Least = m.Least.Plus(cost)
	}
}

// Allows reports whether a total is within the bounds.
func (m Meter) Allows(total Usage) bool { return total.Covers(m.Least) && m.Most.Covers(total) }
