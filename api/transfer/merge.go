package transfer

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// An import that merges sends each node and relationship as a MERGE statement with parameters. What the database holds is looked
// at only on the leader, when the step is written, so the same files give the same steps whatever an earlier attempt wrote. An
// index on each label and key makes a statement's cost independent of the number of nodes.
//
// A key that the database lacks also finds its twin (twin.go), which then stays as it is stored. Each statement returns what it has
// merged, so that a resumed import can tell whether that is still there.

// mergeKey is the label and the property by which nodes are found.
type mergeKey struct{ label, property string }

// mergedNode is what the relationships of a node must know of it.
type mergedNode struct {
	key   *mergeKey
	value value.Value
}

// Estimates of the memory for a node beside its key, and for a relationship.
const mergedNodeBytes, mergedRelationshipBytes = 112, 48

// maxMergeKeys bounds the indexes that an import creates.
const maxMergeKeys = 256

// merger turns the entities of a pass into statements.
type merger struct {
	keys  map[mergeKey]*mergeKey
	nodes []mergedNode // by their number
	// seen has hashes of what the entities are found by. Two with the same would silently become one.
	seen  map[[2]uint64]struct{}
	seeds [2]maphash.Seed

	statement record.Record
	encoded   []byte
}

func newMerger() *merger {
	return &merger{
		keys: map[mergeKey]*mergeKey{}, seen: map[[2]uint64]struct{}{}, seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
	}
}

// keyOf returns the value of the property by which an entity is found; null if it has none.
func keyOf(r *record.Record) value.Value {
	if at, found := slices.BinarySearch(r.Keys, r.MergeKey); found {
		return r.Values[at]
	}
	return value.Null
}

// check refuses an entity that cannot be merged, or would be merged with an earlier one of the import.
func (m *merger) check(e *entry) *record.Fault {
	key := keyOf(e.Record)
	switch {
	case e.Kind == record.Relationship && (e.MergeKey == "" || !key.IsNull()):
	case len(e.Names) == 0:
		return record.Faultf(e.Line, 0, "the node has no label to merge it by: say --label LABEL")
	case e.MergeKey == "":
		return record.Faultf(e.Line, 0, "the node has no key to merge it by: name a property with --merge=KEY")
	case key.IsNull():
		return record.Faultf(e.Line, 0, "the record has no %s to merge it by", e.MergeKey)
	case len(m.keys) == maxMergeKeys && m.keys[mergeKey{e.Names[0], e.MergeKey}] == nil:
		return record.Faultf(e.Line, 0, "an import merges nodes of at most %d labels: give all one with --label", maxMergeKeys)
	}
	if key.Kind() != value.KindString && !twinOf(key).IsNull() {
		key = twinOf(key)
	}
	m.encoded = fmt.Appendf(m.encoded[:0], "%d %d %d ", e.Kind, e.ends[0], e.ends[1])
	m.encoded = value.AppendEncoded(value.AppendEncodedString(value.AppendEncodedString(m.encoded, e.Names[0]), e.MergeKey), key)
	hash := [2]uint64{maphash.Bytes(m.seeds[0], m.encoded), maphash.Bytes(m.seeds[1], m.encoded)}
	switch _, twice := m.seen[hash]; {
	case twice && e.Kind == record.Node:
		return record.Faultf(e.Line, 0, "an earlier %s has the same %s, and the two would be merged", e.Names[0], e.MergeKey)
	case twice && e.Table == "": // two links of a row that name one node say the same
		return record.Faultf(e.Line, 0, "an earlier relationship has the same ends and type, and the two would be merged: --relationship-key names what tells them apart")
	}
	m.seen[hash] = struct{}{}
	return nil
}

// merge passes on the statements for an entity that check has accepted, and returns the memory that it keeps for it.
func (m *merger) merge(e entry, good func(entry) error) (bytes int, err error) {
	s, key := &m.statement, keyOf(e.Record)
	text := ""
	if e.Kind == record.Node {
		by, err := m.index(e, good)
		if err != nil {
			return 0, err
		}
		if key.Kind() == value.KindString {
			key = value.String(strings.Clone(key.Str())) // not the whole line
		}
		m.nodes = append(m.nodes, mergedNode{by, key})
		bytes = mergedNodeBytes + value.EncodedLen(key)
		s.Reset(record.Statement, e.Line)
		text = m.mergeClauses("(", by, ")", key)
		for _, label := range e.Names[1:] {
			text += ", x:" + ast.QuoteName(label)
		}
		if e.DeletesLabels {
			text += " REMOVE x:$([label IN labels(x) WHERE NOT label IN " + quotedList(e.Names) + "])"
		}
	} else {
		s.Reset(record.Statement, e.Line)
		// An end that is missing fails the MERGE, where MATCH would leave the relationship out without a word.
		text = m.matchStart(e) + m.matchEnd("b", e.ends[1])
		bytes = mergedRelationshipBytes
		text += m.mergeClauses("(a)-[", &mergeKey{e.Names[0], e.MergeKey}, "]->(b)", key)
	}
	keys, values := e.Keys, e.Values
	if at, found := slices.BinarySearch(keys, e.MergeKey); found {
		keys = slices.Concat(keys[:at], keys[at+1:])
		values = slices.Concat(values[:at], values[at+1:])
	}
	if empty := emptyOf(e.Record); e.DeletesEmpty && len(empty) > 0 {
		keys = slices.Clone(keys)
		values = slices.Clone(values)
		for _, name := range empty {
			if at, found := slices.BinarySearch(keys, name); !found {
				keys = slices.Insert(keys, at, name)
				values = slices.Insert(values, at, value.Null)
			}
		}
	}
	s.Set("properties", value.MapOf(value.SortedMap(keys, values)))
	for _, name := range e.Blank {
		text += fmt.Sprintf(" SET x.%s = coalesce(x.%[1]s, '')", ast.QuoteName(name))
	}
	s.Names = append(s.Names, text+" RETURN x")
	return bytes, good(entry{Record: s, file: e.file, merges: e.Record})
}

