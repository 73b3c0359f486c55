package mcp

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxUpsert is the maximum number of nodes, and of relationships, in a call.
	maxUpsert = 5000
	// maxGroups is the maximum number of parts in a batch.
	maxGroups = 50
)

// batch builds one query from parts, each of which runs for each of its items. One query is atomic.
type batch struct {
	parts []part
}

// part is a piece of a query and the items that it runs for, each in the variable row.
type part struct {
	text  string
	items []value.Value
}

// add adds an item to the part with this text.
func (b *batch) add(text string, item value.Value) error {
	i := slices.IndexFunc(b.parts, func(p part) bool { return p.text == text })
	if i < 0 && len(b.parts) == maxGroups {
		refused := apierror.New(apierror.BadRequest, "the call has more than %d different combinations of labels, keys and types", maxGroups)
		refused.Hint = "split it into several calls"
		return refused
	} else if i < 0 {
		i = len(b.parts)
		b.parts = append(b.parts, part{text: text})
	}
	b.parts[i].items = append(b.parts[i].items, item)
	return nil
}

// statement returns the whole query. Each part ends with a count, since otherwise a part without rows would end the
// query.
func (b *batch) statement() (string, *value.Map) {
	var query strings.Builder
	var values value.MapBuilder
	for i, p := range b.parts {
		fmt.Fprintf(&query, "UNWIND $b%d AS row %s WITH count(*) AS c%d ", i, p.text, i)
		values.Set(fmt.Sprintf("b%d", i), value.List(p.items))
	}
	query.WriteString("RETURN 1 AS done")
	return query.String(), values.Map()
}

// upsertGraph creates or updates nodes by their natural keys, and relationships between them.
func upsertGraph(w *work, a arguments) (*result, error) {
	var b batch
	keys := keyUses{}
	for _, n := range a.objects("nodes") {
		if err := n.checkKey("key"); err != nil {
			return nil, err
		}
		keys.count(n)
		w.noteDates(n.object("properties"))
		text := "MERGE (n" + n.pattern("label", "key", "k") + ") SET n += row.p"
		if more := n.texts("labels"); len(more) > 0 {
			text += " SET n" + labelPattern(more)
		}
		row := parameters("k", value.List(n.keyValues("key")), "p", value.MapOf(n.object("properties")))
		if err := cmp.Or(b.add(text, value.MapOf(row)), w.Load.Pace()); err != nil {
			return nil, err
		}
	}
	for _, r := range a.objects("relationships") {
		from := arguments{r.object("from")}
		to := arguments{r.object("to")}
		for _, end := range []arguments{from, to} {
			if err := end.checkKey("key"); err != nil {
				return nil, err
			}
			keys.count(end)
		}
		w.noteDates(r.object("properties"))
		text := "MERGE (a" + from.pattern("label", "key", "f") + ") MERGE (b" + to.pattern("label", "key", "t") + ") MERGE (a)-[r" + typePattern([]string{r.text("type")}) + "]->(b) SET r += row.p"
		row := parameters("f", value.List(from.keyValues("key")), "t", value.List(to.keyValues("key")), "p", value.MapOf(r.object("properties")))
		if err := cmp.Or(b.add(text, value.MapOf(row)), w.Load.Pace()); err != nil {
			return nil, err
		}
	}
	if len(b.parts) == 0 {
		return nil, apierror.New(apierror.BadRequest, "pass nodes or relationships")
	}
	if err := w.indexKeys(a, keys); err != nil {
		return nil, err
	}
	query, values := b.statement()
	out, err := w.query(a, query, values, 1)
	if err != nil {
		return nil, err
	}
	return withSummary(out, map[string]any{"nodes": len(a.list("nodes")), "relationships": len(a.list("relationships"))})
}

// checkKey rejects a natural key that identifies nothing.
func (a arguments) checkKey(name string) error {
	key := a.object(name)
	if key.Len() == 0 {
		return apierror.New(apierror.BadRequest, "key needs at least one property, such as {\"id\": 7}")
	}
	for i := range key.Len() {
		if property, v := key.At(i); v.IsNull() {
			return apierror.New(apierror.BadRequest, "key.%s must not be null", clip(property))
		}
	}
	return nil
}

// pattern returns a node's label and key for a pattern. The key's values are in the list row.<from>.
func (a arguments) pattern(label, key, from string) string {
	properties := a.object(key)
	terms := make([]string, properties.Len())
	for i := range terms {
		name, _ := properties.At(i)
		terms[i] = fmt.Sprintf("%s: row.%s[%d]", quote(name), from, i)
	}
	return labelPattern([]string{a.text(label)}) + " {" + strings.Join(terms, ", ") + "}"
}

func (a arguments) keyValues(key string) []value.Value {
	properties := a.object(key)
	values := make([]value.Value, properties.Len())
	for i := range values {
		_, values[i] = properties.At(i)
	}
	return values
}

// keyUses counts how often a call looks for nodes by each natural key, written as in CREATE INDEX.
type keyUses map[string]int

// indexedFrom is the number of uses from which a key gets an index. Without one, each use reads all nodes of its label.
const indexedFrom = 500

func (k keyUses) count(node arguments) {
	properties := make([]string, node.object("key").Len())
	for i := range properties {
		name, _ := node.object("key").At(i)
		properties[i] = "n." + quote(name)
	}
	k["(n:"+quote(node.text("label"))+") ON ("+strings.Join(properties, ", ")+")"]++
}

// indexKeys creates the indexes that a large call needs, and waits for them.
func (w *work) indexKeys(a arguments, keys keyUses) error {
	created := false
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if keys[key] < indexedFrom {
			continue
		}
		out, err := w.execute(a, "CREATE INDEX IF NOT EXISTS FOR "+key, nil, 0)
		if err != nil {
			return err
		}
		if out.summary.Stats.IndexesAdded > 0 {
			created = true
			w.notes = append(w.notes, "created an index FOR "+key)
		}
	}
	if !created {
		return nil
	}
	return database{w, a}.View(func(g *graph.Graph, _ func(int64) error) error {
		if g.Schema().Unbuilt(graph.NeedRanges) {
			return graph.ErrBuilding
		}
		return nil
	})
}
