package apoc

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// refuseDeletedEntities makes it an error to refactor something deleted, since its data cannot be carried over. The one exception is
// a node that mergeNodes has merged already: programs merge duplicates in pairs, and its data is in another node.
func refuseDeletedEntities(p *fn.Procedure) {
	if !strings.HasPrefix(p.Name, "apoc.refactor.") {
		return
	}
	earlier := p.Check
	merges := p.Name == "apoc.refactor.mergeNodes"
	p.Check = func(c *fn.Context, args []value.Value) error {
		isLost := func(v value.Value) bool {
			if v.Kind() == value.KindNode {
				return !exists(c, v) && !(merges && c.Absorbed[v.NodeID()])
			}
			return v.Kind() == value.KindRelationship && !exists(c, v)
		}
		for _, arg := range args {
			items := []value.Value{arg}
			if arg.Kind() == value.KindList && arg.Packed() == nil {
				items = arg.List()
			}
			if at := slices.IndexFunc(items, isLost); at >= 0 {
				return fn.Deleted(items[at])
			}
			for _, item := range items {
				if err := checkPath(c, item); err != nil {
					return err
				}
			}
		}
		if earlier == nil {
			return nil
		}
		return earlier(c, args)
	}
}

// checkPath returns an error if a value is a path with something deleted.
func checkPath(c *fn.Context, v value.Value) error {
	if v.Kind() != value.KindPath {
		return nil
	}
	for _, id := range v.Path().Nodes {
		if n := value.Node(id); !exists(c, n) {
			return fn.Deleted(n)
		}
	}
	for i, id := range v.Path().Relationships {
		if err := c.Poll(i); err != nil {
			return err
		}
		if r := value.Relationship(id); !exists(c, r) {
			return fn.Deleted(r)
		}
	}
	return nil
}
