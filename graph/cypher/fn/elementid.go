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

// isForeignID reports whether a value begins like an element id of the other dialect.
func (c *Context) isForeignID(v value.Value) bool {
	other := &elementPrefixes[1-btoi(c.Dialect.Has(dialect.ElementIDs))]
	return v.Kind() == value.KindString && (strings.HasPrefix(v.Str(), other[0]) || strings.HasPrefix(v.Str(), other[1]))
}

// OwnElementID converts an element id of the other dialect. It returns any other value as it is.
func (c *Context) OwnElementID(v value.Value) value.Value {
	if c.isForeignID(v) {
		if kind, id := ParseElementID(v.Str()); kind != value.KindNull {
			return c.elementID(kind, id)
		}
	}
	return v
}

// OwnElementIDs is like OwnElementID, but also converts those in a list.
func (c *Context) OwnElementIDs(v value.Value) (value.Value, error) {
	if v.Kind() != value.KindList || v.Packed() != nil {
		return c.OwnElementID(v), nil
	}
	if v != c.lastIDs[0] { // each row often has the same list
		converted, items := v, v.List()
		if slices.ContainsFunc(items, c.isForeignID) {
			var err error
			if converted, err = c.ListOf(len(items), func(i int) (value.Value, error) { return c.OwnElementID(items[i]), nil }); err != nil {
				return v, err
			}
		}
		c.lastIDs = [2]value.Value{v, converted}
	}
	return c.lastIDs[1], nil
}

// SoughtElementID returns an element id, or null, in the form that MERGE looks for now.
func (c *Context) SoughtElementID(bit uint, v value.Value) value.Value {
	if c.OtherForms&bit == 0 || v.IsNull() {
		return v
	}
	return inForm(1-btoi(c.Dialect.Has(dialect.ElementIDs)), v)
}

func inForm(form int, elementID value.Value) value.Value {
	kind, id := ParseElementID(elementID.Str())
	return value.String(elementPrefixes[form][btoi(kind == value.KindRelationship)] + strconv.FormatUint(id, 10))
}

// BothElementIDs returns a list of both forms of an element id, or of those in a list.
func (c *Context) BothElementIDs(v value.Value) (value.Value, error) {
	if v.IsNull() {
		return value.List(nil), nil
	} else if v == c.lastForms[0] { // each row often has the same list
		return c.lastForms[1], nil
	}
	ids := []value.Value{v}
	if v.Kind() == value.KindList {
		ids = v.List()
	}
	forms, err := c.ListOf(2*len(ids), func(i int) (value.Value, error) {
		if ids[i/2].IsNull() {
			return value.Null, nil
		}
		return inForm(i%2, ids[i/2]), nil
	})
	if err == nil {
		c.lastForms = [2]value.Value{v, forms}
	}
	return forms, err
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
