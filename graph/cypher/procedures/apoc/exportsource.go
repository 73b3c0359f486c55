package apoc

import (
	"cmp"
	"fmt"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// selection holds the nodes and relationships of an export.
type selection struct {
	nodes, relationships entitySequence
	// whole is true for the whole database.
	whole bool
}

func (s *selection) describe(source string) string {
	return fmt.Sprintf("%s: nodes(%d), rels(%d)", source, s.nodes.count, s.relationships.count)
}

// entitySequence is nodes or relationships that can be visited several times.
type entitySequence struct {
	count int
	each  func(visit func(entity value.Value) error) error
}

func wholeGraph(c *fn.Context) *selection {
	g := c.Graph
	return &selection{
		whole: true,
		nodes: entitySequence{int(graph.NodeCount(g)), func(visit func(value.Value) error) (err error) {
			all := g.Nodes()
			for id, ok := all.Next(); ok && err == nil; id, ok = all.Next() {
				err = visit(value.Node(id))
			}
			return err
		}},
		relationships: entitySequence{int(g.Meta().Relationships), func(visit func(value.Value) error) (err error) {
			all := g.Relationships()
			for id, ok := all.Next(); ok && err == nil; id, ok = all.Next() {
				err = visit(value.Relationship(id))
			}
			return err
		}},
	}
}

// entitySet collects nodes and relationships, each once.
type entitySet struct {
	context              *fn.Context
	seen                 map[[2]uint64]bool
	nodes, relationships []value.Value
	// met counts the entities that were added, also those that it had already.
	met int
}

// add adds the nodes and relationships in a value, also those in its lists, maps and paths.
func (s *entitySet) add(v value.Value) error {
	var inner []value.Value
	switch v.Kind() {
	case value.KindNode:
		return s.addEntity(&s.nodes, v, uint64(v.NodeID()))
	case value.KindRelationship:
		return s.addEntity(&s.relationships, v, uint64(v.RelationshipID()))
	case value.KindPath:
		if err := s.context.Charge(2 * grownBytes * len(v.Path().Nodes)); err != nil {
			return err
		}
		inner = pathElements(v.Path())
	case value.KindList:
		inner = v.List()
	case value.KindMap:
		for i := range v.Map().Len() {
			_, item := v.Map().At(i)
			if err := s.add(item); err != nil {
				return err
			}
		}
	}
	for _, item := range inner {
		if err := s.add(item); err != nil {
			return err
		}
	}
	return s.context.Charge(0)
}

func (s *entitySet) addEntity(list *[]value.Value, v value.Value, id uint64) error {
	key := [2]uint64{uint64(v.Kind()), id}
	s.met++
	if s.seen[key] {
		return s.context.Charge(0)
	}
	if !exists(s.context, v) {
		return fn.Deleted(v)
	}
	if err := s.context.Charge(grownBytes + entryBytes); err != nil {
		return err
	}
	if s.seen == nil {
		s.seen = map[[2]uint64]bool{}
	}
	s.seen[key], *list = true, value.Append(*list, v)
	return nil
}

// addEnds adds the nodes at the ends of the relationships.
func (s *entitySet) addEnds() error {
	for _, v := range s.relationships {
		r, _ := s.context.Graph.Relationship(v.RelationshipID())
		if err := s.add(value.List([]value.Value{value.Node(r.Start), value.Node(r.End)})); err != nil {
			return err
		}
	}
	return nil
}

// addBetween adds the relationships between the nodes, in the order of their ids.
func (s *entitySet) addBetween() error {
	found := items{context: s.context}
	for _, node := range s.nodes {
		err := eachRelationship(s.context, node.NodeID(), []follow{{direction: graph.Outgoing}}, func(e *graph.Expansion) error {
			if !s.hasNode(e.Other()) {
				return nil
			}
			return found.add(value.Relationship(e.Relationship()))
		})
		if err != nil {
			return err
		}
	}
	ordered, err := sortedBy(s.context, found.list, value.Compare)
	if err != nil {
		return err
	}
	return s.add(ordered)
}

func (s *entitySet) hasNode(id graph.NodeID) bool {
	return s.seen[[2]uint64{uint64(value.KindNode), uint64(id)}]
}

func (s *entitySet) selection() *selection {
	return &selection{nodes: sequenceOf(s.nodes), relationships: sequenceOf(s.relationships)}
}

func sequenceOf(list []value.Value) entitySequence {
	return entitySequence{len(list), func(visit func(value.Value) error) error {
		for _, entity := range list {
			if err := visit(entity); err != nil {
				return err
			}
		}
		return nil
	}}
}

func exportData(e *export, args []value.Value) error { return e.entities("data", args[0], args[1]) }

func exportGraphMap(e *export, args []value.Value) error {
	given := settings{m: mapOrEmpty(args[0])}
	nodes := given.get("nodes", fn.List)
	relationships := given.get("relationships", fn.List)
	if given.err != nil {
		return given.err
	}
	return e.entities("graph", nodes, relationships)
}

func (e *export) entities(source string, nodes, relationships value.Value) error {
	set := entitySet{context: e.context}
	if err := cmp.Or(set.add(nodes), set.add(relationships)); err != nil {
		return err
	}
	return e.graph(source, set.selection())
}

// exportQuery is a query whose result is exported.
type exportQuery struct {
	text       string
	parameters *value.Map
	columns    []string
}

func exportResult(e *export, args []value.Value) (err error) {
	lister, ok := e.context.Queries.(fn.ColumnLister)
	switch {
	case !ok:
		return noQueries()
	case args[0].IsNull():
		return invalid("the statement cannot be null")
	}
	q := &exportQuery{text: args[0].Str(), parameters: mapOrEmpty(e.config.get("params", fn.Map))}
	if e.config.err != nil {
		return e.config.err
	}
	if q.columns, err = lister.Columns(q.text, q.parameters); err != nil {
		return err
	}
	if e.format.rows != nil {
		e.source = fmt.Sprintf("statement: cols(%d)", len(q.columns))
		return e.format.rows(e, q)
	}
	set := entitySet{context: &newAccount(e.context).Context}
	err = e.eachRow(q, set.context.Budget.(*tab), func(row []value.Value) error {
		for _, v := range row {
			if err := set.add(v); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && e.config.flag("nodesOfRelationships", false) {
		err = set.addBetween()
	}
	if err != nil {
		return err
	}
	return e.graph("statement", set.selection())
}

// eachRow runs a query. Its end undoes all that was charged or released during its rows, so what stays is charged again.
func (e *export) eachRow(q *exportQuery, stays *tab, visit func(row []value.Value) error) error {
	if err := e.scratch.release(); err != nil {
		return err
	}
	before := stays.bytes
	if err := e.context.Queries.Run(q.text, q.parameters, func(_ []string, row []value.Value) error { return visit(row) }); err != nil {
		return err
	}
	return e.context.Charge(stays.bytes - before)
}
