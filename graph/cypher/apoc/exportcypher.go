package apoc

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// A node that no constraint identifies has this label and property while the script runs.
const importLabel, importKey, importConstraint = "UNIQUE IMPORT LABEL", "UNIQUE IMPORT ID", "UNIQUE_IMPORT_NAME"

// shell holds the commands of the program that will run a script.
type shell struct {
	begin, commit, schemaAwait string
	awaitsIndexes              bool
}

var shells = map[string]shell{"cypher-shell": {":begin\n", ":commit\n", "", true}, "neo4j-shell": {"BEGIN\n", "COMMIT\n", "SCHEMA AWAIT\n", false}}

// cypherExport writes the script of an export.
type cypherExport struct {
	*export
	shell shell
	// verb is CREATE or MERGE.
	verb string
	// unwindSize is the number of entities in an UNWIND; 0 for a statement for each.
	unwindSize              int
	awaitSeconds            int64
	indexNames, ifNotExists bool
	// unique maps labels to the fewest keys that identify their nodes.
	unique map[string][]string
}

func newCypherExport(e *export) (*cypherExport, error) {
	s := &e.config
	w := &cypherExport{
		export: e, shell: shells[s.choice("format", "cypher-shell", "neo4j-shell", "plain")], verb: "CREATE", unique: map[string][]string{},
		awaitSeconds: s.number("awaitForIndexes", 300), indexNames: s.flag("saveIndexNames", false), ifNotExists: s.flag("ifNotExists", false),
	}
	if s.choice("cypherFormat", "create", "updateAll") == "updateAll" {
		w.verb = "MERGE"
	}
	optimizations := settings{m: mapOrEmpty(s.get("useOptimizations", fn.Map))}
	if optimizations.choice("type", "UNWIND_BATCH", "NONE") != "NONE" {
		if w.unwindSize = int(optimizations.number("unwindBatchSize", 20)); w.unwindSize < 1 {
			s.fail(invalid("unwindBatchSize must be at least 1"))
		}
	}
	if err := cmp.Or(s.err, optimizations.err, e.context.CheckSchemaAccess()); err != nil {
		return nil, err
	}
	for _, x := range e.scratch.Graph.Constraints() {
		known, ok := w.unique[x.LabelOrType]
		identifies := x.Entity == graph.NodeEntity && (x.Kind == graph.Unique || x.Kind == graph.Key)
		if identifies && (!ok || len(x.Properties) < len(known)) && !slices.Contains(x.Properties, "properties") { // a field of UNWIND's rows
			w.unique[x.LabelOrType] = x.Properties
		}
	}
	return w, nil
}

// exportedNode is a node, divided into what identifies it and the rest.
type exportedNode struct {
	label    string
	labels   []string
	id, rest *value.Map
}

func (w *cypherExport) node(v value.Value) (n exportedNode, err error) {
	if n.rest, err = fn.PropertiesOf(&w.scratch.Context, v); err != nil {
		return n, err
	}
	if n.labels, err = w.labelsOf(v); err != nil {
		return n, err
	}
	lacks := func(key string) bool {
		v, _ := n.rest.Lookup(key)
		return value.Equal(v, v) != value.True // MATCH finds neither null nor NaN
	}
	for i, label := range n.labels {
		keys, ok := w.unique[label]
		if !ok || slices.ContainsFunc(keys, lacks) {
			continue
		}
		if err := w.scratch.Charge(n.rest.Len() * mapEntryBytes); err != nil {
			return n, err
		}
		var id, rest value.MapBuilder
		for at := range n.rest.Len() {
			if key, v := n.rest.At(at); slices.Contains(keys, key) {
				id.Set(key, v)
			} else {
				rest.Set(key, v)
			}
		}
		return exportedNode{label, slices.Delete(n.labels, i, i+1), id.Map(), rest.Map()}, nil
	}
	n.label, n.id = importLabel, record(importKey, value.Int(int64(v.NodeID()))).Map()
	return n, nil
}

// inRow returns the identifying properties as a row of UNWIND has them.
func (n *exportedNode) inRow() *value.Map {
	if id, ok := n.id.Lookup(importKey); ok && n.label == importLabel {
		return record("_id", id).Map()
	}
	return n.id
}

