package memory

import (
	"cmp"
	"context"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// plainWriter writes facts for the tools of the public memory server. A fact that only they know, under the same names, needs no time.
// Any other write is a statement like one of remember, made now and without a source, so that it outlives a forgotten episode, stays with
// its names in a separation, and is not taken for older than what has ended.
type plainWriter struct {
	*revision
	// pending has those statements, and latest what each claim says after them.
	pending   []*fact
	latest    map[place]*fact
	contested map[place]bool // the results of isDeclared
}

func (m Memory) writePlain(ctx context.Context, fill func(*plainWriter) error) error {
	return m.write(ctx, func(p *plan) error {
		w := &plainWriter{revision: newRevision(p), latest: map[place]*fact{}, contested: map[place]bool{}}
		if err := fill(w); err != nil {
			return err
		}
		for _, f := range w.pending {
			if w.step() {
				w.say(f, f.said[0], value.Null)
			}
		}
		w.apply()
		return nil
	})
}

// current returns the facts that hold now and are written exactly like one.
func (p *plan) current(like *fact) (found []*fact) {
	at := like.identity()
	if like.object == nil {
		at = wording(like.text)
	}
	for _, f := range p.peek(like.subject, at) {
		if f.isSpelled(like.text) && !f.endedBy(p.now) {
			found = append(found, f)
		}
	}
	return found
}

func (f *fact) isSpelled(text string) bool {
	return f.text == text || slices.ContainsFunc(f.statements(), func(s *statement) bool { return s.text == text })
}

func (f *fact) isPlain() bool { return all(f.statements(), (*statement).foreign) }

// write states a fact under the names that the caller has used for its ends. It returns the fact as it held before, or nil.
func (w *plainWriter) write(f *fact, names [2]string) (before *fact) {
	at, current := place{f.subject, f.identity()}, slices.DeleteFunc(w.current(f), func(o *fact) bool { return o.turn != "" })
	if last := w.latest[at]; last != nil && last.text == f.text {
		return w.state(f, names, last)
	}
	under := func(s *statement) bool { return s.names == names }
	known := cmp.Or(current...)
	if i := slices.IndexFunc(current, func(o *fact) bool { return slices.ContainsFunc(o.statements(), under) }); i >= 0 {
		known = current[i]
	}
	if known == nil && w.isFree(f) {
		f.statements()[0].names = names
		if names != [2]string{} && f.form == asItem { // which has no room for a name
			f.form = asNode
		}
		w.add(f)
		return nil
	}
	if known == nil {
		return w.state(f, names, nil)
	}
	before = new(*known)
	// A value is overwritten only if no source and no other name has stated it, and no period depends on it.
	if adds, contradicts := known.properties.compare(f.properties); (adds || contradicts) && all(known.statements(), under) && all(w.peek(at.entity, at.slot), (*fact).isPlain) {
		w.change(known)
		known.setProperties(f.properties)
	}
	isStated := slices.ContainsFunc(known.statements(), func(s *statement) bool {
		adds, contradicts := s.properties.compare(f.properties)
		return under(s) && (s.Episode == "" || s.foreign()) && !adds && !contradicts
	})
	if !isStated {
		w.state(f, names, known)
	}
	return before
}

// isFree reports whether a new fact needs no time, because it would be stored apart from all others, and none of them could end it.
func (w *plainWriter) isFree(f *fact) bool {
	isApart := func(o *fact) bool { return o.isPlain() && !o.isSpelled(f.text) }
	return all(w.peek(f.subject, f.identity()), isApart) && all(exposedIn(f), func(at place) bool {
		if _, examined := w.contested[at]; !examined {
			w.contested[at] = w.isDeclared(at)
		}
		return !w.contested[at]
	})
}

// state adds a pending statement of a fact, and returns known, which is that fact as it holds, or nil.
func (w *plainWriter) state(f *fact, names [2]string, known *fact) *fact {
	s := &statement{Source: Source{SaidAt: w.now}, text: f.text, properties: f.properties, names: names}
	after := new(*f)
	if known != nil {
		after.properties = known.properties.with(f.properties)
		after.added = known.added
		if known.From.After(w.now) {
			s.From, after.From = known.From, known.From
		}
	}
	f.said = []*statement{s}
	w.hold(2*f.bytes() + statementBytes)
	w.pending, w.latest[place{f.subject, f.identity()}] = append(w.pending, f), after
	return known
}

// addItems adds the observations that are new to an entity, which the caller has called by a name, and returns them.
func (w *plainWriter) addItems(e *entity, name string, observations []Observation) []string {
	added := []string{}
	for _, o := range observations {
		if w.step() && w.write(itemOf(e, o.Text), [2]string{e.otherName(name)}) == nil {
			added = append(added, o.Text)
		}
	}
	return added
}
