package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

func (c *compiler) nodeByID(o *plan.NodeByID) stage {
	return c.byID(o.Node.Symbol.Slot, o.Value, o.List, o.Element, c.allNodes(&plan.AllNodes{Node: o.Node, Start: o.Start}), func(g *graph.Graph, v value.Value) (value.Value, bool) {
		id, ok := entityID(v, o.Element, value.KindNode)
		return value.Node(graph.NodeID(id)), ok && isStart(g, o.Start, graph.NodeID(id))
	})
}

func (c *compiler) relationshipByID(o *plan.RelationshipByID) stage {
	return c.byID(o.Relationship.Symbol.Slot, o.Value, o.List, o.Element, allRelationships(o.Relationship.Symbol.Slot), func(g *graph.Graph, v value.Value) (value.Value, bool) {
		id, ok := entityID(v, o.Element, value.KindRelationship)
		if ok {
			_, ok = g.Relationship(graph.RelationshipID(id))
		}
		return value.Relationship(graph.RelationshipID(id)), ok
	})
}

func allRelationships(slot int) stage {
	return func(next operator, _ *pipe) operator {
		scan := indexScan{through{next}, &indexing{slot: slot}}
		return &pushFunc{through{next}, func(r *run) error { return scan.relationships(r, new(r.graph().Relationships())) }}
	}
}

// byID finds an entity by its id, or those of a list. The condition with the id is checked again on the row. scan
// finds all entities, for an id that cannot be computed.
func (c *compiler) byID(slot int, id ast.Expr, list, element bool, scan stage, find func(*graph.Graph, value.Value) (value.Value, bool)) stage {
	e := c.expr(id)
	return func(next operator, p *pipe) operator {
		return &pushFunc{through{next}, func(r *run) error {
			before := r.charges()
			v, err := e(r)
			if err != nil && r.recovers(err, before) {
				return scan(next, p).push(r)
			}
			if err != nil {
				return err
			}
			if element {
				if err := r.fn.CheckIDForm(v); err != nil {
					return convertError(id, err)
				}
			}
			if list && v.Kind() == value.KindList {
				return eachByID(r, v.List(), slot, find, next)
			}
			r.hit()
			entity, found := find(r.graph(), v)
			if !found {
				return nil
			}
			r.row[slot] = entity
			return next.push(r)
		}}
	}
}

// eachByID passes on the entities with some ids, each once and in the order of a scan.
func eachByID(r *run, ids []value.Value, slot int, find func(*graph.Graph, value.Value) (value.Value, bool), next operator) error {
	if err := r.Charge(int64(len(ids)) * valueBytes); err != nil {
		return err
	}
	entities := make([]value.Value, 0, len(ids))
	for _, id := range ids {
		if err := r.visit(); err != nil {
			return err
		}
		if entity, found := find(r.graph(), id); found {
			entities = append(entities, entity)
		}
	}
	if err := fn.Sort(entities, value.Compare, r.step); err != nil {
		return err
	}
	for _, entity := range slices.CompactFunc(entities, value.Equivalent) {
		if err := r.step(); err != nil {
			return err
		}
		r.row[slot] = entity
		if err := r.pass(next); err != nil {
			return err
		}
	}
	return nil
}

// maxID is larger than any id.
const maxID = 1 << 48

// entityID converts a value to an id: an integer, a float without a fraction, or the text of an element id.
func entityID(v value.Value, element bool, of value.Kind) (uint64, bool) {
	if element {
		if v.Kind() != value.KindString {
			return 0, false
		}
		kind, n := fn.ParseElementID(v.Str())
		return n, kind == of && n < maxID
	}
	switch v.Kind() {
	case value.KindInt:
		return uint64(v.Int()), v.Int() >= 0 && v.Int() < maxID
	case value.KindFloat:
		f := v.Float()
		return uint64(f), f >= 0 && f < maxID && f == float64(uint64(f))
	}
	return 0, false
}
