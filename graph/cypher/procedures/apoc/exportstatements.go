package apoc

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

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
			w.style.relationshipVerb + " (start)-[r:" + typ + when(w.parallel, "{"+importRelationshipKey+":row.id}", "") + "]->(end) SET r += row.properties", err
	}
	n, err := w.node(v)
	text := w.style.nodeVerb + " " + n.pattern("n", "row") + w.style.nodeSet + "n += row.properties"
	if len(n.labels) > 0 {
		text += " SET n" + joinNames(n.labels, ":", "")
	}
	return text, err
}

func (w *cypherExport) group(clauses string, entities []value.Value) error {
	for part := range slices.Chunk(entities, max(w.unwindSize, 1)) {
		write := w.row
		before := "UNWIND ["
		after := "] AS row\n" + clauses + ";\n"
		if w.asParameter {
			before = ":param rows => ["
			after = "]\nUNWIND $rows AS row\n" + clauses + ";\n"
		}
		if w.unwindSize == 0 {
			write = w.statement
			before = ""
			after = ";\n"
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
		if w.parallel {
			w.add(", id: ", strconv.FormatUint(uint64(v.RelationshipID()), 10))
		}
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
	merges := w.style.relationshipVerb == "MERGE"
	w.add(" ", w.style.relationshipVerb, " (n1)-[r:", typ)
	if w.marksRelationships() {
		w.add("{", importRelationshipKey, ":", strconv.FormatUint(uint64(v.RelationshipID()), 10), "}")
	}
	if !merges && properties.Len() > 0 {
		w.add(" ")
		writeLiteral(w.text, value.MapOf(properties))
	}
	w.add("]->(n2)")
	if merges && properties.Len() > 0 {
		w.add(w.style.relationshipSet)
		writeEntries(w.text, properties, "r.", "=")
	}
	return err
}

func (w *cypherExport) nodeStatement(n *exportedNode) {
	if w.style.nodeVerb == "CREATE" {
		w.add("CREATE (", joinNames(append(n.labels, n.label), ":", ""), " {")
		writeEntries(w.text, n.rest, "", ":")
		if n.rest.Len() > 0 {
			w.add(", ")
		}
		writeEntries(w.text, n.id, "", ":")
		w.add("})")
		return
	}
	w.add("MERGE ")
	w.lookup("n", n)
	before := w.style.nodeSet
	if n.rest.Len() > 0 {
		w.add(before)
		writeEntries(w.text, n.rest, "n.", "=")
		before = ", "
	}
	if len(n.labels) > 0 {
		w.add(before, joinNames(n.labels, "n:", ", "))
	}
}