// emptyOf returns a copy of Record.Empty, without the properties for which another column has a value.
func emptyOf(r *record.Record) []string {
	return slices.DeleteFunc(slices.Clone(r.Empty), func(name string) bool {
		at, found := slices.BinarySearch(r.Keys, name)
		return found && !(r.Values[at].Kind() == value.KindString && r.Values[at].Str() == "")
	})
}

// find returns how the database finds a node: by a key, or with the zero mergeKey by its id.
func (m *merger) find(n node) (mergeKey, value.Value) {
	if n&stored != 0 {
		return mergeKey{}, value.Int(int64(n &^ stored))
	}
	return *m.nodes[n].key, m.nodes[n].value
}

// deleteOldLinks returns the statement that deletes the relationships that record.OldLinks selects. They stay if the database
// has refused one of the links that replace them.
func (m *merger) deleteOldLinks(e entry) entry {
	var ids, keys []value.Value
	for _, n := range slices.Compact(slices.Sorted(slices.Values(e.kept))) {
		if by, key := m.find(n); by.label == "" {
			ids = append(ids, key)
		} else {
			keys = append(keys, value.List([]value.Value{value.String(by.label), value.String(by.property), key, twinOf(key)}))
		}
	}
	s := &m.statement
	s.Reset(record.Statement, e.Line)
	const isKept = "(id(o) IN $kept_ids OR any(k IN $kept_keys WHERE k[0] IN labels(o) AND coalesce(o[k[1]] IN k[2..], false)))"
	linkType := ast.QuoteName(e.Names[0])
	s.Names = append(s.Names, m.matchStart(e)+"WITH a WHERE COUNT { MATCH (a)-[:"+linkType+"]->(o) WHERE "+isKept+" RETURN DISTINCT o } >= size($kept_ids) + size($kept_keys) "+
		"MATCH (a)-[r:"+linkType+"]->(o:"+ast.QuoteName(e.Replaces.Label)+") WHERE NOT "+isKept+" DELETE r")
	s.Set("kept_ids", value.List(ids))
	s.Set("kept_keys", value.List(keys))
	return entry{Record: s, file: e.file}
}

func (k *mergeKey) pattern(expression string) string {
	return ":" + ast.QuoteName(k.label) + " {" + ast.QuoteName(k.property) + ": " + expression + "}"
}

// mergeClauses returns the clauses that merge x, whose pattern stands between two texts, and sets the parameters of its key.
func (m *merger) mergeClauses(before string, by *mergeKey, after string, key value.Value) string {
	const set = " SET x += $properties"
	if key.IsNull() {
		return "MERGE " + before + "x:" + ast.QuoteName(by.label) + after + set
	}
	return "MERGE " + before + "x" + by.pattern(m.storedKey("key", before, by, after, key)) + after + set
}

// storedKey sets the parameters for a key, and returns the expression that gives it as the database has it.
func (m *merger) storedKey(name, before string, by *mergeKey, after string, key value.Value) string {
	m.statement.Set(name, key)
	own := "$" + name
	other := "$" + name + "2"
	twin := twinOf(key)
	if twin.IsNull() {
		return own
	}
	m.statement.Set(name+"2", twin)
	exists := func(parameter string) string { return "EXISTS {" + before + by.pattern(parameter) + after + "}" }
	return "CASE WHEN " + exists(other) + " AND NOT " + exists(own) + " THEN " + other + " ELSE " + own + " END"
}

// matchStart is matchEnd for a, which is null for a link of a row that the database has refused.
func (m *merger) matchStart(e entry) string {
	text := m.matchEnd("a", e.ends[0])
	if e.LinkCells == nil {
		return text
	}
	m.statement.Set("a_cells", value.List(e.LinkCells))
	return text + "WHERE all(c IN $a_cells WHERE a[c[0]] = c[1] OR a[c[0]] IS NULL AND c[1] IS NULL) "
}

// matchEnd returns the clause that binds a variable to a node, and sets the parameter of that name.
func (m *merger) matchEnd(variable string, n node) string {
	if n&stored != 0 {
		m.statement.Set(variable, value.Int(int64(n&^stored)))
		return "OPTIONAL MATCH (" + variable + ") WHERE id(" + variable + ") = $" + variable + " "
	}
	by := m.nodes[n].key
	return "OPTIONAL MATCH (" + variable + by.pattern(m.storedKey(variable, "(", by, ")", m.nodes[n].value)) + ") "
}

// index returns a node's key. For the first node with it, it passes on the statements that create its index and wait for it.
func (m *merger) index(e entry, good func(entry) error) (*mergeKey, error) {
	if known := m.keys[mergeKey{e.Names[0], e.MergeKey}]; known != nil {
		return known, nil
	}
	key := &mergeKey{strings.Clone(e.Names[0]), e.MergeKey}
	m.keys[*key] = key
	create := fmt.Sprintf("CREATE INDEX IF NOT EXISTS FOR (n:%s) ON (n.%s)", ast.QuoteName(key.label), ast.QuoteName(key.property))
	if err := good(entry{Record: &record.Record{Kind: record.Schema, Line: e.Line, Names: []string{create}}, file: e.file}); err != nil {
		return nil, err
	}
	return key, good(entry{Record: &record.Record{Kind: record.Statement, Line: e.Line, Names: []string{"CALL db.awaitIndexes(300)"}}, file: e.file})
}
