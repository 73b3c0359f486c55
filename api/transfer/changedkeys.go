package transfer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

// An import looks up the keys of stored nodes before it writes. If it also changes such a key, a relationship may mean the node that
// had the key or the node that gets it. And the id of Neptune or GraphML is stored as id or as _id, depending on the file's other
// properties, so an earlier file may have put it elsewhere. A merge stops in both cases.

const separateImports = "import the nodes and the relationships with separate commands, in the order that you mean"

// mayChangeKey reports whether a merged node has a value or an empty cell for a property that a look-up may read.
func mayChangeKey(r *record.Record, l source.Lookup) bool {
	isRead := func(name string) bool {
		return name != r.MergeKey && (name == l.Property || l.Property == "" && strings.HasSuffix(strings.ToLower(strings.ReplaceAll(name, "_", "")), "id"))
	}
	return slices.ContainsFunc(r.Keys, isRead) || slices.ContainsFunc(r.Empty, isRead)
}

func (c *conflicts) findChangedKeys(shape probeShape, p *probe) error {
	rows, err := c.query(separateImports, fmt.Sprintf("%s WITH a AS n MATCH %s RETURN collect([%s, [k IN %s WHERE n[k] IS NOT NULL | [k, n[k]]]])",
		shape.match(p), mergeKey{label: shape.lookup.Label}.node("n"), shape.a.of("n"), keyNames(shape.lookup)))
	for _, row := range rows {
		s := p.rows[[3]string{spelling(row[0])}]
		stored := row[1].List()
		if s == nil {
			continue
		}
		for _, property := range s.changes(stored) {
			if slices.ContainsFunc(stored, func(pair value.Value) bool { return pair.List()[0].Str() == property }) {
				c.report(changedKeys, s, "the row changes %s, by which relationships of this import find their nodes: %s", property, separateImports)
			}
		}
	}
	return err
}

func (c *conflicts) findRenamedKeys(shape probeShape, p *probe) error {
	rows, err := c.query("say "+shape.keyAdvice, fmt.Sprintf("MATCH %s WHERE a._id IS NOT NULL AND (a._id IN %[2]s OR a.id IN %[2]s) RETURN collect([a._id, a.id])",
		shape.a.node("a"), list(p.keys[0])))
	for _, key := range slices.Concat(rows...) {
		if s := p.rows[[3]string{spelling(key)}]; s != nil {
			c.report(renamedKeys, s, "the database has a node with the property _id, so an earlier import may have stored this id there: say %s", shape.keyAdvice)
		}
	}
	return err
}