// pattern returns a pattern that takes the identifying properties from a map.
func (n *exportedNode) pattern(variable, from string) string {
	text, fields := "("+variable+":"+ast.QuoteName(n.label)+"{", n.inRow()
	for i := range n.id.Len() {
		key, _ := n.id.At(i)
		field, _ := fields.At(i)
		if i > 0 {
			text += ", "
		}
		text += ast.QuoteName(key) + ": " + from + "." + ast.QuoteName(field)
	}
	return text + "})"
}

// lookup writes a pattern with the values of the identifying properties.
func (w *cypherExport) lookup(variable string, n *exportedNode) {
	w.add("(", variable, ":", ast.QuoteName(n.label))
	writeLiteral(w.text, value.MapOf(n.id))
	w.add(")")
}

func writeCypher(e *export, s *selection) error {
	w, err := newCypherExport(e)
	if err != nil {
		return err
	}
	used, unidentified, err := w.survey(s)
	if err != nil {
		return err
	}
	w.schema(func(entity graph.EntityKind, name string) bool { return s.whole || used[entity][name] }, unidentified > 0)
	for _, entities := range []entitySequence{s.nodes, s.relationships} {
		if err := w.inBatches(entities); err != nil {
			return err
		}
	}
	label, key := ast.QuoteName(importLabel), ast.QuoteName(importKey)
	for left := unidentified; left > 0 && w.text.Err() == nil; left -= e.batchSize {
		w.add(w.shell.begin, "MATCH (n:", label, ")  WITH n LIMIT ", strconv.FormatInt(e.batchSize, 10), " REMOVE n:", label, " REMOVE n.", key, ";\n", w.shell.commit)
	}
	if unidentified > 0 {
		w.add(w.shell.begin, "DROP CONSTRAINT ", importConstraint, ";\n", w.shell.commit)
	}
	return nil
}

// survey returns the labels and types of a selection, and how many of its nodes no constraint identifies.
func (w *cypherExport) survey(s *selection) (used [2]map[string]bool, unidentified int64, err error) {
	used = [2]map[string]bool{{}, {}}
	note := func(entity graph.EntityKind, names ...string) error {
		known := len(used[entity])
		for _, name := range names {
			used[entity][name] = true
		}
		return cmp.Or(w.context.Charge((len(used[entity])-known)*entryBytes), w.scratch.release())
	}
	err = s.nodes.each(func(v value.Value) error {
		n, err := w.node(v)
		if n.label == importLabel {
			unidentified++
		}
		return cmp.Or(err, note(graph.NodeEntity, append(n.labels, n.label)...))
	})
	if err != nil {
		return used, 0, err
	}
	return used, unidentified, s.relationships.each(func(v value.Value) error {
		r, _ := w.scratch.Graph.Relationship(v.RelationshipID())
		return note(graph.RelationshipEntity, w.scratch.Graph.TypeName(r.Type))
	})
}

// inBatches writes entities in transactions. Within one, those that need the same clauses share an UNWIND.
func (w *cypherExport) inBatches(entities entitySequence) error {
	held := newAccount(w.context)
	var order []string
	groups, seen := map[string][]value.Value{}, 0
	return entities.each(func(v value.Value) error {
		clauses, err := w.clauses(v)
		bytes := grownBytes
		if groups[clauses] == nil {
			order, bytes = append(order, clauses), bytes+2*entryBytes+len(clauses)
		}
		if err := cmp.Or(err, held.Charge(bytes), w.scratch.release()); err != nil {
			return err
		}
		groups[clauses] = value.Append(groups[clauses], v)
		if seen++; seen < entities.count && int64(seen)%w.batchSize != 0 {
			return nil
		}
		w.add(w.shell.begin)
		for _, clauses := range order {
			if err := w.group(clauses, groups[clauses]); err != nil {
				return err
			}
		}
		w.add(w.shell.commit)
		order, groups = nil, map[string][]value.Value{}
		return cmp.Or(held.release(), w.flush())
	})
}

