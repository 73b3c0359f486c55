package interleave

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Pause is how long a statement sleeps between its reads and its writes, if it does.
const Pause = 100 * time.Millisecond

// statement is a query that returns one integer, with its effect in the model.
type statement struct {
	// text has the placeholders $previous, for the result of the previous statement, and $pause.
	text   string
	pauses bool
	// binds has the nodes without which the statement returns none. It then takes at most its guard's lock.
	binds  []int
	effect func(*run) int

	// The other fields say what the statement may do on any data.

	// locks and deletes are nodes, or none. The lock is certain unless the statement returns none.
	locks, deletes int
	// links has the relationships that it may create or delete, and keys its locks of relationships and patterns.
	links []entity
	keys  []string
	// creates is the key of a relationship that it creates and that a MERGE may look for, or "".
	creates string
	// checks is the label or type that it reads beyond what it locks, and writes the one that it changes.
	checks, writes string
}

// newStatement begins a statement that binds some nodes to a, b and c. Its body must define "result".
func newStatement(body string, effect func(*run) int, matched ...int) statement {
	var text string
	for i, id := range matched {
		text += fmt.Sprintf("MATCH (%c:Node {id: %d}) ", 'a'+i, id)
	}
	return statement{text: text + body + " RETURN coalesce(max(result), -1)", binds: matched, effect: whenExist(matched, effect), locks: none, deletes: none}
}

func (s statement) query(previous int) string {
	pause := ""
	if s.pauses {
		pause = fmt.Sprintf("CALL apoc.util.sleep(%d) ", Pause.Milliseconds())
	}
	return strings.NewReplacer("$previous", strconv.Itoa(previous), "$pause ", pause).Replace(s.text)
}

func whenExist(ids []int, effect func(*run) int) func(*run) int {
	return func(r *run) int {
		if !r.has(ids...) {
			return none
		}
		return effect(r)
	}
}

// waysToLock lock the node "guard", and leave it as it is.
var waysToLock = []string{
	"CALL apoc.lock.nodes([guard])", "SET guard.lock = true REMOVE guard.lock", "SET guard.same = true", "SET guard += {}",
}

// under returns the statement with the lock of a node before it.
func (s statement) under(id int, way string) statement {
	s.text = fmt.Sprintf("MATCH (guard:Node {id: %d}) %s WITH guard %s", id, way, s.text)
	effect := s.effect
	s.locks, s.binds = id, append([]int{id}, s.binds...)
	s.effect = whenExist([]int{id}, func(r *run) int {
		r.lock(id)
		return effect(r)
	})
	return s
}

func nothing() statement {
	return newStatement("$pause WITH 0 AS result", func(*run) int { return 0 })
}

func raise(id int) statement {
	s := newStatement("SET a.value = a.value + 1 WITH a.value AS result $pause WITH result", func(r *run) int {
		r.set(id, r.seen[id].value+1)
		return r.seen[id].value + 1
	}, id)
	s.locks = id
	return s
}

// guardedWrite is a write that depends on a check, in the same statement or in the one before.
type guardedWrite struct {
	matched []int
	// check reads something into "result", and write acts on that. read and act do the same in the model.
	check, write string
	read         func(*run) int
	act          func(r *run, checked int)
	// kind is the label or type that is checked and written.
	kind    string
	deletes int
	links   []entity
}

func (g guardedWrite) writing(s statement) statement {
	s.deletes, s.links, s.writes = g.deletes, g.links, g.kind
	return s
}

func (g guardedWrite) inOne() statement {
	s := g.writing(newStatement(g.check+" $pause "+g.write, func(r *run) int {
		checked := g.read(r)
		g.act(r, checked)
		return checked
	}, g.matched...))
	s.checks = g.kind
	return s
}

func (g guardedWrite) inTwo() (check, write statement) {
	check = newStatement(g.check+" $pause WITH result", g.read, g.matched...)
	check.checks = g.kind
	return check, g.writing(newStatement("UNWIND [$previous] AS result $pause "+g.write, func(r *run) int {
		g.act(r, r.previous)
		return r.previous
	}, g.matched...))
}

const ifZero = "FOREACH (once IN CASE result WHEN 0 THEN [1] ELSE [] END | "

// nextInvoice creates an invoice with the number after the highest.
func nextInvoice() guardedWrite {
	return guardedWrite{
		kind: invoice, deletes: none,
		check: "MATCH (i:Invoice) WITH i.value AS result ORDER BY result DESC LIMIT 1", read: (*run).highestInvoice,
		write: "CREATE (:Invoice {value: result + 1})",
		act:   func(r *run, highest int) { r.create(entity{invoice, none, none, highest + 1}) },
	}
}

// putInside puts one folder into another, unless that closes a cycle.
func putInside(child, parent int) guardedWrite {
	e := entity{inside, child, parent, 0}
	return guardedWrite{
		kind: inside, deletes: none, matched: []int{child, parent}, links: []entity{e},
		check: "WITH a, b, CASE WHEN EXISTS { (b)-[:INSIDE*]->(a) } THEN 1 ELSE 0 END AS result",
		read: func(r *run) int {
			if r.isInside(parent, child) {
				return 1
			}
			return 0
		},
		write: ifZero + "CREATE (a)-[:INSIDE]->(b))",
		act: func(r *run, cycles int) {
			if cycles == 0 {
				r.create(e)
			}
		},
	}
}

