package cypher

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// searchProcedures find nodes and relationships by vectors and words.
func searchProcedures() []*fn.Procedure {
	index := fn.Param{Name: "indexName", Types: fn.Text}
	count := fn.Param{Name: "numberOfNearestNeighbours", Types: fn.Integer}
	query := fn.Param{Name: "query", Types: fn.List | fn.Vector}
	words := fn.Param{Name: "queryString", Types: fn.Text}
	options := fn.Param{Name: "options", Types: fn.Map}
	list := []*fn.Procedure{
		{
			Name: "db.index.fulltext.listAvailableAnalyzers", Description: "the analysers that a full-text index can have",
			Columns: []string{"analyzer", "description", "stopwords"}, Call: listAnalyzers,
		},
		{
			Name: "db.index.fulltext.awaitEventuallyConsistentIndexRefresh", Description: "no rows: full-text indexes are always up to date",
			Call: func(*fn.Context, []value.Value, func([]value.Value) error) error { return nil },
		},
		hybridProcedure(),
	}
	for _, of := range [...]struct {
		entity       graph.EntityKind
		name, column string
		yields       fn.Types
	}{{graph.NodeEntity, "Nodes", "node", fn.Node}, {graph.RelationshipEntity, "Relationships", "relationship", fn.Relationship}} {
		yields := []fn.Types{of.yields, fn.Float}
		list = append(list, &fn.Procedure{
			Name: "db.index.vector.query" + of.name, Ranked: true,
			Description: "the entities in a vector index that are nearest to a vector, the best first",
			Params:      []fn.Param{index, count, query}, Columns: []string{of.column, "score"}, Yields: yields, Call: queryVectors(of.entity),
		}, &fn.Procedure{
			Name: "db.index.fulltext.query" + of.name, Ranked: true,
			Description: "the entities in a full-text index that match a query in Lucene's syntax, the best first",
			Params:      []fn.Param{index, words, options}, Optional: 1, Columns: []string{of.column, "score"}, Yields: yields, Call: queryTexts(of.entity),
		})
	}
	return list
}

func invalid(format string, args ...any) error {
	return &fn.Error{Type: fn.ArgumentError, Detail: fn.InvalidArgumentValue, Message: fmt.Sprintf(format, args...)}
}

// searchIn returns the index with the name in v.
func searchIn(c *fn.Context, v value.Value, kind graph.IndexKind, entity graph.EntityKind) (graph.Search, error) {
	if v.IsNull() {
		return graph.Search{}, invalid("the name of an index cannot be null")
	}
	s, err := c.Graph.Search(v.Str(), kind)
	if err != nil {
		return s, searchFault(err)
	}
	if of := s.Definition().Entity; of != entity {
		return s, invalid("the index `%s` has %sS", v.Str(), of)
	}
	return s, nil
}

// searchFault makes an error about what was searched for one of the call.
func searchFault(err error) error {
	var (
		kind       *graph.SearchKindError
		dimensions *graph.DimensionsError
		query      *fulltext.QueryError
	)
	if errors.As(err, &query) {
		return errors.Join(invalid("%s", err.Error()), query) // it has a condition of its own
	}
	if errors.As(err, &kind) || errors.As(err, &dimensions) || errors.Is(err, graph.ErrVector) || errors.Is(err, graph.ErrIndexTooLarge) {
		return invalid("%s", err.Error())
	}
	return err
}

func entityOf(entity graph.EntityKind, id uint64) value.Value {
	if entity == graph.RelationshipEntity {
		return value.Relationship(value.RelationshipID(id))
	}
	return value.Node(value.NodeID(id))
}

// maxNearest is the most neighbours that one search returns.
const maxNearest = 1_000_000

// inSearch reports whether a procedure runs for the clause SEARCH. That finds nothing for null or with LIMIT 0, where a CALL fails.
func inSearch(c *fn.Context) bool {
	statement, ok := c.Queries.(interface{ InSearch() bool })
	return ok && statement.InSearch()
}

func queryVectors(entity graph.EntityKind) func(*fn.Context, []value.Value, func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		s, err := searchIn(c, args[0], graph.VectorIndex, entity)
		if err != nil {
			return err
		}
		if k := args[1]; inSearch(c) && !k.IsNull() && (k.Int() == 0 || k.Int() > 0 && args[2].IsNull()) {
			return nil
		}
		if args[1].IsNull() || args[1].Int() < 1 || args[1].Int() > maxNearest {
			return invalid("the number of neighbours must be from 1 to %d", maxNearest)
		}
		vector, ok := fn.Floats(args[2])
		if !ok {
			return invalid("the vector to search for must be a list of finite numbers")
		}
		return nearest(c, s, vector, int(args[1].Int()), hitRows(c, entity, yield))
	}
}

