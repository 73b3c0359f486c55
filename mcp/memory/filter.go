package memory

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph"
)

// Filter keeps the facts that have a statement with all that is given.
type Filter struct {
	Episode, Speaker string
	Said             Span
}

// newest returns when the last matching statement of a fact was said, and whether there is one.
func (w Filter) newest(f *fact) (said time.Time, found bool) {
	for _, s := range f.statements() {
		if w.keeps(s) && (!found || s.SaidAt.After(said)) {
			said, found = s.SaidAt, true
		}
	}
	return said, found
}

func (w Filter) keeps(s *statement) bool {
	return (w.Episode == "" || s.Episode == w.Episode) && (w.Speaker == "" || strings.EqualFold(s.Speaker, w.Speaker)) &&
		(w.Said.open() || !s.foreign() && w.Said.has(s.SaidAt))
}

// recent collects the most recently said of the facts that hold in a span and pass a filter.
type recent struct {
	*view
	filter Filter
	when   Span
	limit  int
	list   []saidFact
	listed map[factKey]bool
	total  int // also counts those beyond limit
	// floor is a time before which nothing gets into the list any more.
	floor time.Time
}

type saidFact struct {
	*fact
	at time.Time
}

func (v *view) newRecent(w Filter, when Span, limit int) *recent {
	return &recent{view: v, filter: w, when: when, limit: limit, listed: map[factKey]bool{}}
}

// add returns the time by which a fact is ordered, and whether it counts. f may be nil, or added before.
func (r *recent) add(f *fact) (said time.Time, counts bool) {
	if f == nil || !f.overlaps(r.when) {
		return said, false
	}
	if said, counts = r.filter.newest(f); counts && !r.listed[f.key()] {
		r.list = append(r.list, saidFact{f, said})
		r.listed[f.key()] = true
		r.total++
		if len(r.list) > 2*r.limit {
			r.trim()
		}
	}
	return said, counts
}

func (r *recent) trim() {
	slices.SortStableFunc(r.list, func(a, b saidFact) int {
		return cmp.Or(b.at.Compare(a.at), cmp.Compare(b.id, a.id), cmp.Compare(a.form, b.form))
	})
	if len(r.list) >= r.limit {
		for _, dropped := range r.list[r.limit:] {
			delete(r.listed, dropped.key())
		}
		r.list, r.floor = r.list[:r.limit], r.list[r.limit-1].at
	}
}

// facts returns what was collected, the most recently said first.
func (r *recent) facts() []*fact {
	r.trim()
	r.bytes += int64(len(r.list)) * itemBytes
	return each(r.list, func(s saidFact) *fact { return s.fact })
}

// maxLoaded is the most facts of an episode or speaker that are all loaded, instead of being met in the order of time.
const maxLoaded = 1024

// addFrom adds the latest facts of an index.
func (r *recent) addFrom(x *sources) {
	passing := x.passing(r.filter)
	left := r.limit
	if passing == nil || len(passing) > maxLoaded {
		span := r.filter.Said
		if r.floor.After(span.From) {
			span.From = r.floor
		}
		for t := range x.during("said_at", span) {
			if !passing.has(t.ID) {
				continue
			}
			if said, counts := r.add(x.fact(t.ID)); counts && graph.TermOf(timeValue(said)) == t.Text {
				left--
				if left == 0 {
					return
				}
			}
		}
		if !span.open() { // otherwise the facts without a time of saying are next
			return
		}
	}
	for i := 0; i < len(passing) && r.step(); i++ {
		r.add(x.fact(passing[i]))
	}
}

// mayBeFrom reports whether a relationship may have a statement with the episode and speaker of a filter.
func (v *view) mayBeFrom(id graph.RelationshipID, w Filter) bool {
	text := func(name string) string {
		if key, known := v.g.PropertyKey(name); known {
			return TextOf(v.g.RelationshipProperty(id, key))
		}
		return ""
	}
	return (w.Episode == "" || text("episode") == w.Episode) && (w.Speaker == "" || strings.EqualFold(text("speaker"), w.Speaker)) ||
		text(propertyStatements) != ""
}

// latest returns the facts that hold in a span and pass the filter, the most recently said first.
func (v *view) latest(w Filter, when Span, limit int) []*fact {
	r := v.newRecent(w, when, limit)
	if indexes, rest := v.allSources(); indexes != nil {
		for _, x := range indexes {
			r.addFrom(x)
			r.trim()
		}
		likely := mayHave(v.g, v.g.RelationshipProperty, func(s *statement) bool { return w.Said.has(s.SaidAt) && !s.SaidAt.Before(r.floor) })
		for id := range rest {
			if likely(id) && v.mayBeFrom(id, w) {
				r.add(v.relation(id))
			}
		}
		r.trim()
		if w != (Filter{}) || !r.floor.IsZero() { // otherwise there is room for facts without a source, which no index has
			return r.facts()
		}
	}
	for f := range v.allFacts() {
		r.add(f)
	}
	return r.facts()
}
