package transfer

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// No relationship says from which column an earlier import has made it, and neither that column nor the key that it names need be stored.
// So a merge stops if a row changes a node that has a relationship to another, unless the row itself has a link of that type.

const keepLinks = "--old-links keep"

func (c *conflicts) findLostKeys(shape probeShape, p *probe) error {
	rows, err := c.query("say "+keepLinks, fmt.Sprintf("%s AND EXISTS { (a)--() } OPTIONAL MATCH (a)-[x]->(b) "+
		"WITH a, collect(DISTINCT CASE WHEN x IS NOT NULL THEN [type(x), labels(b)] END) AS links "+
		"RETURN collect([%s, links, [k IN %s WHERE a[k] IS NOT NULL | [k, a[k]]], EXISTS { (a)<--() }])", shape.match(p), shape.a.of("a"), p.propertyList()))
	changed := map[string][]*suspect{} // by property, the rows whose nodes have incoming relationships
	for _, row := range rows {
		s := p.rows[[3]string{spelling(row[0])}]
		if s == nil {
			continue
		}
		for _, property := range s.changes(row[2].List()) {
			for _, link := range row[1].List() {
				c.checkChange(s, property, link.List()[0].Str(), link.List()[1])
			}
			if !s.row.OnlyLinks && row[3].Bool() {
				changed[property] = append(changed[property], s)
			}
		}
	}
	for _, property := range slices.Sorted(maps.Keys(changed)) {
		if err == nil {
			err = c.findNamedStarts(shape, p, property, changed[property])
		}
	}
	return err
}

// findNamedStarts reports a changed property whose stored value may be the key of a node that has a relationship to the row's node. A table
// of relationships may have made that from the same column.
func (c *conflicts) findNamedStarts(shape probeShape, p *probe, property string, changing []*suspect) error {
	rows, err := c.query("say "+keepLinks, fmt.Sprintf("%s MATCH (a)<-[x]-(b) WHERE any(k IN keys(b) WHERE toStringOrNull(b[k]) = toStringOrNull(a.%s)) "+
		"RETURN collect(DISTINCT [%s, type(x)])",
		shape.match(p), ast.QuoteName(property), shape.a.of("a")))
	for _, row := range rows {
		if s := p.rows[[3]string{spelling(row[0])}]; slices.Contains(changing, s) {
			c.report(lostKeys, s, "%s changes, and a node that has its stored value has a relationship %s to the row's node: delete that with a query first, or say %s",
				property, row[1].Str(), keepLinks)
		}
	}
	return err
}

// changes returns the properties that the row adds, replaces or deletes, given pairs of the stored names and values.
func (s *suspect) changes(stored []value.Value) (changed []string) {
	spellings := map[string]string{}
	for _, pair := range stored {
		spellings[pair.List()[0].Str()] = spelling(pair.List()[1])
	}
	for at, name := range s.row.Keys {
		if spellings[name] != spelling(s.row.Values[at]) {
			changed = append(changed, name)
		}
	}
	return append(changed, slices.DeleteFunc(slices.Clone(s.empty), func(name string) bool { return spellings[name] == "" })...)
}

// checkChange reports a changed property from which the stored relationships of a type, to nodes with some labels, may have been made.
func (c *conflicts) checkChange(s *suspect, property, linkType string, labels value.Value) {
	own := slices.IndexFunc(s.row.Links, func(l *record.OldLinks) bool {
		return l.Type == linkType && (l.Label == "" || mergeKey{label: l.Label}.isAmong(labels))
	})
	switch {
	case own >= 0 && s.row.Links[own].Partial && slices.Contains(s.row.Links[own].Properties, property):
		c.report(lostKeys, s, "%s changes, but its link %s may also be that of a column about which the row says nothing: give the row all of these columns, or say %s",
			property, linkType, keepLinks)
	case own < 0 && slices.ContainsFunc(s.row.Links, func(l *record.OldLinks) bool { return l.Type == linkType }) && !s.row.OnlyLinks:
		c.report(lostKeys, s, "the row changes a node whose relationship %s leads to another label than the row's link, so no merge deletes it: delete it with a query first, or say %s to have both",
			linkType, keepLinks)
	case own < 0 && !s.row.OnlyLinks:
		c.report(lostKeys, s, "the row changes a node that has a relationship %s, which may have been made from a column such as %s: say %s, or --link none if only the columns of other --link options "+
			"have links, or --link COLUMN:%[1]s:LABEL.KEY with --old-links delete", linkType, property, keepLinks)
	}
}
