package interleave

import (
	"fmt"
	"maps"
	"slices"
)

// The labels and relationship types of a case.
const (
	// node is one of the nodes that every case begins with. Its value is a counter.
	node = "Node"
	// invoice is a node without relationships. Its value is its number.
	invoice = "Invoice"

	link   = "LINK"   // is created and deleted without a check
	inside = "INSIDE" // is created after a check for cycles
	member = "MEMBER" // is merged between two nodes
	part   = "PART"   // is merged with a new node at its end, which has the value
)

// nodes is the number of nodes with the label Node. Their ids begin at 0, and the last one has no relationship at first.
const nodes = 4

// none stands for no node. It is also the result of a statement whose nodes do not exist.
const none = -1

// entity is a node or a relationship. The zero value stands for one that was deleted.
type entity struct {
	kind            string
	from, to, value int
}

func (e entity) isRelationship() bool { return e.kind != "" && e.kind != node && e.kind != invoice }

// ends returns the ends of a relationship that have the label Node.
func (e entity) ends() []int {
	switch {
	case !e.isRelationship():
		return nil
	case e.to == none:
		return []int{e.from}
	}
	return []int{e.from, e.to}
}

// graph has entities by their ids. As the changes of a transaction, it also has deleted ones.
type graph map[int]entity

// setup replaces the content of a database with initialGraph.
const setup = `MATCH (n) DETACH DELETE n WITH count(*) AS deleted
CREATE (:Node {id: 0, value: 0, same: true}), (:Node {id: 3, value: 0, same: true}), (:Invoice {value: 1}),
  (:Node {id: 1, value: 0, same: true})-[:LINK]->(:Node {id: 2, value: 0, same: true})`

func initialGraph() graph {
	g := graph{nodes: {link, 1, 2, 0}, nodes + 1: {invoice, none, none, 1}}
	for id := range nodes {
		g[id] = entity{node, id, none, 0}
	}
	return g
}

// dump is the query whose rows are the lines of a graph.
const dump = `MATCH (n:Node) RETURN 'Node ' + toString(n.id) + ' = ' + toString(n.value) AS line
UNION ALL MATCH (n:Invoice) RETURN 'Invoice ' + toString(n.value) AS line
UNION ALL MATCH (a)-[r]->(b) RETURN type(r) + ' ' + toString(a.id) + '>' + toString(coalesce(b.id, -1)) + ' = ' +
  toString(coalesce(CASE WHEN b:Part THEN b.value ELSE r.value END, 0)) AS line`

// lines describes the graph, in order.
func (g graph) lines() (lines []string) {
	for _, e := range g {
		switch e.kind {
		case node:
			lines = append(lines, fmt.Sprintf("Node %d = %d", e.from, e.value))
		case invoice:
			lines = append(lines, fmt.Sprintf("Invoice %d", e.value))
		default:
			lines = append(lines, fmt.Sprintf("%s %d>%d = %d", e.kind, e.from, e.to, e.value))
		}
	}
	slices.Sort(lines)
	return lines
}

// with returns the graph after some changes.
func (g graph) with(changes graph) graph {
	next := maps.Clone(g)
	maps.Copy(next, changes)
	maps.DeleteFunc(next, func(_ int, e entity) bool { return e == entity{} })
	return next
}

// run is one run of a statement in the model.
type run struct {
	// seen is a committed graph with the transaction's own changes. The run's changes are not in it.
	seen graph
	// previous is the result of the transaction's previous statement, and newID the id for an entity that the run creates.
	previous, newID int

	changes graph
	claims  []claim
}

func (r *run) has(ids ...int) bool {
	return !slices.ContainsFunc(ids, func(id int) bool { return r.seen[id].kind != node })
}

// find returns the ids of the entities that meet a condition.
func (r *run) find(matches func(entity) bool) (ids []int) {
	for id, e := range r.seen {
		if matches(e) {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids
}

func (r *run) relationshipsOf(id int) []int {
	return r.find(func(e entity) bool { return slices.Contains(e.ends(), id) })
}

func (r *run) highestInvoice() (number int) {
	for _, id := range r.find(func(e entity) bool { return e.kind == invoice }) {
		number = max(number, r.seen[id].value)
	}
	return number
}

// isInside reports whether a path of the type INSIDE leads from one node to another.
func (r *run) isInside(from, to int) bool {
	reached := []int{from}
	for i := 0; i < len(reached); i++ {
		for _, e := range r.seen {
			if e.kind == inside && e.from == reached[i] && !slices.Contains(reached, e.to) {
				reached = append(reached, e.to)
			}
		}
	}
	return slices.Contains(reached, to)
}

func (r *run) lock(id int) { r.claims = append(r.claims, claim{locked, entityKey(id)}) }

func (r *run) claimEnds(e entity) {
	for _, end := range e.ends() {
		r.claims = append(r.claims, claim{linked, entityKey(end)})
	}
}

func (r *run) create(e entity) {
	r.changes[r.newID] = e
	r.claimEnds(e)
}

func (r *run) set(id, value int) {
	e := r.seen[id]
	e.value = value
	r.changes[id] = e
	r.lock(id)
}

// delete deletes a relationship, or a node with its relationships.
func (r *run) delete(id int) {
	r.changes[id] = entity{}
	r.lock(id)
	r.claimEnds(r.seen[id])
	if r.seen[id].kind == node {
		r.claims = append(r.claims, claim{deleted, entityKey(id)})
		for _, relationship := range r.relationshipsOf(id) {
			r.delete(relationship)
		}
	}
}
