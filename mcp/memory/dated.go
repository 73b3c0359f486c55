package memory

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph"
)

const (
	// maxUnworded is how many facts become candidates for nothing but their date or source. Others need a word of the question.
	maxUnworded = 100
	// maxDatedHits is how many hits of the words are tried for those others.
	maxDatedHits = 512
	// maxCounted is the number of a date's entries in an index from which the date counts as common.
	maxCounted = 2 * maxDepth
)

// datedSearch finds the facts whose times match a date.
type datedSearch struct {
	*recent
	date    *date
	indexes []*sources
	passing []members // for each of indexes
	room    int       // for facts from the indexes
	unread  int       // entries that match, and for which there was no room
}

// factsOfDate returns facts whose times match the date of an inquiry, and about how many there are.
func (v *view) factsOfDate(asked inquiry) (facts []*fact, total int) {
	s := datedSearch{recent: v.newRecent(asked.filter, asked.when, maxDepth), date: asked.date, room: max(maxUnworded, asked.limit+1)}
	indexes, rest := v.allSources()
	if indexes == nil {
		for f := range v.allFacts() {
			s.take(f)
		}
		return s.facts(), s.total
	}
	s.indexes, s.passing = indexes, each(indexes, func(x *sources) members { return x.passing(asked.filter) })
	s.read("said_at", s.date.Span)
	s.read("valid_from", s.date.Span)
	s.read("said_at", Span{s.date.To, s.date.To.Add(reportedWithin)})
	if unread := s.unread; !s.date.yearly { // what began before the date, and ended after it
		s.read("valid_to", Span{From: slices.MaxFunc([]time.Time{s.date.From, s.when.From}, time.Time.Compare)})
		s.unread = unread
	}
	likely := mayHave(v.g, v.g.RelationshipProperty, s.date.matches)
	most := max(s.room, s.total+minDepth)
	for id := range rest {
		switch {
		case !likely(id):
		case s.total < most:
			s.take(v.relation(id))
		default:
			s.unread++
		}
	}
	return s.facts(), s.total + s.unread
}

func (d *date) matches(s *statement) bool { return d.covers(s) > 0 }

func (s *datedSearch) take(f *fact) {
	if f != nil && f.overlaps(s.when) && s.date.coversFact(f) > 0 {
		s.add(f)
	}
}

// read takes the latest facts that have a time of a field in a span, while there is room.
func (s *datedSearch) read(field string, span Span) {
	type entry struct {
		graph.Term
		index *sources
	}
	var entries []entry
	for i, x := range s.indexes {
		count := 0
		for _, span := range s.spans(x, field, span) {
			for t := range x.during(field, span) {
				if !s.passing[i].has(t.ID) {
					continue
				}
				count++
				if count > maxCounted {
					break
				}
				s.unread++
				if s.total < s.room && count <= s.room+maxDepth/len(s.indexes) {
					entries = append(entries, entry{t, x})
				}
			}
		}
	}
	slices.SortFunc(entries, func(a, b entry) int { return cmp.Or(strings.Compare(b.Text, a.Text), cmp.Compare(b.ID, a.ID)) })
	for i := 0; i < len(entries) && s.total < s.room && s.step(); i++ {
		s.take(entries[i].index.fact(entries[i].ID))
		s.unread--
	}
}

// spans returns a span itself, or for a yearly date its repetitions in the years that an index has.
func (s *datedSearch) spans(x *sources, field string, span Span) (list []Span) {
	if !s.date.yearly {
		return []Span{span}
	}
	for before := (Span{}); ; {
		year := 0
		for t := range x.during(field, before) {
			year, _ = strconv.Atoi(t.Text[:min(4, len(t.Text))])
			break
		}
		if year <= 1 || !before.open() && year >= before.To.Year() {
			return list
		}
		list = append(list, Span{span.From.AddDate(year-anyYear, 0, 0), span.To.AddDate(year-anyYear, 0, 0)})
		before.To = time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
	}
}

// byWordsOfDate adds the facts of the question's date among many hits of its words, if the date has too many to take them all.
func (r *ranking) byWordsOfDate(query string, depth int) {
	if r.commonDate == nil {
		return
	}
	likely := mayHave(r.g, r.g.NodeProperty, r.commonDate.matches)
	for _, id := range r.find(query, maxDatedHits) {
		if depth > 0 && r.step() && (r.is(id, labelEntry) || likely(id)) {
			if f := r.factAt(id); f != nil && r.commonDate.coversFact(f) > 0 && r.consider(f) != nil {
				depth--
			}
		}
	}
}
