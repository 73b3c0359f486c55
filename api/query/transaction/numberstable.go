package transaction

import (
	"maps"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/txn/tx"
)

// minSweep is how many entries a table may have before those of ended transactions are removed.
const minSweep = 64

// name is a number, together with the API key for which it is valid.
type name struct {
	keyID  string
	number int32
}

type entry struct {
	id          tx.ID
	transaction Numbered
	registered  time.Time
}

// table maps numbers to transactions. It is safe for concurrent use.
type table struct {
	isOpen func(tx.ID) bool

	mu      sync.Mutex // guards all below
	entries map[name]entry
	swept   int // the number of entries after the last sweep
}

// add returns a new number. It is random: a counter would reveal how busy other tenants are, and begin again on a new leader.
func (t *table) add(keyID string, e entry) int32 {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.entries) >= 2*t.swept+minSweep {
		maps.DeleteFunc(t.entries, func(_ name, e entry) bool { return !t.isOpen(e.id) })
		t.swept = len(t.entries)
	}
	for {
		n := name{keyID, 1 + rand.Int32N(math.MaxInt32)}
		if _, taken := t.entries[n]; !taken {
			t.entries[n] = e
			return n.number
		}
	}
}

// find returns an entry, whose transaction may have ended.
func (t *table) find(n name) (entry, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e, found := t.entries[n]
	return e, found
}
