package migration

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// MarkerLabel marks the nodes in which "nexus tenant each --once" of 0.23.0 kept its progress. They are adopted, and never written.
const MarkerLabel = "__NexusMigration"

// DeleteMarkers is the statement of a step that runs none of a script.
const DeleteMarkers = "MATCH (m:" + MarkerLabel + ") DETACH DELETE m"

// marker is the content of such a node. applied is -1 if that is damaged.
type marker struct {
	name, checksum      string
	applied, statements int
	updatedMs           int64 // 0 if unknown
}

// markersOf returns the markers of a version, and one more than a list can have at most.
func markersOf(g *graph.Graph) (list []marker) {
	label, known := g.Label(MarkerLabel)
	if !known {
		return nil
	}
	nodes := g.NodesWithLabel(label)
	for id, ok := nodes.Next(); ok && len(list) <= MaxScripts; id, ok = nodes.Next() {
		f := fields{of: func(key string) value.Value { return graph.ScalarProperty(g, id, key) }}
		m := marker{f.text("name"), f.text("checksum"), int(f.integer("applied")), int(f.integer("statements")), 0}
		if updated := f.of("updated"); updated.Kind() == value.KindDateTime {
			m.updatedMs = updated.DateTime().EpochSeconds*1000 + int64(updated.DateTime().Nano/1e6)
		}
		if f.bad || m.applied > m.statements {
			m.applied = -1
		}
		list = append(list, m)
	}
	return list
}

// fields reads properties. bad is set once a field is missing or of another type.
type fields struct {
	of  func(key string) value.Value
	bad bool
}

func (f *fields) get(key string, kind value.Kind, otherwise value.Value) value.Value {
	if v := f.of(key); v.Kind() == kind {
		return v
	}
	f.bad = true
	return otherwise
}

func (f *fields) text(key string) string { return f.get(key, value.KindString, value.String("")).Str() }

func (f *fields) integer(key string) int64 { return f.get(key, value.KindInt, value.Int(0)).Int() }

// CheckMarkers returns an *Error if a version has both a record and markers. A program that does not know the record would take
// the lack of its marker to mean that its script has not run, so it must fail when it creates one.
func CheckMarkers(g *graph.Graph) error {
	if !hasRecord(g) {
		return nil
	}
	if CountMarkers(g) > 0 {
		return ErrMarker
	}
	return nil
}

// KeepMarkers adopts the markers of base if an ordinary write deletes, renames or sets back one of them, as a statement on all nodes does.
// The others are deleted too, since a database has either markers or a record.
func KeepMarkers(base *graph.Graph, d *graph.Draft) error {
	if CountMarkers(base) == 0 || hasRecord(d.Peek()) || !losesMarker(base, d.Peek()) {
		return nil
	}
	r, err := RecordOf(base)
	if err != nil {
		return err
	}
	entries, err := r.beginUnordered()
	if err != nil {
		return err
	}
	for _, id := range markerNodes(d.Peek()) {
		if err := d.DeleteNode(id); err != nil {
			return err
		}
	}
	return write(r.replacing(entries, false), func(name, text string) error { return graph.SetState(d, name, text) })
}

// losesMarker reports whether a name that has a marker in one version has none in the next.
func losesMarker(before, after *graph.Graph) bool {
	kept := map[string]int{}
	for _, m := range markersOf(after) {
		kept[m.name] = m.applied
	}
	return slices.ContainsFunc(markersOf(before), func(m marker) bool {
		applied, found := kept[m.name]
		return !found || applied >= 0 && applied < m.applied // a damaged marker needs a baseline anyway
	})
}

func markerNodes(g *graph.Graph) (ids []graph.NodeID) {
	label, known := g.Label(MarkerLabel)
	if !known {
		return nil
	}
	nodes := g.NodesWithLabel(label)
	for id, ok := nodes.Next(); ok; id, ok = nodes.Next() {
		ids = append(ids, id)
	}
	return ids
}

// CountMarkers returns the number of nodes with MarkerLabel.
func CountMarkers(g *graph.Graph) uint64 {
	label, known := g.Label(MarkerLabel)
	if !known {
		return 0
	}
	return uint64(g.LabelCount(label))
}

// ErrMarker is the error of CheckMarkers.
var ErrMarker = &Error{
	Kind: Invalid, Message: "the database has a record of its migrations, and so takes no node with the label " + MarkerLabel,
	Hint: `use this release's "nexus tenant each --once"; import an export with such nodes into an empty database, and then send the migrations`,
}

// adopt returns the entries for the markers of a database.
func adopt(markers []marker, scripts map[string]*Script, list []Script) (entries []Entry, err error) {
	byName := map[string]marker{}
	for _, m := range markers {
		_, doubled := byName[m.name]
		switch s := scripts[m.name]; {
		case doubled || m.applied < 0:
			return nil, damaged(m)
		case s == nil && m.applied > 0:
			return nil, needsBaseline("the script %.200q has run with --once, and is not in the list", m.name)
		case m.applied > 0 && (!fits(s, m.applied, m.statements) || s.MarkerChecksum(m.applied) != m.checksum):
			return nil, changed(s.Name, m.applied, m.statements)
		}
		byName[m.name] = m
	}
	var previous marker
	for _, s := range list {
		if m := byName[s.Name]; m.applied > 0 {
			if m.updatedMs != 0 && m.updatedMs < previous.updatedMs {
				return nil, ranBefore(m.name, previous.name)
			}
			previous = m
			entries = append(entries, s.entry(len(entries)+1, m.applied))
		}
	}
	return entries, nil
}

func damaged(m marker) *Error {
	return needsBaseline("the node %s of %.200q was changed or copied, or its import has not ended", MarkerLabel, m.name)
}

// adoptUnordered is entriesOfMarkers, but fails if a marker would be lost, since its script could then run again.
func adoptUnordered(markers []marker) ([]Entry, error) {
	entries := entriesOfMarkers(markers)
	adopted := map[string]bool{}
	seen := map[string]bool{}
	for _, e := range entries {
		adopted[e.Name] = true
	}
	for _, m := range markers {
		if seen[m.name] || m.applied != 0 && !adopted[m.name] || m.name == earlierData {
			return nil, damaged(m)
		}
		seen[m.name] = true
	}
	return entries, nil
}

// entriesOfMarkers returns an unordered entry for each name that has an intact marker, the oldest first.
func entriesOfMarkers(markers []marker) (entries []Entry) {
	seen := map[string]bool{}
	for _, m := range slices.SortedStableFunc(slices.Values(markers), func(a, b marker) int { return cmp.Compare(a.updatedMs, b.updatedMs) }) {
		checksum := m.checksum[:min(len(m.checksum), 2*checksumBytes)]
		if m.applied > 0 && !seen[m.name] && checkName(m.name) == nil && isChecksum(checksum) {
			seen[m.name] = true
			entries = append(entries, Entry{Name: m.name, Applied: m.applied, Statements: m.statements, Checksum: checksum, TimeMs: m.updatedMs, Unordered: true})
		}
	}
	return entries
}
