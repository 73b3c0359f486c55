package migration

import (
	"cmp"
	"iter"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
)

// ErrOutdated means that a step was planned for another record than the database has.
var ErrOutdated = apierror.Sentinel(apierror.Conflict, "the record of migrations has changed meanwhile")

// Change sets a state record, or deletes it if Text is "".
type Change struct{ Name, Text string }

// Step is the change of a record that is written together with a statement. Nodes send it to each other.
type Step struct {
	Expected Version
	Changes  []Change
}

// Check returns ErrOutdated unless the step was planned for a version's record.
func (s *Step) Check(g *graph.Graph) error {
	r := &Record{state: ownState(graph.StateOf(g))}
	if !r.Exists() {
		r, _ = RecordOf(g) // only entries can be unreadable
	}
	if r.Version() != s.Expected {
		return ErrOutdated
	}
	return nil
}

// Write changes the record in a draft of base, on which the statement has run.
func (s *Step) Write(base *graph.Graph, d *graph.Draft) error {
	if ownState(graph.StateOf(d.Peek())).Digest() != ownState(graph.StateOf(base)).Digest() {
		return &Error{Message: "a migration cannot change the record of migrations", Hint: "export its data with --only schema,nodes,relationships"}
	}
	return write(s.Changes, func(name, text string) error { return graph.SetState(d, name, text) })
}

func write(changes []Change, set func(name, text string) error) error {
	for _, c := range changes {
		if err := set(c.Name, c.Text); err != nil {
			return err
		}
	}
	return nil
}

// replacing returns the changes after which a database has no other entries, and no import.
func (r *Record) replacing(entries []Entry, keepCursor bool) []Change {
	changes := []Change{{Name: importRecord}}
	if r.Cursor != nil && !keepCursor {
		changes = append(changes, endOfCursor...)
	}
	for _, e := range r.Entries {
		changes = append(changes, Change{Name: entryPrefix + e.Name})
	}
	for _, e := range entries {
		changes = append(changes, e.change())
	}
	return changes
}

// Work is one write of a plan.
type Work struct {
	Step
	// Script is nil for a rewrite of the record. Statement is nil if the step only changes the record, and runs with DeleteMarkers.
	Script    *Script
	Statement *Statement
	// Cursor is nil unless the statement had committed batches when the plan was made.
	Cursor *Cursor

	state graph.State // before the work
}

// Writes returns the writes of the plan, each for the record that the one before it leaves. It may be called once, and must not
// go on after a write that has failed. With a baseline, all but the first must be left out.
func (p *Plan) Writes(nowMs func() int64) iter.Seq[*Work] {
	return func(yield func(*Work) bool) {
		r := p.record
		next := func(w Work, changes ...Change) bool {
			w.Step, w.state = Step{r.Version(), changes}, r.state
			for _, c := range changes {
				r.state = r.state.With(c.Name, c.Text)
			}
			r.markers = nil
			return yield(&w)
		}
		for i := range p.rewrite {
			p.rewrite[i].TimeMs = cmp.Or(p.rewrite[i].TimeMs, nowMs())
		}
		if p.Rewrites() && !next(Work{}, r.replacing(p.rewrite, p.cursor != nil)...) {
			return
		}
		for _, m := range p.Missing {
			if m.position == 0 {
				p.positions++
				m.position = p.positions
			}
			after := func(applied int) Change {
				e := m.entry(m.position, applied)
				e.TimeMs = nowMs()
				e.Unordered = m.unordered
				return e.change()
			}
			if m.Applied == len(m.Statements) && !next(Work{Script: m.Script}, after(m.Applied)) {
				return
			}
			for i := m.Applied; i < len(m.Statements); i++ {
				if !next(Work{Script: m.Script, Statement: &m.Statements[i], Cursor: p.cursor}, append(slices.Clone(endOfCursor), after(i+1))...) {
					return
				}
				p.cursor = nil
			}
		}
	}
}
