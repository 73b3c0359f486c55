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

// importRelationshipKey is the property that tells parallel relationships apart while the script runs.
const importRelationshipKey = "`UNIQUE IMPORT ID REL`"

// shell holds the commands of the program that will run a script.
type shell struct {
	begin, commit, schemaAwait string
	awaitsIndexes              bool
}

var shells = map[string]shell{"cypher-shell": {":begin\n", ":commit\n", "", true}, "neo4j-shell": {"BEGIN\n", "COMMIT\n", "SCHEMA AWAIT\n", false}}

// scriptStyle is what a cypherFormat does.
type scriptStyle struct {
	// nodeVerb and relationshipVerb are CREATE or MERGE. Without a nodeVerb, the nodes exist already.
	nodeVerb, relationshipVerb string
	// nodeSet and relationshipSet begin the clause that sets properties after a MERGE.
	nodeSet, relationshipSet string
	// whole is false for a script that adds to a database, and neither creates a schema nor cleans up.
	whole bool
}

var scriptStyles = map[string]scriptStyle{
	"create": {"CREATE", "CREATE", " SET ", " SET ", true}, "updateAll": {"MERGE", "MERGE", " SET ", " SET ", true},
	"addStructure": {"MERGE", "CREATE", " ON CREATE SET ", " SET ", false}, "updateStructure": {"", "MERGE", "", " ON CREATE SET ", false},
}

// cypherExport writes the script of an export.
type cypherExport struct {
	*export
	shell shell
	style scriptStyle
	// separate puts each part of the script into a column of its own. parallel tells relationships with the same type and ends apart.
	separate, parallel bool
	// asParameter sets the rows of an UNWIND with a command of the shell.
	asParameter bool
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
		export: e, shell: shells[s.choice("format", "cypher-shell", "neo4j-shell", "plain")], unique: map[string][]string{},
		style:        scriptStyles[s.choice("cypherFormat", "create", "updateAll", "addStructure", "updateStructure")],
		parallel:     s.flag("multipleRelationshipsWithType", false),
		awaitSeconds: s.number("awaitForIndexes", 300), indexNames: s.flag("saveIndexNames", false), ifNotExists: s.flag("ifNotExists", false),
	}
	optimizations := settings{m: mapOrEmpty(s.get("useOptimizations", fn.Map))}
	if kind := optimizations.choice("type", "UNWIND_BATCH", "UNWIND_BATCH_PARAMS", "NONE"); kind != "NONE" {
		w.asParameter = kind == "UNWIND_BATCH_PARAMS" && w.shell == shells["cypher-shell"]
		w.unwindSize = int(optimizations.number("unwindBatchSize", 20))
		if w.unwindSize < 1 {
			s.fail(invalid("unwindBatchSize must be at least 1"))
		}
	}
	if err := cmp.Or(s.err, optimizations.err, e.context.CheckSchemaAccess()); err != nil {
		return nil, err
	}
	for _, x := range e.scratch.Constraints() {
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
	text := "(" + variable + ":" + ast.QuoteName(n.label) + "{"
	fields := n.inRow()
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
	if w.separate = e.config.flag("separateFiles", false); w.separate {
		e.texts = nil
	}
	used, unidentified, err := w.survey(s)
	err = cmp.Or(err, e.config.err)
	if err != nil {
		return err
	}
	// As in APOC, nodes in an UNWIND come after the schema, and single ones before it.
	if w.unwindSize == 0 {
		err = w.writeNodes(s)
	}
	w.schema(func(entity graph.EntityKind, name string) bool { return s.whole || used[entity][name] }, unidentified > 0, s.whole)
	if w.unwindSize > 0 {
		err = w.writeNodes(s)
	}
	w.section("relationshipStatements")
	if err == nil {
		err = w.inBatches(s.relationships)
	}
	if err == nil {
		w.cleanUp(unidentified, s.relationships.count)
	}
	return err
}

// section begins a part of the script.
func (w *cypherExport) section(column string) {
	if w.separate {
		w.begin(column)
	}
}

func (w *cypherExport) writeNodes(s *selection) error {
	w.section("nodeStatements")
	if w.style.nodeVerb == "" {
		return nil
	}
	return w.inBatches(s.nodes)
}

// cleanUp removes what identified nodes and relationships while the script ran.
func (w *cypherExport) cleanUp(nodes int64, relationships int) {
	w.section("cleanupStatements")
	label := ast.QuoteName(importLabel)
	key := ast.QuoteName(importKey)
	limit := strconv.FormatInt(w.batchSize, 10)
	for left := nodes; w.style.whole && left > 0 && w.text.Err() == nil; left -= w.batchSize {
		w.add(w.shell.begin, "MATCH (n:", label, ")  WITH n LIMIT ", limit, " REMOVE n:", label, " REMOVE n.", key, ";\n", w.shell.commit)
	}
	if w.style.whole && nodes > 0 {
		w.add(w.shell.begin, "DROP CONSTRAINT ", importConstraint, ";\n", w.shell.commit)
	}
	for left := int64(relationships); w.marksRelationships() && left > 0 && w.text.Err() == nil; left -= w.batchSize {
		w.add(w.shell.begin, "MATCH ()-[r]->() WHERE r.", importRelationshipKey, " IS NOT NULL WITH r LIMIT ", limit, " REMOVE r.", importRelationshipKey, ";\n", w.shell.commit)
	}
}

func (w *cypherExport) marksRelationships() bool {
	return w.parallel && (w.unwindSize > 0 || w.style.relationshipVerb == "MERGE")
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
	groups := map[string][]value.Value{}
	seen := 0
	return entities.each(func(v value.Value) error {
		clauses, err := w.clauses(v)
		bytes := grownBytes
		if groups[clauses] == nil {
			order = append(order, clauses)
			bytes = bytes + 2*entryBytes + len(clauses)
		}
		if err := cmp.Or(err, held.Charge(bytes), w.scratch.release()); err != nil {
			return err
		}
		groups[clauses] = value.Append(groups[clauses], v)
		seen++
		if seen < entities.count && int64(seen)%w.batchSize != 0 {
			return nil
		}
		w.add(w.shell.begin)
		for _, clauses := range order {
			if err := w.group(clauses, groups[clauses]); err != nil {
				return err
			}
		}
		w.add(w.shell.commit)
		order = nil
		groups = map[string][]value.Value{}
		return cmp.Or(held.release(), w.flush())
	})
}
