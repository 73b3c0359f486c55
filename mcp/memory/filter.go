package memory

import (
	"cmp"
	"slices"
	"strings"
	"time"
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

// latest reads the whole memory, and returns the facts that hold in a span, pass the filter and are wanted, the most recently said
// first. total also counts those beyond limit.
func (v *view) latest(w Filter, when Span, limit int, wanted func(*fact) bool) (facts []*fact, total int) {
	type dated struct {
		*fact
		said time.Time
	}
	var list []dated
	trim := func() {
		slices.SortStableFunc(list, func(a, b dated) int { return cmp.Or(b.said.Compare(a.said), cmp.Compare(b.id, a.id)) })
		list = first(list, limit)
	}
	for f := range v.allFacts() {
		if !f.overlaps(when) || !wanted(f) {
			continue
		}
		if said, found := w.newest(f); found {
			if list, total = append(list, dated{f, said}), total+1; len(list) > 2*limit {
				trim()
			}
		}
	}
	trim()
	v.bytes += int64(len(list)) * itemBytes
	return each(list, func(d dated) *fact { return d.fact }), total
}

func anyFact(*fact) bool { return true }
