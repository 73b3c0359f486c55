package fn

import (
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// IDForm is a form of element ids. Users store them as text, so each tenant keeps its own.
type IDForm uint8

// The forms of element ids.
const (
	ShortIDs IDForm = iota // n:0 and r:0
	Neo4jIDs               // 4:nexus:0 and 5:nexus:0
)

// elementPrefixes has what precedes the id of a node and of a relationship. The middle part of Neo4j's form names no database, so
// that an id survives a move and a restore.
var elementPrefixes = [...][2]string{ShortIDs: {"n:", "r:"}, Neo4jIDs: {"4:nexus:", "5:nexus:"}}

// Append appends the element id of a node or a relationship.
func (f IDForm) Append(dst []byte, kind value.Kind, id uint64) []byte {
	prefix := elementPrefixes[f][btoi(kind == value.KindRelationship)]
	return strconv.AppendUint(append(dst, prefix...), id, 10)
}

// Parse reads an element id of this form. The kind is KindNull for any other text.
func (f IDForm) Parse(text string) (kind value.Kind, id uint64) {
	for i, kind := range [...]value.Kind{value.KindNode, value.KindRelationship} {
		if digits, ok := strings.CutPrefix(text, elementPrefixes[f][i]); ok && len(digits) <= 20 && (digits == "0" || !strings.HasPrefix(digits, "0")) {
			if id, err := strconv.ParseUint(digits, 10, 64); err == nil {
				return kind, id
			}
		}
	}
	return value.KindNull, 0
}

// Other returns the form that f is not.
func (f IDForm) Other() IDForm { return 1 - f }

// ParseElementID reads an element id of either form. The kind is KindNull for any other text.
func ParseElementID(text string) (kind value.Kind, id uint64) {
	kind, id = ShortIDs.Parse(text)
	if kind == value.KindNull {
		return Neo4jIDs.Parse(text)
	}
	return kind, id
}

func (c *Context) elementID(kind value.Kind, id uint64) value.Value {
	return value.String(string(c.IDForm.Append(make([]byte, 0, 32), kind, id)))
}

// CheckIDForm refuses an element id that is not of the tenant's form, also in a list. Such an id was meant to find something.
func (c *Context) CheckIDForm(v value.Value) error {
	items := []value.Value{v}
	if v.Kind() == value.KindList && v.Packed() == nil {
		items = v.List()
	}
	for _, item := range items {
		if item.Kind() != value.KindString {
			continue
		}
		if kind, id := c.IDForm.Other().Parse(item.Str()); kind != value.KindNull {
			return fault(ArgumentError, InvalidArgumentValue,
				"the element id '%s' is not of the form that this tenant's setting cypher chooses: write '%s'", item.Str(), c.elementID(kind, id).Str())
		}
	}
	return nil
}