func deleteIfUnused(id int) guardedWrite {
	return guardedWrite{
		kind: node, deletes: id, matched: []int{id},
		check: "WITH a, COUNT { (a)--() } AS result", read: func(r *run) int { return len(r.relationshipsOf(id)) },
		write: ifZero + "DETACH DELETE a)",
		act: func(r *run, uses int) {
			if uses == 0 {
				r.delete(id)
			}
		},
	}
}

func deleteNode(id int) statement {
	s := newStatement("$pause DETACH DELETE a WITH 1 AS result", func(r *run) int { r.delete(id); return 1 }, id)
	s.locks, s.deletes, s.writes = id, id, node
	return s
}

func addLink(from, to int) statement { return addRelationship(link, from, to) }

func addRelationship(kind string, from, to int) statement {
	e := entity{kind, from, to, 0}
	s := newStatement("$pause CREATE (a)-[:"+kind+"]->(b) WITH 1 AS result", func(r *run) int { r.create(e); return 1 }, from, to)
	s.links, s.writes = []entity{e}, kind
	return s
}

// addMember creates what mergeMember looks for.
func addMember(from, to int) statement {
	s := addRelationship(member, from, to)
	s.creates = pairKey(member, from, to)
	effect := s.effect
	s.effect = whenExist(s.binds, func(r *run) int {
		r.claims = append(r.claims, claim{created, s.creates})
		return effect(r)
	})
	return s
}

// deleteLinks deletes the links between two nodes, and returns their number.
func deleteLinks(a, b int) statement {
	const body = "WITH COLLECT { MATCH (a)-[r:LINK]-(b) RETURN r } AS found $pause FOREACH (r IN found | DELETE r) WITH size(found) AS result"
	s := newStatement(body, func(r *run) int {
		found := r.find(func(e entity) bool { return e.kind == link && e.joins(a, b) })
		for _, id := range found {
			r.delete(id)
		}
		return len(found)
	}, a, b)
	s.links, s.keys, s.checks, s.writes = []entity{{link, a, b, 0}}, []string{pairKey(link, a, b)}, link, link
	return s
}

func (e entity) joins(a, b int) bool { return e.from == a && e.to == b || e.from == b && e.to == a }

func pairKey(kind string, a, b int) string { return fmt.Sprint(kind, " ", min(a, b), " ", max(a, b)) }

// mergeWording is one way to merge a relationship. Values are 1 or 2, and 0 for none.
type mergeWording struct {
	undirected bool
	// inPattern is the value in the pattern. onCreate and always are set after it.
	inPattern, onCreate, always int
}

func (w mergeWording) properties() string {
	if w.inPattern == 0 {
		return ""
	}
	return fmt.Sprintf(" {value: %d}", w.inPattern)
}

// merge returns a statement that merges a relationship, whose value the variable m has. It returns the number of rows.
func (w mergeWording) merge(pattern string, e entity, keys []string, matched ...int) statement {
	body := "MERGE " + pattern
	if w.onCreate != 0 {
		body += fmt.Sprint(" ON CREATE SET m.value = ", w.onCreate)
	}
	if w.always != 0 {
		body += fmt.Sprint(" SET m.value = ", w.always)
	}
	e.value = max(w.inPattern, w.onCreate, w.always)
	s := newStatement(body+" WITH a, count(*) AS result $pause WITH result", func(r *run) int {
		found := r.find(func(other entity) bool {
			return other.kind == e.kind && (w.inPattern == 0 || other.value == w.inPattern) &&
				(other.from == e.from && other.to == e.to || w.undirected && other.joins(e.from, e.to))
		})
		if len(found) == 0 {
			r.create(e)
			for _, key := range keys {
				r.claims = append(r.claims, claim{merged, key})
			}
		}
		for _, id := range found {
			if w.always != 0 {
				r.set(id, w.always)
			}
		}
		return max(len(found), 1)
	}, matched...)
	s.links, s.keys, s.checks, s.writes = []entity{e}, keys, e.kind, e.kind
	return s
}

// mergeMember merges a relationship between bound nodes. It locks the type and the nodes, whatever its wording.
func mergeMember(from, to int, w mergeWording) statement {
	arrow := "->"
	if w.undirected {
		arrow = "-"
	}
	return w.merge("(a)-[m:MEMBER"+w.properties()+"]"+arrow+"(b)", entity{member, from, to, 0}, []string{pairKey(member, from, to)}, from, to)
}

// mergePart merges a relationship with one bound node. Only patterns that differ in nothing but their values do not wait for each other.
func mergePart(from int, w mergeWording) statement {
	keys := []string{fmt.Sprint(part, " ", from, " = 1"), fmt.Sprint(part, " ", from, " = 2")}
	if w.inPattern != 0 {
		keys = slices.Clip(keys[w.inPattern-1 : w.inPattern])
	}
	return w.merge("(a)-[:PART]->(m:Part"+w.properties()+")", entity{part, from, none, 0}, keys, from)
}
