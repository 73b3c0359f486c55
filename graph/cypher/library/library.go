// Package library joins the tables of functions: Cypher's own in fn, those of APOC in apoc, and those of GDS in gds.
package library

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/apoc"
	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
)

// Lookup finds a scalar function by name, in any case.
func Lookup(name string) (*fn.Function, bool) {
	if f, ok := fn.Lookup(name); ok {
		return f, true
	}
	for _, f := range borrowing {
		if strings.EqualFold(name, f.Name) {
			return f, true
		}
	}
	if f, ok := apoc.Lookup(name); ok {
		return f, true
	}
	return gds.Lookup(name)
}

// LookupAggregate finds an aggregate function by name, in any case.
func LookupAggregate(name string) (*fn.Aggregate, bool) {
	if strings.EqualFold(name, gds.Project.Name) {
		return gds.Project, true
	}
	return fn.LookupAggregate(name)
}

// Aggregates returns all aggregate functions. The caller may change the slice, but not the functions.
func Aggregates() []*fn.Aggregate { return append(fn.Aggregates(), gds.Project) }

// Functions returns all scalar functions, sorted by name. The caller may change the slice, but not the functions.
func Functions() []*fn.Function {
	all := slices.Concat(fn.Functions(), apoc.Functions(), gds.Functions(), borrowing)
	slices.SortFunc(all, func(a, b *fn.Function) int { return strings.Compare(a.Name, b.Name) })
	return all
}
