//go:build system

package chaos

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"
)

// txOutcome is what a client knows of its transaction's outcome.
type txOutcome int

// The outcomes.
const (
	txAbandoned txOutcome = iota // given up before its commit: it must have no effect
	txCommitted
	txConflict // refused with CONFLICT: it must have no effect
	txUnknown
)

// txRecord is one transaction as its client saw it. Every version of an item is named after the transaction that wrote
// it, so each read identifies its writer. Writers first read what they replace, so each version has at most one
// successor.
type txRecord struct {
	name       string
	kind       string
	fate       txOutcome
	reads      map[string]string // item → version
	writes     map[string]bool
	begun, end time.Duration // from before the begin was sent until after the response to the commit
	// conflict is the kind of the refusal.
	conflict string
	term     uint64 // known before its begin
}

// findAnomaly explains why no strictly serializable order fits what committed transactions saw, "" if one does. It
// looks for a cycle in the graph of who must come before whom, by reads, writes and real time.
func findAnomaly(records []*txRecord, begun string) string {
	g := orderGraph{after: map[string][]string{}, next: map[string]string{}}
	committed := slices.DeleteFunc(slices.Clone(records), func(d *txRecord) bool { return d.fate != txCommitted })
	for _, d := range committed {
		for item := range d.writes {
			if fault := g.replace(d, item); fault != "" {
				return fault
			}
		}
	}
	known := map[string]bool{begun: true}
	for _, d := range committed {
		known[d.name] = true
	}
	for _, d := range committed {
		for item, version := range d.reads {
			if !known[version] {
				return fmt.Sprintf("%s read version %s of %s, which was never committed", d.name, version, item)
			}
			g.read(d, item, version)
		}
	}
	g.addRealTime(committed)
	if cycle := g.cycle(); cycle != nil {
		return fmt.Sprintf("not serializable, cycle: %v", cycle)
	}
	return ""
}

// orderGraph says which transactions come before which.
type orderGraph struct {
	after map[string][]string
	next  map[string]string // item and version → the transaction that replaced it
}

func (g *orderGraph) replace(d *txRecord, item string) (fault string) {
	place := item + " " + d.reads[item]
	if other, taken := g.next[place]; taken {
		return fmt.Sprintf("lost update: %s and %s both replaced version %s of %s", other, d.name, d.reads[item], item)
	}
	g.next[place] = d.name
	g.before(d.reads[item], d.name)
	return ""
}

func (g *orderGraph) read(d *txRecord, item, version string) {
	g.before(version, d.name)
	if later := g.next[item+" "+version]; later != "" && later != d.name {
		g.before(d.name, later)
	}
}

func (g *orderGraph) before(one, other string) { g.after[one] = append(g.after[one], other) }

// addRealTime orders transactions that ended before others began, through a chain of moments in time.
func (g *orderGraph) addRealTime(records []*txRecord) {
	byEnd := slices.SortedFunc(slices.Values(records), func(a, b *txRecord) int { return cmp.Compare(a.end, b.end) })
	moment := func(i int) string { return fmt.Sprint("moment ", i) }
	for i, d := range byEnd {
		g.before(d.name, moment(i))
		if i > 0 {
			g.before(moment(i-1), moment(i))
		}
	}
	for _, d := range records {
		ended, _ := slices.BinarySearchFunc(byEnd, d.begun, func(o *txRecord, at time.Duration) int { return cmp.Compare(o.end, at) })
		if ended > 0 {
			g.before(moment(ended-1), d.name)
		}
	}
}

// cycle returns a cycle, nil if there is none.
func (g *orderGraph) cycle() []string {
	const open, closed = 1, 2
	state := map[string]int{}
	var path []string
	var walk func(name string) bool
	walk = func(name string) bool {
		state[name] = open
		path = append(path, name)
		for _, later := range g.after[name] {
			if state[later] == open {
				path = append(path[slices.Index(path, later):], later)
				return true
			}
			if state[later] == 0 && walk(later) {
				return true
			}
		}
		state[name] = closed
		path = path[:len(path)-1]
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(g.after)) {
		if state[name] == 0 && walk(name) {
			return path
		}
	}
	return nil
}

// TestSerial_FindAnomaly checks that anomalies are found, and only those.
func TestSerial_FindAnomaly(t *testing.T) {
	did := func(name string, begun, end int, reads map[string]string, writes ...string) *txRecord {
		d := &txRecord{name: name, fate: txCommitted, reads: reads, writes: map[string]bool{}, begun: time.Duration(begun), end: time.Duration(end)}
		for _, w := range writes {
			d.writes[w] = true
		}
		return d
	}
	start := func(items ...string) map[string]string {
		m := map[string]string{}
		for _, i := range items {
			m[i] = "start"
		}
		return m
	}
	for _, c := range []struct {
		name    string
		records []*txRecord
		fits    bool
	}{
		{"lost update", []*txRecord{did("a", 0, 9, start("x"), "x"), did("b", 0, 9, start("x"), "x")}, false},
		{"write skew", []*txRecord{did("a", 0, 9, start("x", "y"), "x"), did("b", 0, 9, start("x", "y"), "y")}, false},
		{"torn read", []*txRecord{did("a", 0, 9, start("x", "y"), "x", "y"), did("b", 0, 9, map[string]string{"x": "a", "y": "start"})}, false},
		{"dirty read", []*txRecord{did("b", 0, 9, map[string]string{"x": "ghost"})}, false},
		{"stale read", []*txRecord{did("a", 0, 3, start("x"), "x"), did("b", 5, 9, start("x"))}, false},
		{"concurrent read", []*txRecord{did("a", 0, 6, start("x"), "x"), did("b", 5, 9, start("x"))}, true},
		{"sequential", []*txRecord{did("a", 0, 3, start("x", "y"), "x"), did("b", 4, 9, map[string]string{"x": "a", "y": "start"}, "y")}, true},
	} {
		if fault := findAnomaly(c.records, "start"); (fault == "") != c.fits {
			t.Errorf("%s: got anomaly %q, want serializable: %v", c.name, fault, c.fits)
		}
	}
}
