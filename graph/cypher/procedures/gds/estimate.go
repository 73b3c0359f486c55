package gds

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// An algorithm reserves its memory before it begins. Its estimate is that reservation: the call is prepared as for a run, and ends there.

var estimateColumns = strings.Fields("requiredMemory treeView mapView bytesMin bytesMax nodeCount relationshipCount heapPercentageMin heapPercentageMax")

// Bounds of the memory that a call takes after its algorithm has begun.
const (
	summaryNodeBytes = groupBytes + 3*8 // for counting and sorting
	levelNodeBytes   = 16               // at each level of communities
	pairBytes        = 256              // in growing lists, sorted, and as a relationship of the projection
)

// pathBytes bounds the memory of a path that is kept, or of the candidates that fork from it.
func pathBytes(v *view) float64 { return 512 + float64(len(v.ids))*pairBytes }

// expectPairs notes that each node can be in up to k pairs.
func (v *view) expectPairs(k int) {
	v.growth = float64(len(v.ids)) * float64(min(k, len(v.ids))) * pairBytes
}

var errEstimated = errors.New("the estimate is complete")

// Reserve implements algorithm.Runner.
func (v *view) Reserve(bytes int64) error {
	if v.estimating {
		v.reserved += bytes
		return errEstimated
	}
	return v.runner.Reserve(bytes)
}

// estimator returns the procedure that estimates another.
func (d *definition) estimator(p *fn.Procedure, m mode) *fn.Procedure {
	return &fn.Procedure{
		Name: p.Name + ".estimate", Description: "the memory of " + p.Name, Columns: estimateColumns, Volatile: true, Projections: true, Optional: 1,
		Params: []fn.Param{{Name: "graphNameOrConfiguration", Types: fn.Text | fn.Map}, {Name: "algoConfiguration", Types: fn.Map}},
		Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
			c.Yielded = nil // those are not the algorithm's columns
			return (&call{definition: d, Procedure: p, mode: m, graphName: args[0], options: newOptions(p.Name, args[1])}).estimate(c, yield)
		},
	}
}

func (k *call) estimate(c *fn.Context, yield func([]value.Value) error) error {
	r := newRunner(c, k.options.threads("concurrency"))
	v, compute, err := k.prepare(r, func() (*projection, error) { return estimated(r, k.graphName) })
	if err != nil {
		return err
	}
	v.estimating = true
	out, err := compute(v)
	if err == nil && out.pairs != nil && out.pairs.stream != nil { // a search only begins when its rows are asked for
		err = out.pairs.stream(func([]value.Value) error { return errEstimated })
	}
	if err != nil && !errors.Is(err, errEstimated) {
		return v.explain(k.Name, err)
	}
	e := estimate{name: k.name, nodes: int64(len(v.ids)), edges: int64(len(v.graph.Targets)), least: float64(r.reserved)}
	e.most = e.least + v.growth + float64(e.nodes)*summaryNodeBytes
	return yield(e.row(c))
}

// estimated returns the projection with a name, or makes one for the estimate alone from a map of its arguments.
func estimated(r *runner, given value.Value) (*projection, error) {
	if given.Kind() != value.KindMap {
		return find(r.Context, given)
	}
	o := projectionOptions("graphNameOrConfiguration", given)
	if nodes := o.get("nodeQuery", fn.Text, value.Null); !nodes.IsNull() {
		return fromQueries(r, nodes, o.get("relationshipQuery", fn.Text, value.Null), o)
	}
	spec, err := readNativeSpec(r.Context, o.get("nodeProjection", fn.Any, value.Null), o.get("relationshipProjection", fn.Any, value.Null), o)
	if err != nil {
		return nil, err
	}
	b := newNativeBuilder(r, spec)
	return b.p, b.build()
}

// estimateQueries is gds.graph.project.cypher.estimate. Only running the queries tells their rows.
func estimateQueries(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	r := newRunner(c, 1)
	p, err := fromQueries(r, args[0], args[1], projectionOptions("gds.graph.project.cypher.estimate", args[2]))
	if err != nil {
		return err
	}
	return yield(estimate{"graph projection", int64(len(p.ids)), int64(p.edges()), float64(p.Bytes()), float64(max(p.Bytes(), r.reserved))}.row(c))
}

// estimate is a range of bytes. They are floats, so that absurd options do not overflow.
type estimate struct {
	name         string
	nodes, edges int64
	least, most  float64
}

func (e estimate) row(c *fn.Context) []value.Value {
	least := int64(min(e.least, 1<<62))
	most := int64(min(e.most, 1<<62))
	share := func(bytes int64) value.Value { // as in GDS a fraction despite its name, rounded up to a tenth
		limit := math.Inf(1)
		if b, ok := c.Budget.(interface{ MemoryLimit() int64 }); ok {
			limit = cmp.Or(float64(b.MemoryLimit()), limit)
		}
		return value.Float(math.Ceil(10*float64(bytes)/limit) / 10)
	}
	required := "[" + sizeText(least) + " ... " + sizeText(most) + "]"
	tree := mapOf(map[string]value.Value{"name": value.String(e.name), "memoryUsage": value.String(required), "components": value.List(nil)})
	return []value.Value{
		value.String(required), value.String(e.name + ": " + required + "\n"), tree,
		value.Int(least), value.Int(most), value.Int(e.nodes), value.Int(e.edges), share(least), share(most),
	}
}

// sizeText writes a size as GDS does, in the smallest unit of which it has fewer than 8192.
func sizeText(bytes int64) string {
	units := []string{"Bytes", "KiB", "MiB", "GiB", "TiB", "PiB"}
	for ; bytes >= 8192; units = units[1:] {
		bytes /= 1024
	}
	return fmt.Sprint(bytes, " ", units[0])
}