// hitRows returns a function that yields the row of a hit.
func hitRows(c *fn.Context, entity graph.EntityKind, yield func([]value.Value) error) func(graph.Hit) error {
	row := make([]value.Value, 2)
	return func(h graph.Hit) error {
		row[0], row[1] = entityOf(entity, h.ID), fn.Score(h.Score)
		return yield(row)
	}
}

// prefilterer is a statement that can list the entities that may pass the conditions of its current CALL, within a budget.
type prefilterer interface {
	Prefilter(over []string, budget float64) (ids []uint64, ok bool, err error)
}

// nearest yields the k nearest for which yield does not return fn.ErrLeftOut. Before each search of the whole index, it applies the
// conditions first if that costs no more than the search. So it is never much slower than the better of the two orders.
//
// A page is searched exactly. An approximate search finds other hits for another k or on another node, so its pages would not fit together.
func nearest(c *fn.Context, s graph.Search, vector []float32, k int, yield func(graph.Hit) error) error {
	statement, filters := c.Queries.(prefilterer)
	var among []uint64
	first := k
	if c.Paged {
		first++ // which mostly shows that the last hit has no equal
	}
	filtered := false
	n := graph.Nearest{Vector: vector, K: first, Exact: c.Paged, Charge: c.Charge}
	find := func(int) (hits []graph.Hit, more bool, err error) {
		if filters && !filtered {
			if among, filtered, err = statement.Prefilter(s.Definition().LabelsOrTypes, s.Cost(n)); err != nil {
				return nil, false, err
			}
			if filtered {
				n.K = first
			}
		}
		if filtered {
			hits, err = s.NearestAmong(among, n)
		} else {
			hits, err = s.Nearest(n)
		}
		more = len(hits) == n.K
		n.K = n.K * widening
		if c.Paged {
			hits = byVisibleScore(hits, more)
		}
		return hits, more, searchFault(err)
	}
	return yieldHits(k, find, yield)
}

// yieldHits is widen for the hits of an index.
func yieldHits(most int, find func(depth int) ([]graph.Hit, bool, error), yield func(graph.Hit) error) error {
	return widen(most, most, find, func(h graph.Hit) uint64 { return h.ID }, yield)
}

func queryTexts(entity graph.EntityKind) func(*fn.Context, []value.Value, func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		s, err := searchIn(c, args[0], graph.FulltextIndex, entity)
		if err != nil {
			return err
		}
		if args[1].IsNull() && !inSearch(c) {
			return invalid("the query of a full-text search cannot be null")
		}
		w, skip, err := textOptions(c, args[2])
		if err != nil {
			return err
		}
		if w.Limit == noHits || args[1].IsNull() {
			return nil
		}
		w.Query = args[1].Str()
		w.Charge = c.Charge
		find := func(depth int) ([]graph.Hit, bool, error) {
			w.Limit = depth
			hits, err := s.Words(w)
			return hits, depth > 0 && len(hits) == depth, searchFault(err)
		}
		c.Skip = skip
		if w.Limit > 0 {
			w.Limit += skip
		}
		return yieldHits(w.Limit, find, hitRows(c, entity, yield))
	}
}

// maxHits is more than any index has, and small enough to be added and widened.
const maxHits = 1 << 48

// noHits stands for the limit 0, which to a search means none.
const noHits = -1

// textOptions reads the options of a full-text search. Null is none.
func textOptions(c *fn.Context, options value.Value) (w graph.Words, skip int, err error) {
	if options.IsNull() {
		return w, skip, nil
	}
	for i := range options.Map().Len() {
		name, v := options.Map().At(i)
		if v, err = c.Convert(v, fn.Integer); err != nil {
			return w, skip, err
		}
		switch {
		case v.IsNull():
		case name == "analyzer" && v.Kind() == value.KindString:
			w.Analyzer = v.Str()
			if w.Analyzer != "" && !fulltext.HasAnalyzer(w.Analyzer) {
				return w, skip, invalid("there is no analyzer %.64q: db.index.fulltext.listAvailableAnalyzers lists all", w.Analyzer)
			}
		case name == "skip" && v.Kind() == value.KindInt && v.Int() >= 0:
			skip = int(min(v.Int(), maxHits))
		case name == "limit" && v.Kind() == value.KindInt && v.Int() > 0:
			w.Limit = int(min(v.Int(), maxHits))
		case name == "limit" && v.Kind() == value.KindInt && v.Int() == 0:
			w.Limit = noHits
		default:
			return w, skip, invalid("the options of a full-text search are `skip` and `limit`, which are integers, and `analyzer`, a string, not `%s`: %s", name, v.Kind())
		}
	}
	return w, skip, nil
}

func listAnalyzers(_ *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
	for _, a := range fulltext.Analyzers() {
		words := make([]value.Value, len(a.StopWords))
		for i, w := range a.StopWords {
			words[i] = value.String(w)
		}
		if err := yield([]value.Value{value.String(a.Name), value.String(a.Description), value.List(words)}); err != nil {
			return err
		}
	}
	return nil
}
