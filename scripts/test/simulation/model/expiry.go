package model

import (
	"fmt"
	"maps"
	"strings"
	"time"
)

// Expiry is what a database has for its one rule: relationships of a node Lobby with itself, which no limit of the model counts.
// Deletion takes its time, so the model knows only which of them must still be there, and Lines lacks them.
type Expiry struct {
	// Visits has the due time of each. It is nil without the rule.
	Visits map[int]time.Time
	// PausedSince is when expiry has run last, or zero if it may be running. ByHand says that the cluster's resumption leaves it paused.
	PausedSince time.Time
	ByHand      bool
}

// The statements of the rule, and the query for the keys of the visits.
const (
	TypeVisits  = "CREATE CONSTRAINT typed_until IF NOT EXISTS FOR ()-[r:VISIT]-() REQUIRE r.until IS :: ZONED DATETIME"
	ExpireRule  = "CREATE INDEX visits IF NOT EXISTS FOR ()-[r:VISIT]-() ON (r.until) OPTIONS {indexConfig: {`expiry.after`: duration('PT0S')}}"
	ListVisits  = "MATCH ()-[r:VISIT]->() RETURN r.k"
	lobbyPrefix = "lobby "
)

// Visit adds visits with consecutive keys. It renames the lobby, so that Lines tell it from earlier contents.
func Visit(first int, due []time.Time) Statement {
	name, times := fmt.Sprint(lobbyPrefix, first), make([]int64, len(due))
	for i, t := range due {
		times[i] = t.UnixMilli()
	}
	return Statement{
		"MERGE (n:Lobby) SET n.name = $name WITH n UNWIND range(0, size($times) - 1) AS i " +
			"CREATE (n)-[:VISIT {k: $first + i, until: datetime({epochMillis: $times[i]})}]->(n)",
		map[string]any{"name": name, "first": first, "times": times},
		func(d Database) {
			maps.DeleteFunc(d.Entities, func(entity, _ string) bool { return strings.HasPrefix(entity, lobbyPrefix) })
			d.Entities[name] = ""
			for i, ms := range times {
				d.Expiry.Visits[first+i] = time.UnixMilli(ms)
			}
		},
	}
}

func (e *Expiry) clone() *Expiry {
	if e == nil {
		return &Expiry{}
	}
	return &Expiry{maps.Clone(e.Visits), e.PausedSince, e.ByHand}
}

// HasRule reports whether the database has the rule.
func (d Database) HasRule() bool { return d.Expiry != nil && d.Expiry.Visits != nil }

// Pause returns the change that a restore or a copy makes: expiry and the role are paused.
func Pause(now time.Time) func(Database) {
	return func(d Database) {
		PauseExpiry(now)(d)
		PauseRole(d)
	}
}

// PauseExpiry returns the change after which nothing expires, if the database has the rule.
func PauseExpiry(now time.Time) func(Database) {
	return func(d Database) {
		if d.HasRule() && d.Expiry.PausedSince.IsZero() {
			d.Expiry.PausedSince = now
		}
	}
}

// WithEach returns the content after a change of every database.
func (c Content) WithEach(change func(Database)) Content {
	for name := range c {
		c = c.With(name, change)
	}
	return c
}

// MayBeGone reports whether a visit may have been deleted by now, if clocks were ahead by up to early.
func (e *Expiry) MayBeGone(key int, now time.Time, early time.Duration) bool {
	if !e.PausedSince.IsZero() {
		return !e.Visits[key].After(e.PausedSince.Add(early))
	}
	return !e.Visits[key].After(now.Add(early))
}
