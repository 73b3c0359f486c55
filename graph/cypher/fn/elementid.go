package fn

import (
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
	"github.com/hivellm/nexus/graph/value"
)

// elementPrefixes has what precedes the id of a node and of a relationship, in Nexus's dialect and in Neo4j's. The middle part names
// no database, so that an id survives a move and a restore.
var elementPrefixes = [2][2]string{{"n:", "r:"}, {"4:nexus:", "5:nexus:"}}

// AppendElementID appends the element id of a node or a relationship.
func AppendElementID(dst []byte, d dialect.Dialect, kind value.Kind, id uint64) []byte {
	prefix := elementPrefixes[btoi(d.Has(dialect.ElementIDs))][btoi(kind == value.KindRelationship)]
	return strconv.AppendUint(append(dst, prefix...), id, 10)
}

// ParseElementID reads an element id of either dialect. The kind is KindNull for any other text.
func ParseElementID(text string) (kind value.Kind, id uint64) {
	for _, prefixes := range elementPrefixes {
		for i, kind := range [...]value.Kind{value.KindNode, value.KindRelationship} {
			if digits, ok := strings.CutPrefix(text, prefixes[i]); ok && len(digits) <= 20 && (digits == "0" || !strings.HasPrefix(digits, "0")) {
				if id, err := strconv.ParseUint(digits, 10, 64); err == nil {
					return kind, id
				}
			}
		}
	}
	return value.KindNull, 0
}

func (c *Context) elementID(kind value.Kind, id uint64) value.Value {
	return value.String(string(AppendElementID(make([]byte, 0, 32), c.Dialect, kind, id)))
}

// ownForm returns the index of the dialect in elementPrefixes.
func (c *Context) ownForm() int { return btoi(c.Dialect.Has(dialect.ElementIDs)) }

// hasForm reports whether a value, or an item of it, begins like an element id of a form.
func hasForm(form int, v value.Value) bool {
	if v.Kind() == value.KindList && v.Packed() == nil {
		return slices.ContainsFunc(v.List(), func(item value.Value) bool { return hasForm(form, item) })
	}
	prefixes := &elementPrefixes[form]
	return v.Kind() == value.KindString && (strings.HasPrefix(v.Str(), prefixes[0]) || strings.HasPrefix(v.Str(), prefixes[1]))
}

// inForm converts an element id, or those in a list, to a form. It returns any other value as it is.
func (c *Context) inForm(form int, v value.Value) (value.Value, error) {
	if !hasForm(1-form, v) {
		return v, nil
	} else if v.Kind() == value.KindList {
		items := v.List()
		return c.ListOf(len(items), func(i int) (value.Value, error) { return c.inForm(form, items[i]) })
	}
	if kind, id := ParseElementID(v.Str()); kind != value.KindNull {
		v = value.String(elementPrefixes[form][btoi(kind == value.KindRelationship)] + strconv.FormatUint(id, 10))
	}
	return v, nil
}

// OwnElementID converts an element id of the other dialect. It returns any other value as it is.
func (c *Context) OwnElementID(v value.Value) value.Value {
	if v.Kind() == value.KindString && hasForm(1-c.ownForm(), v) {
		if kind, id := ParseElementID(v.Str()); kind != value.KindNull {
			return c.elementID(kind, id)
		}
	}
	return v
}

// OwnElementIDs is like OwnElementID, but also converts those in a list.
func (c *Context) OwnElementIDs(v value.Value) (value.Value, error) {
	return c.inForm(c.ownForm(), v)
}

// SoughtElementID returns a value with its element ids in the form that MERGE looks for now.
func (c *Context) SoughtElementID(bit uint, v value.Value) (value.Value, error) {
	if c.OtherForms&bit == 0 {
		return v, nil
	} else if hasForm(c.ownForm(), v) {
		return c.inForm(1-c.ownForm(), v)
	}
	return c.inForm(c.ownForm(), v)
}

// BothForms returns the list of a value with its element ids in one form, and in the other.
func (c *Context) BothForms(v value.Value) (value.Value, error) {
	return c.ListOf(2, func(form int) (value.Value, error) { return c.inForm(form, v) })
}

// BothFormsOfItems is BothForms for each item of a list. Any other value counts as a list of one.
func (c *Context) BothFormsOfItems(v value.Value) (value.Value, error) {
	if v.IsNull() {
		return value.List(nil), nil
	}
	items := AsList(v).List()
	return c.ListOf(2*len(items), func(i int) (value.Value, error) { return c.inForm(i%2, items[i/2]) })
}

// Labels returns the labels of a node in the order of a dialect.
func Labels(g *graph.Graph, d dialect.Dialect, id value.NodeID) []string {
	if !d.Has(dialect.LabelOrder) {
		return g.LabelStrings(id)
	}
	ids := g.NodeLabels(id, make([]graph.Label, 0, 8))
	slices.Sort(ids)
	names := make([]string, len(ids))
	for i, label := range ids {
		names[i] = g.LabelName(label)
	}
	return names
}
