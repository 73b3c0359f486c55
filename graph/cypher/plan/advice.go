package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
)

// A plan names up to maxAdvice indexes, for labels and types with at least minAdvised entities.
const maxAdvice, minAdvised = 4, 1024

// advise notes an index that would replace each large scan in the pipeline of a query graph.
func (p *planner) advise(q *queryGraph, ops Pipeline) {
	var o *ordering
	for at, op := range ops[:min(len(ops), maxSearched)] {
		if join, ok := op.(*HashJoin); ok {
			op = join.Scan
		}
		if len(p.plan.MissingIndexes) == maxAdvice || !p.scansMany(op) {
			continue
		}
		if o == nil {
			o = p.orderingOf(q)
		}
		if len(o.filters) > maxSearched {
			return
		}
		for symbol := range o.owned {
			o.known[symbol] = slices.ContainsFunc(ops[:at], func(op Op) bool { return finds(op, symbol) })
		}
		if statement := o.missingIndex(op); statement != "" && !slices.Contains(p.plan.MissingIndexes, statement) {
			p.plan.MissingIndexes = append(p.plan.MissingIndexes, statement)
		}
	}
}

func (p *planner) scansMany(op Op) bool {
	switch o := op.(type) {
	case *AllNodes:
		return p.stats.nodes() >= minAdvised
	case *LabelScan:
		return !o.Hinted && p.stats.label(o.Label) >= minAdvised
	case *TypeScan:
		return !o.Hinted && slices.ContainsFunc(o.Types, func(name string) bool { return p.stats.typ(name) >= minAdvised })
	case *DistinctNodes:
		return slices.ContainsFunc(o.Parts, func(part Pipeline) bool { return p.scansMany(part[0]) })
	}
	return false
}

// missingIndex returns the statement for the most selective condition that lacks an index, on what a scan finds or on one of its
// relationships; or "".
func (o *ordering) missingIndex(scan Op) (statement string) {
	start := startSymbol(scan)
	best := 1.0
	consider := func(x indexed, over, pattern string) {
		for _, key := range o.comparedKeys(x) {
			has := func(d graph.IndexDefinition) bool {
				return d.Kind == graph.RangeIndex && slices.Equal(d.Properties, []string{key})
			}
			if share := o.indexShare(x, key); share < best && !slices.ContainsFunc(o.stats.indexes(x.entity(), over), has) {
				best, statement = share, "CREATE INDEX IF NOT EXISTS FOR "+pattern+" ON (x."+ast.QuoteName(key)+")"
			}
		}
	}
	for _, n := range o.pattern.Nodes {
		for _, e := range n.Labels {
			either, _ := ast.Disjunction(e)
			both, _ := ast.Conjunction(e)
			for _, over := range append(either, both...) {
				if n.Symbol == start && o.stats.label(over.Text) >= minAdvised {
					consider(ofNode(n), over.Text, "(x:"+ast.QuoteName(over.Text)+")")
				}
			}
		}
	}
	for _, r := range o.pattern.Relationships {
		if r.Variable || r.Bound || r.Body != nil || r.Symbol != start && r.Left.Symbol != start && r.Right.Symbol != start {
			continue
		}
		for _, over := range typeNames(r) {
			if o.stats.typ(over) >= minAdvised {
				consider(ofRelationship(r), over, "()-[x:"+ast.QuoteName(over)+"]-()")
			}
		}
	}
	return statement
}

// comparedKeys returns the properties that the conditions or the wanted order read.
func (o *ordering) comparedKeys(x indexed) (keys []string) {
	for _, c := range o.filters {
		for _, of := range o.requires(c) {
			if of.symbol == x.symbol && !c.drawn {
				keys = append(keys, of.key)
			}
		}
	}
	if o.wanted != nil && o.wanted.symbol == x.symbol {
		keys = append(keys, o.wanted.key)
	}
	return keys
}

// indexShare estimates how much of an index on a property would be read.
func (o *ordering) indexShare(x indexed, key string) float64 {
	scan := &IndexScan{Node: x.node, Relationship: x.relationship, Keys: []string{key}}
	o.narrow(scan, key)
	switch {
	case o.equal(x.symbol, key) != nil || scan.In != nil:
		return o.estimates.equalShareOf(x.node, key)
	case len(scan.used()) > 0, o.wanted != nil && o.wanted.property == property{x.symbol, key}:
		return spanShare
	}
	return 1
}
