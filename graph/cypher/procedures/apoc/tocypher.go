package apoc

import (
	"cmp"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const primitive = fn.Number | fn.Boolean | fn.Text

// cypherWriter writes values as literals and patterns.
type cypherWriter struct {
	context *fn.Context
	out     *fn.TextBuilder
	keys    nameFilter
	values  nameFilter
	// keepsKeys is true if only some keys are written. kept holds the types of which only some values are.
	keepsKeys bool
	kept      fn.Types
	// The variables of patterns.
	node, start, end, relationship string
}

func toCypher(c *fn.Context, args []value.Value) (_ value.Value, err error) {
	s := settings{m: args[1].Map()}
	w := &cypherWriter{
		context: c, out: c.NewTextBuilder(), keepsKeys: !s.get("keepKeys", fn.List).IsNull(),
		node: s.text("node"), start: s.text("start"), end: s.text("end"), relationship: s.text("relationship"),
	}
	if w.keys, err = newNameFilter(c, args[1], []string{"keepKeys"}, []string{"skipKeys"}); err != nil {
		return value.Null, err
	}
	if w.values, err = newNameFilter(c, args[1], []string{"keepValues"}, []string{"skipValues"}); err != nil || s.err != nil {
		return value.Null, cmp.Or(err, s.err)
	}
	for _, e := range w.values.include.entries {
		for _, types := range []fn.Types{primitive, fn.List, fn.Map, fn.Node, fn.Relationship, fn.Path} {
			if types.Has(e.item.Kind()) {
				w.kept |= types
			}
		}
	}
	if wanted, err := w.wants(args[0]); !wanted || err != nil {
		return value.Null, err
	}
	if err := w.write(args[0]); err != nil {
		return value.Null, err
	}
	return w.out.Value()
}

func (w *cypherWriter) wants(v value.Value) (bool, error) {
	if len(w.values.include.entries)+len(w.values.exclude.entries) == 0 {
		return true, nil
	}
	restricted := w.kept.Has(v.Kind()) || v.IsNull() && w.kept.Has(value.KindString)
	return w.values.exclude.count(v) == 0 && (!restricted || w.values.include.count(v) > 0), cmp.Or(w.context.Charge(0), w.context.Worked(v))
}

func (w *cypherWriter) write(v value.Value) error {
	switch v.Kind() {
	case value.KindString:
		w.writeString(v.Str())
	case value.KindList:
		return w.writeList(v.List())
	case value.KindPath:
		if err := w.context.Charge(2 * grownBytes * len(v.Path().Nodes)); err != nil {
			return err
		}
		return w.writeList(pathElements(v.Path()))
	case value.KindMap:
		return w.writeMap(v.Map())
	case value.KindNode, value.KindRelationship:
		return w.writeEntity(v)
	case value.KindBytes:
		return unsupported("writing bytes as Cypher", "leave them out with skipKeys")
	case value.KindNull, value.KindBool, value.KindInt, value.KindFloat:
		text, err := textOf(w.context, v)
		if err != nil {
			return err
		}
		w.out.Add(text)
	default:
		writeLiteral(w.out, v)
	}
	return w.out.Err()
}

func (w *cypherWriter) writeString(text string) {
	w.out.Add("'")
	for text != "" && w.out.Err() == nil {
		if text[0] == '\'' || text[0] == '\\' {
			w.out.Add(`\`)
		}
		end := min(len(text), readStep)
		if at := strings.IndexAny(text[1:end], `'\`); at >= 0 {
			end = at + 1
		}
		w.out.Add(text[:end])
		text = text[end:]
	}
	w.out.Add("'")
}

// writeItem writes a wanted value after a key, if it has one, and after a comma unless it is the first.
func (w *cypherWriter) writeItem(first *bool, key *string, v value.Value) error {
	if wanted, err := w.wants(v); !wanted || err != nil {
		return err
	}
	if !*first {
		w.out.Add(",")
	}
	*first = false
	if key != nil {
		w.out.Add(ast.QuoteName(*key))
		w.out.Add(":")
	}
	return w.write(v)
}

func (w *cypherWriter) writeList(list []value.Value) error {
	w.out.Add("[")
	first := true
	for _, item := range list {
		if err := w.writeItem(&first, nil, item); err != nil {
			return err
		}
	}
	w.out.Add("]")
	return w.out.Err()
}

func (w *cypherWriter) writeMap(m *value.Map) error {
	w.out.Add("{")
	first := true
	for i := range m.Len() {
		key, v := m.At(i)
		err := w.context.Charge(0)
		if err == nil && !w.keys.leavesOut(key) && w.keepsKeys == (len(w.keys.include.entries) > 0) {
			err = w.writeItem(&first, &key, v)
		}
		if err != nil {
			return err
		}
	}
	w.out.Add("}")
	return w.out.Err()
}

func (w *cypherWriter) writeEntity(v value.Value) error {
	g := w.context.Graph
	properties, err := fn.PropertiesOf(w.context, v)
	if err != nil {
		return err
	}
	if v.Kind() == value.KindNode {
		return w.writePattern("(", w.node, g.LabelStrings(v.NodeID()), properties, ")")
	}
	r, _ := g.Relationship(v.RelationshipID())
	return cmp.Or(w.writeEnd(w.start, r.Start), w.writePattern("-[", w.relationship, []string{g.TypeName(r.Type)}, properties, "]->"), w.writeEnd(w.end, r.End))
}

func (w *cypherWriter) writeEnd(variable string, node value.NodeID) error {
	if variable == "" {
		return w.writeEntity(value.Node(node))
	}
	w.out.Add("(" + ast.QuoteName(variable) + ")")
	return w.out.Err()
}

func (w *cypherWriter) writePattern(before, variable string, names []string, properties *value.Map, after string) error {
	w.out.Add(before)
	if variable != "" {
		w.out.Add(ast.QuoteName(variable))
	}
	for _, name := range names {
		w.out.Add(":" + ast.QuoteName(name))
	}
	w.out.Add(" ")
	err := w.writeMap(properties)
	w.out.Add(after)
	return cmp.Or(err, w.out.Err())
}
