package memory

import (
	"iter"
	"math"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// sources is a sourceIndex: that of the observations, or that of one type of relations.
type sources struct {
	*view
	search    graph.Search
	relations bool
	// own has the memory's relationships of the type, if the index has others too.
	own []graph.RelationshipID
}

// observationSources returns nil if the memory has no such index.
func (v *view) observationSources() *sources {
	if search, found := v.ownIndex(sourceIndex, sourceFields); found {
		return &sources{view: v, search: search}
	}
	return nil
}

// minOwnShare is the part of a type's relationships that a memory must have to use the type's index, which all scopes share.
const minOwnShare = 0.25

// allSources returns the memory's indexes, and the relationships that are in none of them. Without an index of observations, both are nil.
func (v *view) allSources() (indexes []*sources, rest iter.Seq[graph.RelationshipID]) {
	observations := v.observationSources()
	if observations == nil {
		return nil, nil
	}
	indexes = []*sources{observations}
	types := v.ownTypes()
	for _, d := range v.indexPlanner().typeIndexes() {
		if t, known := v.g.Type(d.LabelsOrTypes[0]); known && float64(v.typeCount(t)) >= minOwnShare*float64(v.g.TypeCount(t)) {
			search, err := v.g.Search(d.Name, graph.FulltextIndex)
			v.fail(err)
			if err == nil {
				x := &sources{view: v, search: search, relations: true}
				if v.typeCount(t) < v.g.TypeCount(t) {
					x.own = v.ownRelationships()[t]
				}
				indexes, types = append(indexes, x), slices.DeleteFunc(types, func(o graph.Type) bool { return o == t })
			}
		}
	}
	return indexes, v.relationsAmong(types)
}

// relationsAmong returns the relationships of some types, at least those that are relations of the memory.
func (v *view) relationsAmong(types []graph.Type) iter.Seq[graph.RelationshipID] {
	return func(yield func(graph.RelationshipID) bool) {
		var large []graph.Type // they may be mostly other data of the database, so they are reached through the entities
		for _, t := range types {
			switch {
			case v.ownRelationships() != nil || v.g.TypeCount(t) < minIndexedRelations:
				for id := range v.relationshipsOf(t) {
					if !v.step() || !yield(id) {
						return
					}
				}
			case v.g.TypeName(t) != typeAbout || v.g.TypeCount(t) != v.labelCount(labelFact)+v.labelCount(labelEntry):
				large = append(large, t)
			}
		}
		if len(large) == 0 {
			return
		}
		for id := range v.nodes(labelEntity) {
			for x := v.g.Expand(id, graph.Outgoing, large); v.step() && x.Next(); {
				if !yield(x.Relationship()) {
					return
				}
			}
		}
	}
}

func (v *view) labelCount(name string) uint64 {
	if l, known := v.g.Label(name); known {
		return v.g.LabelCount(l)
	}
	return 0
}

// fact returns nil for an entry that is no fact of the view's memory.
func (s *sources) fact(id uint64) *fact {
	if s.relations {
		return s.relation(graph.RelationshipID(id))
	}
	return s.factAt(graph.NodeID(id))
}

func (s *sources) between(field string, low, high graph.Term, descending bool) iter.Seq[graph.Term] {
	return func(yield func(graph.Term) bool) {
		terms, err := s.search.Terms(field, low, high, descending)
		s.fail(err)
		if err == nil {
			terms(func(t graph.Term) bool {
				_, own := slices.BinarySearch(s.own, graph.RelationshipID(t.ID))
				return s.step() && (s.own != nil && !own || yield(t))
			})
		}
	}
}

// during returns the entries of a field whose times are in a span, the latest first.
func (s *sources) during(field string, span Span) iter.Seq[graph.Term] {
	high := graph.Term{Text: ":"} // follows the digits
	if !span.To.IsZero() && span.To.Year() < 10_000 {
		high.Text = graph.TermOf(timeValue(span.To))
	}
	return s.between(field, graph.Term{Text: graph.TermOf(timeValue(span.From))}, high, true)
}

// termsOf returns the bounds of the entries of a text.
func termsOf(text string) (low, high graph.Term) {
	term := graph.TermOf(value.String(text))
	return graph.Term{Text: term}, graph.Term{Text: term, ID: math.MaxUint64}
}

// members are the sorted ids of the facts that may pass a filter; nil for all.
type members []uint64

func (m members) has(id uint64) bool {
	_, found := slices.BinarySearch(m, id)
	return found || m == nil
}

// passing returns the facts of the filter's episode, or else of its speaker.
func (s *sources) passing(w Filter) members {
	field, text := "episode", w.Episode
	if text == "" {
		field, text = "speaker", w.Speaker
	}
	if text == "" {
		return nil
	}
	ids := members{}
	low, high := termsOf(text)
	for t := range s.between(field, low, high, false) {
		ids = append(ids, t.ID)
		s.bytes += 16
	}
	return ids
}

// mayHave returns a test for whether a node or relationship may have a statement with wanted times, which is cheaper than loading its
// fact. property is the graph's method that reads one.
func mayHave[ID any](g graph.Reserving, property func(ID, graph.PropertyKey) value.Value, wanted func(*statement) bool) func(ID) bool {
	reader := func(name string) func(ID) value.Value {
		if key, known := g.PropertyKey(name); known {
			return func(id ID) value.Value { return property(id, key) }
		}
		return func(ID) value.Value { return value.Null }
	}
	listed := reader(propertyStatements)
	said := reader("said_at")
	from := reader("valid_from")
	to := reader("valid_to")
	var only statement
	return func(id ID) bool {
		only.SaidAt, _ = timeOf(said(id))
		only.From, _ = timeOf(from(id))
		if only.dated() {
			only.To, _ = timeOf(to(id))
		} else {
			only.To = time.Time{}
		}
		return wanted(&only) || !listed(id).IsNull()
	}
}
