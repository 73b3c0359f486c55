package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/bind"
)

// symbolsOf returns the nodes and relationships of a matched path.
func symbolsOf(path *bind.PathUse) []*bind.Symbol {
	symbols := slices.Clone(path.Nodes)
	for _, r := range path.Relationships {
		symbols = append(symbols, r.Symbol)
	}
	return symbols
}

// lacksPath reports whether a path has a name and is still to be built. A search builds a shortest path that has conditions.
func (o *ordering) lacksPath(path *bind.PathUse) bool {
	return path.Symbol != nil && !o.known[path.Symbol] && !slices.Contains(o.constrained, path)
}

func (o *ordering) buildPath(path *bind.PathUse) {
	o.ops = append(o.ops, &BuildPath{path})
	o.markKnown(path.Symbol)
}

// buildFilteredPaths builds each path that a condition waits for, as soon as it has matched. The others are built at the end.
func (o *ordering) buildFilteredPaths() {
	for _, path := range o.pattern.Paths {
		if !o.lacksPath(path) || slices.ContainsFunc(symbolsOf(path), func(s *bind.Symbol) bool { return !o.known[s] }) {
			continue
		}
		if slices.ContainsFunc(o.filters, func(c *condition) bool { return slices.Contains(c.needs, path.Symbol) }) {
			o.buildPath(path)
		}
	}
}
