package source

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// Names such as source and target only suggest that a table lists edges. Where that is doubtful, or several tables could have
// the nodes, the first values of both columns are looked for among the keys of all tables. If they are not there, the user must decide.

// An end is sampled in the first sampledEnds rows; a sample takes about sampleBytes.
const sampledEnds, sampleBytes = 200, 80

// endSamples has, by the hash of a key, the columns that have it.
type endSamples map[uint64][]*column

// weighEnds looks at the values of the columns that are named like ends.
func (p *Plan) weighEnds() error {
	labels := map[string]bool{}
	for _, t := range p.tables {
		if from, _ := t.endColumns(); t.likelyKey() != nil && from == nil {
			labels[t.likelyLabel()] = true
		}
	}
	var weighed []*table
	samples := endSamples{}
	for _, t := range p.tables {
		if from, _ := t.edgeList(); !t.plain || from == nil || t.rows == 0 || len(labels) < 2 && !t.mayBeNodes() {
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

// mayBeNodes reports whether a table with columns that are named like ends also has a sign of nodes, and no option says what it is.
func (t *table) mayBeNodes() bool {
	from, to := t.endColumns()
	said := slices.ContainsFunc([]string{"type", "type-column", "from", "to", "ends"}, func(name string) bool { return t.given.one(name) != "" })
	switch {
	case said, t.edgeListed, t.holdsLinks():
		return false
	case t.typed != nil && t.Table == nil: // the fields of JSON are sorted
		return t.likelyKey() != nil || t.column("name", "title") != nil
	}
	return slices.ContainsFunc(t.columns[:max(from.at, to.at)], func(c *column) bool {
		return c != from && c != to && c != t.column("type") && (c == t.likelyKey() || c.typ.Kind == value.KindString || idName.MatchString(c.name))
	})
}

// doubtEdges refuses a table that may have nodes or edges, unless the values of its ends are keys of other tables.
func (t *table) doubtEdges() error {
	from, to := t.edgeList()
	elsewhere := func(c *column) bool { return len(c.foundIn) > 1 || len(c.foundIn) == 1 && !c.foundIn[t] }
	if !t.plain || from == nil || t.rows == 0 || !t.mayBeNodes() || elsewhere(from) && elsewhere(to) {
		return nil
	}
	return fmt.Errorf("each row may be a relationship from %s to %s, or a node: say --type %sTYPE or --label %[3]sLABEL", from.name, to.name, t.optionScope())
}

// optionScope returns what limits an option to the file.
func (f File) optionScope() string {
	if f.Name == "" {
		return ""
	}
	return filepath.Base(f.Name) + "="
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
