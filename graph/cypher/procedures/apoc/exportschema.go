package apoc

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

func exportSchema(e *export, _ []value.Value) error {
	e.source = wholeGraph(e.context).describe("database")
	w, err := newCypherExport(e)
	if err != nil {
		return err
	}
	w.schema(func(graph.EntityKind, string) bool { return true }, false, true)
	return nil
}

// schema writes the indexes and constraints of the labels and types that are wanted. The script of a whole database always waits for its indexes.
func (w *cypherExport) schema(wanted func(graph.EntityKind, string) bool, importIDs, whole bool) {
	w.section("schemaStatements")
	indexes := slices.DeleteFunc(w.scratch.Indexes(), func(x graph.IndexDefinition) bool {
		return !slices.ContainsFunc(x.LabelsOrTypes, func(name string) bool { return wanted(x.Entity, name) })
	})
	slices.SortStableFunc(indexes, func(a, b graph.IndexDefinition) int { return cmp.Compare(a.Entity, b.Entity) })
	constraints := slices.DeleteFunc(w.scratch.Constraints(), func(x graph.ConstraintDefinition) bool { return !wanted(x.Entity, x.LabelOrType) })
	if importIDs {
		constraints = append(constraints, graph.ConstraintDefinition{Name: importConstraint, Kind: graph.Unique, LabelOrType: importLabel, Properties: []string{importKey}})
	}
	if len(indexes)+len(constraints) == 0 {
		return
	}
	w.add(w.shell.begin)
	var rules []*graph.IndexDefinition // they need their constraints
	for i := range indexes {
		switch x := &indexes[i]; {
		case x.OwningConstraint != "" || !w.style.whole:
		case x.Kind == graph.RangeIndex && x.Settings.Len() > 0:
			rules = append(rules, x)
		default:
			w.index(x)
		}
	}
	for i := range constraints {
		if w.style.whole {
			w.constraint(&constraints[i])
		}
	}
	if len(rules) > 0 { // or nodes would expire before their relationships arrive
		w.add("CALL db.expiry.pause();\n")
	}
	for _, x := range rules {
		w.index(x)
	}
	w.add(w.shell.commit, w.shell.schemaAwait)
	if w.shell.awaitsIndexes && (whole || len(indexes) > 0) {
		w.add("CALL db.awaitIndexes(", strconv.FormatInt(w.awaitSeconds, 10), ");\n")
	}
}

// fulltextDefaults are the settings of a full-text index that was created without any. APOC writes no settings, so a script has only others.
var fulltextDefaults = record("fulltext.analyzer", value.String("standard-no-stop-words"), "fulltext.eventually_consistent", value.Bool(false))

func (w *cypherExport) index(x *graph.IndexDefinition) {
	w.add("CREATE ", x.Kind.String(), " INDEX")
	if w.indexNames || x.Kind == graph.FulltextIndex || x.Kind == graph.VectorIndex { // queries use the names of these
		w.add(" ", ast.QuoteVariable(x.Name))
	}
	properties := w.target(x.Entity, "n", x.LabelsOrTypes, x.Properties)
	of := when(x.Entity == graph.NodeEntity, "n.", "rel.")
	switch {
	case x.Kind == graph.FulltextIndex:
		each := make([]string, len(x.Properties))
		for i, key := range x.Properties {
			each[i] = of + quoted(key)
		}
		w.add(" ON EACH [", strings.Join(each, ","), "]")
	case x.Kind == graph.VectorIndex && len(x.Properties) > 1: // the others are those to filter by
		w.add(" ON (", of, quoted(x.Properties[0]), ") WITH [", joinNames(x.Properties[1:], of, ", "), "]")
	default:
		w.add(" ON (", properties, ")")
	}
	if x.Settings.Len() > 0 && value.Equal(value.MapOf(x.Settings), fulltextDefaults) != value.True {
		w.add(" OPTIONS ")
		writeLiteral(w.text, record("indexConfig", value.MapOf(x.Settings)))
	}
	w.add(";\n")
}

func (w *cypherExport) constraint(x *graph.ConstraintDefinition) {
	w.add("CREATE CONSTRAINT ", ast.QuoteVariable(x.Name))
	properties := w.target(x.Entity, "node", []string{x.LabelOrType}, x.Properties)
	w.add(" REQUIRE (", properties, ") IS ", requirement(x), ";\n")
}

// requirement returns what follows IS in a constraint.
func requirement(x *graph.ConstraintDefinition) string {
	switch x.Kind {
	case graph.Exists:
		return "NOT NULL"
	case graph.Typed:
		return ":: " + x.PropertyType.String()
	case graph.Key:
		return when(x.Entity == graph.NodeEntity, "NODE KEY", "RELATIONSHIP KEY")
	}
	return "UNIQUE"
}

// target writes IF NOT EXISTS and FOR, and returns the properties as a list of expressions.
func (w *cypherExport) target(entity graph.EntityKind, variable string, over, keys []string) string {
	if w.ifNotExists {
		w.add(" IF NOT EXISTS")
	}
	if entity == graph.NodeEntity {
		w.add(" FOR (", variable, ":", joinNames(over, "", "|"), ")")
	} else {
		variable = "rel"
		w.add(" FOR ()-[rel:", joinNames(over, "", "|"), "]-()")
	}
	return joinNames(keys, variable+".", ", ")
}

func joinNames(names []string, before, between string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = before + ast.QuoteName(name)
	}
	return strings.Join(quoted, between)
}
