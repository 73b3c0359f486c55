package memory

import (
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// A fact can owe its end to a rival, and properties to its predecessor. It keeps those when that cause is erased, so they become a part of its
// statements. If the cause was stated under other names, it may have been another entity's: a separation then takes back what came from it.

// causes has the names under which such causes were stated, by the name of the property, or by causeOfEnd.
type causes map[string][2]string

const (
	causeOfEnd = ""
	// otherEnd stands for the name of an end that the cause does not share with the fact.
	otherEnd = "\x00"
)

// differ reports whether the names of a cause are not those of a statement.
func (s *statement) differ(cause [2]string) bool {
	return cause[0] != otherEnd && cause[0] != s.names[0] || cause[1] != otherEnd && cause[1] != s.names[1]
}

// causesOf returns the causes of a period that were stated under other names than one of its statements.
func causesOf(p *period) causes {
	found := causes{}
	for name := range p.inherited {
		found[name] = p.statedUnder[name]
	}
	if by := p.endedAt; by != nil {
		names, own := by.names, p.events[0].claim.like
		if by.claim.like.subject != own.subject {
			names[0] = otherEnd
		}
		if by.claim.like.object != own.object {
			names[1] = otherEnd
		}
		found[causeOfEnd] = names
	}
	maps.DeleteFunc(found, func(_ string, names [2]string) bool {
		return all(p.events, func(e *event) bool { return !e.differ(names) })
	})
	return found
}

// keep notes that a statement has taken over what its fact owed to a cause.
func (s *statement) keep(f *fact, what string) {
	if names, recorded := f.causes[what]; recorded && s.differ(names) {
		s.kept = maps.Collect(maps.All(s.kept))
		s.kept[what] = names
	}
}

// keepEdits writes into the statements of stored facts what they do not explain: times that Cypher or an earlier release has set,
// and ends and inherited properties whose cause was erased. It reports whether that has changed a time.
func (r *revision) keepEdits(periods map[*claim][]*period) (edited bool) {
	for _, c := range r.timeline.claims {
		if !r.step() {
			return false
		}
		derived := map[*statement]*period{}
		for _, p := range periods[c] {
			for _, e := range p.events {
				derived[e.statement] = p
			}
		}
		for _, f := range c.stored {
			said := f.statements()
			from := derived[said[0]].From
			to := derived[said[len(said)-1]].To
			if len(said) == 1 && said[0].foreign() && f.Span == (Span{}) && !to.IsZero() { // it was written after what would end it
				said[0].SaidAt = r.now.Add(-tick)
			}
			for i, s := range said {
				before := s.Span
				if f.listed != "" && !from.Equal(f.From) && (i == 0 || s.dated() && s.From.Before(f.From)) {
					s.From = f.From
					s.bounded = false
				}
				if f.listed != "" && !to.Equal(f.To) {
					if s.To.IsZero() {
						s.keep(f, causeOfEnd)
					}
					s.To = f.To
				}
				for _, name := range f.inherited {
					if v, has := f.properties[name]; has && !value.Equivalent(v, derived[said[0]].inherited[name]) {
						s.properties = s.properties.with(Properties{name: v})
						s.keep(f, name)
					}
				}
				edited = edited || s.Span != before
			}
		}
	}
	return edited
}

// reassignKept gives what a statement has kept the names that its causes have after a merge or separation, and drops it if those are another entity's.
func (r *revision) reassignKept(f *fact, s *statement) {
	for what, names := range s.kept {
		parted := false
		for i, end := range [2]*entity{f.subject, f.object} {
			if own, _ := r.owner(end, s.names[i]); names[i] != otherEnd {
				end, names[i] = r.owner(end, names[i])
				parted = parted || end != own
			}
		}
		s.kept[what] = names
		switch {
		case !parted:
			continue
		case what == causeOfEnd:
			s.To = time.Time{}
		default:
			s.properties = s.properties.with(nil)
			delete(s.properties, what)
		}
		delete(s.kept, what)
	}
}

// owesToOtherNames reports whether a separation may change a fact that it does not move.
func (f *fact) owesToOtherNames() bool {
	return slices.ContainsFunc(f.statements(), func(s *statement) bool { return len(s.kept) > 0 }) || len(f.causes) > 0
}
