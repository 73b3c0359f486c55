package source

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Names such as source and target only suggest that a table lists edges. Where that is doubtful, or several tables could have
// the nodes, the first values of both columns are looked for among the keys of all tables.

// An end is sampled in the first sampledEnds rows; a sample takes about sampleBytes.
const sampledEnds, sampleBytes = 200, 80

// edgeWords are in the names of files that list edges.
var edgeWords = []string{"Edge", "Edges", "Edgelist", "Link", "Rel", "Relation", "Relationship", "Arc", "Connection", "Route"}

// endSamples has, by the hash of a key, the columns that have it.
type endSamples map[uint64][]*column

// weighEnds looks at the values of the columns that are named like ends.
func (p *Plan) weighEnds() error {
	labels := map[string]bool{}
	for _, t := range p.tables {
		if from, _ := t.endColumns(); t.likelyKey() != nil && (from == nil || t.looksLikeNodes()) {
			labels[t.likelyLabel()] = true
		}
	}
	var weighed []*table
	samples := endSamples{}
	for _, t := range p.tables {
		if from, _ := t.edgeList(); !t.plain || from == nil || t.rows == 0 || len(labels) < 2 && t.likelyKey() == nil && !t.looksLikeNodes() {
			continue
		}
		weighed = append(weighed, t)
		if err := cmp.Or(p.memory.borrow(len(weighed)*2*sampledEnds*sampleBytes), samples.take(t)); err != nil {
			return err
		}
	}
	if weighed == nil {
		return nil
	}
	for _, t := range p.tables {
		if err := samples.findAmongKeys(t); err != nil {
			return err
		}
	}
	for _, t := range weighed {
		if err := t.doubtEdges(samples, len(labels) > 1 || len(labels) == 1 && !labels[t.likelyLabel()]); err != nil {
			return err
		}
	}
	return nil
}

func (t *table) likelyLabel() string {
	if labels := t.givenLabels(); labels != nil {
		return labels[0]
	}
	return strings.Join(t.words(), "")
}

// likelyKey returns the column that is the id if the rows are nodes, or nil.
func (t *table) likelyKey() *column {
	if id := t.given.one("id"); id != "" || !t.plain {
		return cmp.Or(t.key, t.column(id))
	}
	return cmp.Or(t.column(t.likelyLabel()+"id", strings.Join(t.words(), "")+"id", "id"), t.nodeKey)
}

func (s endSamples) take(t *table) error {
	from, to := t.endColumns()
	from.foundIn, to.foundIn = map[*table]bool{}, map[*table]bool{}
	rows := 0
	return t.scan(func(_ int, cells []sheet.Cell) error {
		for _, c := range []*column{from, to} {
			key := t.keyIn(c, cells).Text
			if hash := xxhash.Sum64String(key); key != "" && !slices.Contains(s[hash], c) {
				s[hash] = append(s[hash], c)
			}
		}
		if t.cell(from, cells)+t.cell(to, cells) != "" {
			rows++
		}
		if rows == sampledEnds {
			return io.EOF
		}
		return nil
	})
}

func (s endSamples) findAmongKeys(t *table) error {
	key := t.likelyKey()
	if key == nil {
		return nil
	}
	return t.scan(func(_ int, cells []sheet.Cell) error {
		for _, c := range s[xxhash.Sum64String(t.keyIn(key, cells).Text)] {
			c.foundIn[t] = true
		}
		return nil
	})
}

// looksLikeNodes reports whether the columns around the ends speak against edges: the ends are no pair, or the rows have an id
// and a text that describes them.
func (t *table) looksLikeNodes() bool {
	from, to := t.endColumns()
	key, ordered := t.likelyKey(), t.typed == nil || t.Table != nil // the fields of JSON are sorted
	first, named := t.columns[0], t.column("name", "title") != nil
	kind := t.column("type", "label", "kind", "relation", "relationship", "interaction")
	describes := func(c *column) bool {
		return c != key && c != from && c != to && c != kind && c.typ.Kind == value.KindString
	}
	switch {
	case !namesEnds(from.name, to.name):
		return key != nil || named || ordered && (to.at < from.at || first != from && namedLike(first.name, identifierWords))
	case key == nil:
		return false
	case isNumber(from.typ.Kind) != isNumber(to.typ.Kind):
		return slices.ContainsFunc(t.columns, describes)
	}
	return named || ordered && slices.ContainsFunc(t.columns[:max(from.at, to.at)], describes)
}

// saidToBeEdges reports whether the format, the name or the options of a table say that it lists edges.
func (t *table) saidToBeEdges() bool {
	from, to := t.endColumns()
	return t.edgeListed || slices.ContainsFunc(t.words(), func(word string) bool { return slices.Contains(edgeWords, word) }) ||
		slices.ContainsFunc([]string{"type", "type-column", "from", "to", "ends"}, func(name string) bool {
			return t.ownOption(name) || t.given.one(name) != "" && namesEnds(from.name, to.name)
		})
}

// doubtEdges makes the rows nodes if their ends are not among the keys. Where no table has keys, a graph shows itself by a value
// that is at both ends.
func (t *table) doubtEdges(samples endSamples, othersHaveKeys bool) error {
	from, to := t.endColumns()
	elsewhere := func(c *column) bool { return len(c.foundIn) > 1 || len(c.foundIn) == 1 && !c.foundIn[t] }
	if t.saidToBeEdges() || len(from.foundIn) > 0 && len(to.foundIn) > 0 {
		return nil
	}
	if othersHaveKeys {
		t.notEdges = t.looksLikeNodes() || t.likelyKey() != nil && !elsewhere(from) && !elsewhere(to)
	} else if t.looksLikeNodes() {
		connected := false
		err := t.scan(func(_ int, cells []sheet.Cell) error {
			if connected = slices.Contains(samples[xxhash.Sum64String(t.keyIn(to, cells).Text)], from); connected {
				return io.EOF
			}
			return nil
		})
		if t.notEdges = !connected; err != nil {
			return err
		}
	}
	if t.notEdges {
		t.note("each row is a node, because the values of %s and %s are not the ids of nodes; with --from %[1]s --to %[2]s it is a relationship", from.name, to.name)
	}
	return nil
}

// foundLabel returns the label of the tables that have values of an end among their keys; "" if there are several, or none.
func (c *column) foundLabel() (label string) {
	for t := range c.foundIn {
		if t.key == nil || t.labels == nil {
			continue
		}
		if label != "" && label != t.labels[0] {
			return ""
		}
		label = t.labels[0]
	}
	return label
}
