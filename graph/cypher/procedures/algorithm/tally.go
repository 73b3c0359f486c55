package algorithm

// tally sums weights by key, for keys below a bound. It lists the keys in the order in which they were first added.
type tally struct {
	// slot is 1 + a key's index in entries, or 0 if the key is absent.
	slot    []uint32
	entries []tallyEntry
}

type tallyEntry struct {
	key uint32
	sum float64
}

const tallyBytes = 4 + 16 // for each key

func newTally(keys int) tally { return tally{make([]uint32, keys), make([]tallyEntry, 0, keys)} }

func (t *tally) add(key uint32, weight float64) {
	if slot := t.slot[key]; slot != 0 {
		t.entries[slot-1].sum += weight
		return
	}
	t.entries = append(t.entries, tallyEntry{key, weight})
	t.slot[key] = uint32(len(t.entries))
}

// addEdges adds the weight of each of a node's edges, other than loops, to the label of its target.
func (t *tally) addEdges(m *meter, g *Graph, u uint32, labels []uint32) {
	for s := g.edges(u); m.next(&s); {
		for i, v := range g.Targets[s.lo:s.hi] {
			if v != u {
				t.add(labels[v], g.weight(uint32(s.lo+i)))
			}
		}
	}
}

func (t *tally) sum(key uint32) float64 {
	if slot := t.slot[key]; slot != 0 {
		return t.entries[slot-1].sum
	}
	return 0
}

// heaviest returns the entry with the largest sum, and of equal ones that with the smallest key. The tally must not be empty.
func (t *tally) heaviest(m *meter) tallyEntry {
	best := t.entries[0]
	for s := whole(len(t.entries)); m.next(&s); {
		for _, e := range t.entries[s.lo:s.hi] {
			if e.sum > best.sum || e.sum == best.sum && e.key < best.key {
				best = e
			}
		}
	}
	return best
}

func (t *tally) reset(m *meter) {
	for s := whole(len(t.entries)); m.next(&s); {
		for _, e := range t.entries[s.lo:s.hi] {
			t.slot[e.key] = 0
		}
	}
	if m.err == nil {
		t.entries = t.entries[:0]
	}
}
