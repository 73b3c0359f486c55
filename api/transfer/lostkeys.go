package transfer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// No relationship says from which column an earlier import has made it. So a merge stops if a node loses a value that is the key of a node
// to which it has a relationship, unless the row itself has a link of that type.

const keepLinks = "--old-links keep"

// linksToKeys finds the relationships from nodes to those with a value. Each of its rows has a number, a node's id and the values.
const linksToKeys = "UNWIND %s AS row MATCH (a)-[x]->(b) WHERE id(a) = row[1] UNWIND [k IN keys(b) WHERE b[k] IN row[2]] AS k " +
	"RETURN collect(DISTINCT [row[0], type(x), labels(b), k])"

// change is a property of which a row replaces or deletes a value.
type change struct {
	*suspect
	property string
}

func (c *conflicts) findLostKeys(shape probeShape, p *probe) error {
	rows, err := c.query(keepLinks, fmt.Sprintf("%s AND EXISTS { (a)-->() } RETURN collect([%s, id(a), [k IN %s WHERE a[k] IS NOT NULL | [k, a[k]]]])",
		shape.match(p), shape.a.of("a"), p.propertyList()))
	var changes []change
	var literals []byte
	for i := 0; i < len(rows) && err == nil; i++ {
		s := p.rows[[3]string{spelling(rows[i][0])}]
		for _, stored := range rows[i][2].List() {
			name := stored.List()[0].Str()
			if lost := s.lost(name, stored.List()[1]); lost != nil {
				literals = fmt.Appendf(literals, "[%d,%d,%s],", len(changes), rows[i][1].Int(), list(lost))
				changes = append(changes, change{s, name})
			}
		}
		if len(literals) > probeBytes || i == len(rows)-1 && len(literals) > 0 {
			err = c.findLinksTo(changes, literals)
			changes, literals = nil, nil
		}
	}
	return err
}

// lost returns the literals of the keys that a stored property has, and the row's value lacks. The suspect may be nil.
func (s *suspect) lost(property string, stored value.Value) (literals []byte) {
	if s == nil {
		return nil
	}
	kept := map[string]bool{}
	if at, found := slices.BinarySearch(s.row.Keys, property); found {
		for _, key := range keysIn(s.row.Values[at]) {
			kept[spelling(key)] = true
		}
	} else if !slices.Contains(s.empty, property) {
		return nil
	}
	for _, key := range keysIn(stored) {
		if kind := key.Kind(); kind != value.KindNull && kind != value.KindList && kind != value.KindMap && !kept[spelling(key)] {
			literals = appendKey(literals, key)
		}
	}
	return literals
}

// keysIn returns what a link may take for keys: a value, and the items of a list, which may be a text in JSON.
func keysIn(v value.Value) []value.Value {
	items := v
	if v.Kind() == value.KindString && strings.HasPrefix(v.Str(), "[") {
		items, _ = value.FromJSON([]byte(v.Str())) // any other text has no items
	}
	if items.Kind() != value.KindList {
		return []value.Value{v}
	}
	return append([]value.Value{v}, items.List()...)
}

func (c *conflicts) findLinksTo(changes []change, literals []byte) error {
	rows, err := c.query(keepLinks, fmt.Sprintf(linksToKeys, list(literals)))
	for _, row := range rows {
		changed, linkType, labels := changes[row[0].Int()], row[1].Str(), append(row[2].List(), value.String("LABEL"))
		own := slices.IndexFunc(changed.row.Links, func(l *record.OldLinks) bool {
			return l.Type == linkType && (l.Label == "" || slices.ContainsFunc(labels, func(label value.Value) bool { return label.Str() == l.Label }))
		})
		switch {
		case own >= 0 && changed.row.Links[own].Partial && slices.Contains(changed.row.Links[own].Properties, changed.property):
			c.report(lostKeys, changed.suspect, "%s changes, but its link %s may also be that of a column about which the row says nothing: give the row all of these columns, or say %s",
				changed.property, linkType, keepLinks)
		case own < 0 && !changed.row.OnlyLinks:
			c.report(lostKeys, changed.suspect, "%s changes, and the node has a relationship %s that may have been made from it: say %s, or --link %[1]s:%[2]s:%[4]s.%s with --old-links delete; "+
				"--link none says that only the columns of other --link options have links", changed.property, linkType, keepLinks, labels[0].Str(), row[3].Str())
		}
	}
	return err
}
