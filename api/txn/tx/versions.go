package tx

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// measureEvery is how often a table with open transactions charges them for the versions that they keep in memory. Younger
// transactions are left out.
const measureEvery = time.Second

// versionPair names two versions of a database.
type versionPair struct {
	place        fsm.Place
	older, newer graph.VersionID
}

// measureLater starts the timer of chargeVersions, unless it runs. The caller holds mu.
func (t *Table) measureLater() {
	if !t.measuring && len(t.open) > 0 {
		t.measuring = true
		time.AfterFunc(measureEvery, t.chargeVersions)
	}
}

// chargeVersions charges each old version with what the next one that is kept does not share, so that no page counts twice.
func (t *Table) chargeVersions() {
	t.chargeViews()
	measured := map[versionPair]uint64{}
	for place, readers := range t.readers() {
		versions := slices.SortedFunc(maps.Keys(readers), func(a, b *graph.Graph) int {
			return cmp.Or(cmp.Compare(a.Stamp().Term, b.Stamp().Term), cmp.Compare(a.Stamp().Sequence, b.Stamp().Sequence))
		})
		last := len(versions) - 1
		for i, g := range versions[:last] {
			pair := versionPair{place, g.Stamp(), versions[i+1].Stamp()}
			bytes, known := t.measured[pair]
			if !known {
				bytes = g.BytesBeyond(versions[i+1])
			}
			measured[pair] = bytes
			t.chargeVersion(readers[g], bytes)
		}
		t.chargeVersion(readers[versions[last]], t.replaced(place, versions[last]))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.measured = measured
	t.measuring = false
	t.measureLater()
}

// readers returns the transactions to measure, by their databases and versions.
func (t *Table) readers() map[fsm.Place]map[*graph.Graph][]*Transaction {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := map[fsm.Place]map[*graph.Graph][]*Transaction{}
	youngest := time.Now().Add(MaxAge - measureEvery)
	for _, one := range t.open {
		if one.ends.After(youngest) || one.viewBytes != nil {
			continue
		}
		if all[one.place] == nil {
			all[one.place] = map[*graph.Graph][]*Transaction{}
		}
		all[one.place][one.base] = append(all[one.place][one.base], one)
	}
	return all
}

// chargeVersion divides the memory of a version among the transactions that read it.
func (t *Table) chargeVersion(readers []*Transaction, bytes uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, one := range readers {
		if t.open[one.id.Text] == one {
			one.pinned = int(bytes) / len(readers)
			t.count(t.of(one.place.Tenant), one, one.held)
		}
	}
}