// ends returns the nodes and the quoted type of a relationship.
func (w *cypherExport) ends(v value.Value) (start, end exportedNode, typ string, err error) {
	r, _ := w.scratch.Graph.Relationship(v.RelationshipID())
	if start, err = w.node(value.Node(r.Start)); err == nil {
		end, err = w.node(value.Node(r.End))
	}
	return start, end, ast.QuoteName(w.scratch.Graph.TypeName(r.Type)), err
}

// clauses returns what follows the UNWIND of an entity; "" if there is no UNWIND.
func (w *cypherExport) clauses(v value.Value) (string, error) {
	if w.unwindSize == 0 {
		return "", nil
	}
	if v.Kind() == value.KindRelationship {
		start, end, typ, err := w.ends(v)
		return "MATCH " + start.pattern("start", "row.start") + "\nMATCH " + end.pattern("end", "row.end") + "\n" +
			w.verb + " (start)-[r:" + typ + "]->(end) SET r += row.properties", err
	}
	n, err := w.node(v)
	text := w.verb + " " + n.pattern("n", "row") + " SET n += row.properties"
	if len(n.labels) > 0 {
		text += " SET n" + joinNames(n.labels, ":", "")
	}
	return text, err
}

func (w *cypherExport) group(clauses string, entities []value.Value) error {
	for part := range slices.Chunk(entities, max(w.unwindSize, 1)) {
		write, before, after := w.row, "UNWIND [", "] AS row\n"+clauses+";\n"
		if w.unwindSize == 0 {
			write, before, after = w.statement, "", ";\n"
		}
		for _, v := range part {
			w.add(before)
			properties, err := w.count(v)
			if err = cmp.Or(err, checkLiterals(properties)); err == nil {
				err = write(v, properties)
			}
			if err := cmp.Or(err, w.wrote()); err != nil {
				return err
			}
			before = ", "
		}
		w.add(after)
	}
	return nil
}

// row writes an entity as an item of UNWIND.
func (w *cypherExport) row(v value.Value, properties *value.Map) error {
	if v.Kind() == value.KindNode {
		n, err := w.node(v)
		if err != nil {
			return err
		}
		w.add("{")
		writeEntries(w.text, n.inRow(), "", ":")
		properties = n.rest
	} else {
		start, end, _, err := w.ends(v)
		if err != nil {
			return err
		}
		w.add("{start: ")
		writeLiteral(w.text, value.MapOf(start.inRow()))
		w.add(", end: ")
		writeLiteral(w.text, value.MapOf(end.inRow()))
	}
	w.add(", properties:")
	writeLiteral(w.text, value.MapOf(properties))
	w.add("}")
	return nil
}

// statement writes an entity as a statement of its own.
func (w *cypherExport) statement(v value.Value, properties *value.Map) error {
	if v.Kind() == value.KindNode {
		n, err := w.node(v)
		w.nodeStatement(&n)
		return err
	}
	start, end, typ, err := w.ends(v)
	w.add("MATCH ")
	w.lookup("n1", &start)
	w.add(", ")
	w.lookup("n2", &end)
	w.add(" ", w.verb, " (n1)-[r:", typ)
	if w.verb == "CREATE" && properties.Len() > 0 {
		w.add(" ")
		writeLiteral(w.text, value.MapOf(properties))
	}
	w.add("]->(n2)")
	if w.verb == "MERGE" && properties.Len() > 0 {
		w.add(" SET ")
		writeEntries(w.text, properties, "r.", "=")
	}
	return err
}

func (w *cypherExport) nodeStatement(n *exportedNode) {
	if w.verb == "CREATE" {
		w.add("CREATE (", joinNames(append(n.labels, n.label), ":", ""), " {")
		if writeEntries(w.text, n.rest, "", ":"); n.rest.Len() > 0 {
			w.add(", ")
		}
		writeEntries(w.text, n.id, "", ":")
		w.add("})")
		return
	}
	w.add("MERGE ")
	w.lookup("n", n)
	before := " SET "
	if n.rest.Len() > 0 {
		w.add(before)
		writeEntries(w.text, n.rest, "n.", "=")
		before = ", "
	}
	if len(n.labels) > 0 {
		w.add(before, joinNames(n.labels, "n:", ", "))
	}
}
