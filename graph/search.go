package graph

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/graph/vector"
)

// Hit is an entity that a search found. Better ones have higher scores.
type Hit struct {
	ID    uint64 // of a node or relationship, as the index has them
	Score float64
}

// Search is a vector or full-text index of one version, for searches.
type Search struct {
	g       *Graph
	x       *Index
	content searched // that of x, or of one of its partitions
}

// Search returns the vector or full-text index with this name. A search counts as having read the whole index. The error
// is a *NotFoundError, a *SearchKindError, or wraps ErrBuilding or ErrIndexTooLarge.
func (g *Graph) Search(name string, kind IndexKind) (Search, error) {
	g.Schema().readDefinition(name)
	i := g.schema.index(name)
	if i < 0 {
		return Search{}, &NotFoundError{What: "index", Name: name}
	}
	x := g.schema.at(i)
	if x.definition.Kind != kind {
		return Search{}, &SearchKindError{Index: name, Is: x.definition.Kind, Want: kind}
	}
	if x.failed() {
		return Search{}, fmt.Errorf("search in `%s`: %w", name, ErrIndexTooLarge)
	}
	if !x.whole() {
		return Search{}, fmt.Errorf("search in `%s`: %w", name, ErrBuilding)
	}
	if g.reads != nil {
		g.reads.span(x, "", "\xff")
	}
	return Search{g, x, x.searched}, nil
}

// SearchKindError says that an index is of another kind than the search needs.
type SearchKindError struct {
	Index    string
	Is, Want IndexKind
}

// Error implements error.
func (e *SearchKindError) Error() string {
	return fmt.Sprintf("the index `%s` is of type %s, not %s", e.Index, e.Is, e.Want)
}

// Definition returns the definition of the index.
func (s Search) Definition() IndexDefinition { return s.x.definition.clone() }

// Nearest describes a search by a vector.
type Nearest struct {
	Vector []float32
	K      int
	Exact  bool                  // whatever it costs
	Keep   func(id uint64) bool  // nil: all; with it the search goes on until K are found or nothing is left
	Charge func(bytes int) error // called regularly; its error ends the search; may be nil
}

// Nearest returns the entities with the nearest vectors, the best first, equal scores by id.
func (s Search) Nearest(n Nearest) ([]Hit, error) {
	v := s.x.searched.(*vectors)
	if v.config.Dimensions != 0 && len(n.Vector) != v.config.Dimensions {
		return nil, &DimensionsError{Index: s.x.definition.Name, Want: v.config.Dimensions, Found: len(n.Vector)}
	}
	if !v.compares(n.Vector) {
		return nil, fmt.Errorf("%s similarity cannot compare this vector: %w", v.config.Similarity, ErrVector)
	}
	i, found := v.find(len(n.Vector))
	if !found {
		return nil, nil
	}
	hits, err := v.parts[i].search(vector.Query{
		Vector: n.Vector, K: n.K, Exact: n.Exact, Keep: n.Keep, Charge: n.Charge, Fetch: func(id uint64, dst []float32) []float32 {
			raw, _ := s.g.findProperty(s.x.definition.Entity, id, s.x.keys[0])
			dst, _ = value.AppendFloats(dst, raw)
			return dst
		},
		Record: func(id uint64) []byte {
			if s.x.definition.Entity == NodeEntity {
				return s.g.nodeRecord(NodeID(id))
			}
			return s.g.propertiesOf(RelationshipEntity, id)
		},
	})
	return hitsOf(hits, func(h vector.Hit) Hit { return Hit(h) }), err
}

// Similarity returns the similarity function of a vector index.
func (s Search) Similarity() vector.Similarity { return s.x.searched.(*vectors).config.Similarity }

// Words describes a search by words.
type Words struct {
	Query    string // in Lucene's syntax
	Analyzer string // of the query; "" is that of the index
	Limit    int    // 0: all
	Charge   func(bytes int) error
}

// Words returns the entities whose texts match the query, the best first, equal scores by id. A *fulltext.QueryError says
// where the query is wrong.
func (s Search) Words(w Words) ([]Hit, error) {
	index, err := s.Texts()
	if err != nil {
		return nil, err
	}
	q, err := index.ParseQueryWithin(w.Query, w.Analyzer, w.Charge)
	if err != nil {
		return nil, err
	}
	hits, err := index.Search(q, w.Limit, w.Charge)
	return hitsOf(hits, func(h fulltext.Hit) Hit { return Hit(h) }), err
}

// Texts returns the version's full-text index itself, to be read only.
func (s Search) Texts() (*fulltext.Index, error) {
	t, ok := s.content.(*texts)
	if !ok {
		return nil, s.unsupported("words")
	}
	return &t.index, t.unknown
}

// unsupported is the error for a search that does not fit the settings of a full-text index.
func (s Search) unsupported(what string) error {
	return &UnsupportedError{Feature: fmt.Sprintf("with its settings `%s` and `%s`, searching the index `%s` for %s", settingPartitioned, settingTerms, s.x.definition.Name, what)}
}

func hitsOf[H any](found []H, hit func(H) Hit) []Hit {
	hits := slices.Grow([]Hit(nil), len(found))
	for _, h := range found {
		hits = append(hits, hit(h))
	}
	return hits
}

// ErrVector says that a vector cannot be searched for: it has a number that is not finite, or for cosine no direction.
var ErrVector = fmt.Errorf("not a valid query vector")

// DimensionsError says that a vector does not have the dimensions of the index.
type DimensionsError struct {
	Index       string
	Want, Found int
}

// Error implements error.
func (e *DimensionsError) Error() string {
	return fmt.Sprintf("the index `%s` has vectors of %d numbers, not %d", e.Index, e.Want, e.Found)
}
