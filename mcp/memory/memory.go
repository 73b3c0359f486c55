package memory

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Database is where a memory is kept.
type Database interface {
	// View shows the newest version.
	View(query.Viewer) error
	// Run runs a statement that returns no rows. It charges the parameters, which outlive the view that has built them.
	Run(statement string, parameters *value.Map) error
}

// Memory is the memory in a database, for one call. Errors of its methods are *apierror.Error.
type Memory struct {
	Database Database
	// Scope names one of the database's separate memories; "" for the default one.
	Scope string
	// Unmarked is the caller's word on what has no mark.
	Unmarked Writer
	// Marks says that every node which can write marks its entities and relations.
	Marks bool
	// Offset is how many lines each list of a report skips.
	Offset int
	// Preview makes a call plan its changes and report them, but write nothing.
	Preview bool
	// Size returns the length of an answer, or of a part of one, as the caller will get it.
	Size func(any) int
}

// read calls f with the newest version.
func (m Memory) read(f func(*view) error) error {
	return m.Database.View(func(g *graph.Graph, pace func(int64) error) error {
		v := newView(g, m.Scope, pace)
		v.writer = m.Unmarked
		v.marks = m.Marks
		err := f(v)
		if err == nil {
			v.checkpoint() // for what it has charged last
		}
		if v.err != nil {
			return v.err
		}
		return err
	})
}

// A write that met another one is planned again, after a random pause that grows.
const (
	maxAttempts = 200
	maxPause    = 50 * time.Millisecond
)

// write plans changes on the newest version and applies them. f may be called several times.
func (m Memory) write(ctx context.Context, f func(*plan) error) error {
	for attempt := 1; attempt <= maxAttempts && ctx.Err() == nil; attempt++ {
		var s update
		var plannedAt time.Time
		err := m.read(func(v *view) error {
			plannedAt = v.now
			p := newPlan(v)
			if err := f(p); err != nil || v.err != nil {
				return err
			}
			if err := p.checkAdditions(); err != nil || m.Preview {
				return err
			}
			s = p.update()
			return p.enforceLimits(s)
		})
		if err != nil || len(s.steps) == 0 {
			return err
		}
		if err := m.Database.Run(s.query(m.Scope != "")); !worthRepeating(err) {
			awaitTickAfter(plannedAt)
			return err
		}
		time.Sleep(rand.N(min(time.Duration(attempt)*time.Millisecond, maxPause)))
	}
	return apierror.New(apierror.Conflict, "Others kept changing the same facts, and nothing was changed: call again")
}

// awaitTickAfter waits until a view has a later time than the given one, unless the clock was set back. A write can take less
// than a tick, and what the caller says next must count as said later: "lives in Graz since 2021" ends "lives in Rome" only then.
func awaitTickAfter(now time.Time) {
	time.Sleep(min(time.Until(now.Add(tick)), tick))
}

// worthRepeating reports whether a statement failed only because of the moment at which it ran.
func worthRepeating(err error) bool {
	var e *apierror.Error
	return errors.As(err, &e) && (strings.Contains(e.Detail, outdated) || strings.Contains(e.Detail, graph.ErrBuilding.Error()))
}
