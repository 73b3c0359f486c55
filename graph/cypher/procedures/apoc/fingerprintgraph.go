package apoc

import (
	"cmp"
	"crypto/md5"
	"hash"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// fingerprintGraph hashes the nodes in the order of their hashes, each followed by the relationships that leave it.
func fingerprintGraph(c *fn.Context, args []value.Value) (value.Value, error) {
	if c.Queries == nil { // it must not read nodes where a query could not
		return value.Null, noQueries()
	}
	f, err := newFingerprinter(c, excluding(args[0]))
	if err != nil {
		return value.Null, err
	}
	nodes := items{context: c}
	sums := map[graph.NodeID]string{}
	err = wholeGraph(c).nodes.each(func(node value.Value) error {
		if err := cmp.Or(c.Charge(entryBytes), nodes.add(node)); err != nil {
			return err
		}
		return briefly(c, func() error {
			sum, err := f.sum(node)
			sums[node.NodeID()] = string(sum)
			return err
		})
	})
	if err != nil {
		return value.Null, err
	}
	ordered, err := sortedBy(c, nodes.list, func(a, b value.Value) int { return strings.Compare(sums[a.NodeID()], sums[b.NodeID()]) })
	if err != nil {
		return value.Null, err
	}
	h := md5.New()
	for _, node := range ordered.List() {
		if err := briefly(c, func() error { return f.addNeighborhood(h, node.NodeID(), sums) }); err != nil {
			return value.Null, err
		}
	}
	return value.String(string(f.hexadecimal(h))), nil
}

func (f *fingerprinter) addNeighborhood(h hash.Hash, node graph.NodeID, sums map[graph.NodeID]string) error {
	c := f.context
	leaving := items{context: c}
	err := eachRelationship(c, node, []follow{{direction: graph.Outgoing}}, func(e *graph.Expansion) error {
		var both string
		err := cmp.Or(c.Charge(4*md5.Size), briefly(c, func() error {
			sum, err := f.sum(value.Relationship(e.Relationship()))
			both = sums[e.Other()] + string(sum)
			return err
		}))
		return cmp.Or(err, leaving.add(value.String(both)))
	})
	if err != nil {
		return err
	}
	ordered, err := sortedBy(c, leaving.list, value.Compare)
	if err != nil {
		return err
	}
	return cmp.Or(f.addText(h, sums[node]), f.add(h, ordered))
}
