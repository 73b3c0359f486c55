package cypher

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// Reciprocal ranks: a node scores 1/(rankOffset+rank) for its better rank. Its other rank counts too if that is at most fusedRanks, or
// fusedFactor times the better one. No score depends on how many hits are asked for, so pages fit together.
const (
	rankOffset  = 60
	fusedRanks  = 100
	fusedFactor = 4
)

func reciprocal(rank int) float64 { return 1 / float64(rankOffset+rank) }

// depthFor returns a depth of both searches that settles so many of the best.
func depthFor(limit int) int { return 150 + 5*limit }

// hybridProcedure finds nodes by a vector and by words in one call.
func hybridProcedure() *fn.Procedure {
	return &fn.Procedure{
		Name:        "nexus.search.nodes",
		Description: "the nodes that are best in a vector search and a full-text search together",
		Params: []fn.Param{
			{Name: "vectorIndex", Types: fn.Text}, {Name: "vector", Types: fn.List | fn.Vector},
			{Name: "fulltextIndex", Types: fn.Text}, {Name: "text", Types: fn.Text}, {Name: "limit", Types: fn.Integer},
			{Name: "options", Types: fn.Map},
		},
		Optional: 1,
		Columns:  []string{"node", "score", "vectorScore", "textScore"}, Yields: []fn.Types{fn.Node, fn.Float, fn.Float, fn.Float},
		Ranked: true, Call: searchBoth,
	}
}

// fused is a node with its scores; those of a search that does not count for it are null.
type fused struct {
	id           uint64
	rank         int // the better one
	score        float64
	vector, text value.Value
}

func searchBoth(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[4].IsNull() || args[4].Int() < 1 || args[4].Int() > maxNearest {
		return invalid("the limit must be from 1 to %d", maxNearest)
	}
	limit := int(args[4].Int())
	text, err := textQuery(c, args[3], args[5])
	if err != nil {
		return err
	}
	find := func(depth int) ([]fused, bool, error) { return fuse(c, args, text, depth) }
	return widen(limit, depthFor(limit), find, func(f fused) uint64 { return f.id }, func(f fused) error {
		return yield([]value.Value{value.Node(value.NodeID(f.id)), fn.Score(f.score), f.vector, f.text})
	})
}

// textQuery returns a text in Lucene's syntax, as the option "syntax" says that it is meant. It is null if there is nothing to search for.
func textQuery(c *fn.Context, text, options value.Value) (value.Value, error) {
	words := false
	for i := 0; !options.IsNull() && i < options.Map().Len(); i++ {
		name, v := options.Map().At(i)
		if name != "syntax" || v.Kind() != value.KindString || v.Str() != "words" && v.Str() != "lucene" {
			return text, invalid("the only option is syntax, which is 'words' or 'lucene'")
		}
		words = v.Str() == "words"
	}
	if !words || text.IsNull() {
		return text, nil
	}
	const growth = 4 // escapes double it, and so does its builder
	if err := c.Charge(growth * len(text.Str())); err != nil {
		return text, err
	}
	if query := fulltext.Literal(text.Str()); query != "" {
		return value.String(query), nil
	}
	return value.Null, nil
}

// fuse returns the best nodes as far as no deeper search can change them, and whether there may be more.
func fuse(c *fn.Context, args []value.Value, text value.Value, depth int) (all []fused, more bool, err error) {
	byVector, err := vectorHits(c, args[0], args[1], depth)
	if err != nil {
		return nil, false, err
	}
	byText, err := textHits(c, args[2], text, depth)
	if err != nil {
		return nil, false, err
	}
	if err := c.Charge((len(byVector) + len(byText)) * fusedBytes); err != nil {
		return nil, false, err
	}
	all = make([]fused, 0, len(byVector)+len(byText))
	at := make(map[uint64]int, cap(all)) // looked up only
	count := func(rank int, hits []graph.Hit, column func(*fused) *value.Value) {
		if rank > len(hits) {
			return
		}
		hit := hits[rank-1]
		i, known := at[hit.ID]
		if !known {
			i = len(all)
			all = append(all, fused{id: hit.ID, rank: rank})
			at[hit.ID] = i
		}
		if f := &all[i]; rank <= max(fusedRanks, fusedFactor*f.rank) {
			f.score += reciprocal(rank)
			*column(f) = fn.Score(hit.Score)
		}
	}
	for rank := 1; rank <= max(len(byVector), len(byText)); rank++ {
		count(rank, byVector, func(f *fused) *value.Value { return &f.vector })
		count(rank, byText, func(f *fused) *value.Value { return &f.text })
	}
	slices.SortFunc(all, func(a, b fused) int {
		return cmp.Or(cmp.Compare(float32(b.score), float32(a.score)), cmp.Compare(a.id, b.id))
	})
	more = len(byVector) == depth || len(byText) == depth
	if more {
		open := reciprocal(depth/fusedFactor+1) + reciprocal(depth+1) // the most that a node can reach whose score is not final
		all = slices.DeleteFunc(all, func(f fused) bool { return float32(f.score) <= float32(open) })
	}
	return all, more, nil
}

// fusedBytes is what one hit takes in the list and the map.
const fusedBytes = 128

func vectorHits(c *fn.Context, index, vector value.Value, depth int) (hits []graph.Hit, err error) {
	if index.IsNull() || vector.IsNull() {
		return nil, nil
	}
	s, err := searchIn(c, index, graph.VectorIndex, graph.NodeEntity)
	if err != nil {
		return nil, err
	}
	floats, ok := fn.Floats(vector)
	if !ok {
		return nil, invalid("the vector to search for must be a list of finite numbers")
	}
	hits, err = s.Nearest(graph.Nearest{Vector: floats, K: depth, Exact: c.Paged, Charge: c.Charge})
	return hits, searchFault(err)
}

func textHits(c *fn.Context, index, text value.Value, depth int) (hits []graph.Hit, err error) {
	if index.IsNull() || text.IsNull() {
		return nil, nil
	}
	s, err := searchIn(c, index, graph.FulltextIndex, graph.NodeEntity)
	if err != nil {
		return nil, err
	}
	hits, err = s.Words(graph.Words{Query: text.Str(), Limit: depth, Charge: c.Charge})
	return hits, searchFault(err)
}
