package activity

import (
	"slices"
	"sync"
	"time"
	"unique"
	"unsafe"

	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// A StatisticsTable counts the queries that have run on this node, by database and shape, for the last one to two hours.
//
// A shape's figures are kept in two generations. When an hour ends, the older one is dropped. Hours count from the table's
// creation on the monotonic clock, so a change of the node's time has no effect.
//
// Memory is bounded for each tenant and for the node. To make room, a shape is folded into its database's row "other", which has
// the zero shape. So the sum of a database's rows stays right. For example, a tenant's 101st shape displaces the one of its 100
// that has taken the least processor time; and in a full table, any new shape displaces that of the tenant which holds the most.
//
// Invariants: counting a known shape allocates nothing. A row refers to no request, graph or value. Rows are lost only if the
// table holds nothing but rows "other", which takes over 100 000 active databases.
//
// Nothing here is replicated, stored or billed, and this code checks no permission.

const (
	generationLength = time.Hour
	// maxShapes bounds a tenant's rows, apart from those "other", and maxTableBytes the memory of all.
	maxShapes     = 100
	maxTableBytes = 32 << 20
	// maxIndexBytes is the length of the longest statement for a missing index that is kept.
	maxIndexBytes = 1 << 10

	shardCount = 64
	// The estimated memory of a row with its place in the slices, of a tenant, and of a text without its bytes.
	rowBytes    = int(unsafe.Sizeof(row{})) + 2*int(unsafe.Sizeof(key{})+8)
	holderBytes = 128
	textBytes   = 192
)

type key struct {
	shape    cypher.Shape
	database tenancy.DatabaseID
	stopped  bool // see StatisticsEntry.Stopped
}

type row struct {
	generations [2]Figures // by the number of the hour
	index       unique.Handle[string]
}

func (r *row) total() Figures {
	total := r.generations[0]
	total.Add(&r.generations[1])
	return total
}

// holder has the rows of a tenant. keys and rows correspond.
type holder struct {
	hour  int64
	keys  []key
	rows  []*row
	bytes int // as if it shared no text
}

type shard struct {
	mu      sync.Mutex // guards all below
	holders map[tenancy.ID]*holder
	users   map[cypher.Shape]int // how many rows have each shape
	stopped map[place]struct{}
	bytes   int
	_       [24]byte // keeps shards in separate cache lines
}

// StatisticsTable holds a node's statistics. It is safe for concurrent use.
type StatisticsTable struct {
	born   time.Time
	shards [shardCount]shard
}

// newStatisticsTable returns an empty table.
func newStatisticsTable() *StatisticsTable {
	t := &StatisticsTable{born: time.Now()}
	for i := range t.shards {
		t.shards[i].holders = map[tenancy.ID]*holder{}
		t.shards[i].users = map[cypher.Shape]int{}
		t.shards[i].stopped = map[place]struct{}{}
	}
	return t
}

func (t *StatisticsTable) hour(now time.Time) int64 { return int64(now.Sub(t.born) / generationLength) }

// Sample is a run that has ended.
type Sample struct {
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
	Shape    cypher.Shape
	Figures  Figures
	// Planned says that MissingIndex is known, and replaces the one before.
	Planned      bool
	MissingIndex string
}

// Add counts a run.
func (t *StatisticsTable) Add(run *Sample, now time.Time) {
	s := &t.shards[run.Tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.holders[run.Tenant]
	if h == nil {
		h = new(holder)
		s.holders[run.Tenant] = h
		s.bytes += holderBytes
	}
	s.advance(h, t.hour(now))
	count := len(h.keys)
	_, stopped := s.stopped[place{run.Tenant, run.Database}]
	r := s.row(h, key{run.Shape, run.Database, stopped})
	r.generations[h.hour&1].Add(&run.Figures)
	if run.Planned && len(run.MissingIndex) <= maxIndexBytes && r.missingIndex() != run.MissingIndex {
		s.setIndex(h, r, run.MissingIndex)
	}
	if len(h.keys) > count && h.shapes() > maxShapes {
		s.fold(h, h.cheapest(r))
	}
	for s.bytes > maxTableBytes/shardCount {
		s.shrink(r)
	}
}

// row returns the row of a key, which it adds if need be.
func (s *shard) row(h *holder, k key) *row {
	if i := slices.Index(h.keys, k); i >= 0 {
		return h.rows[i]
	}
	h.keys = append(h.keys, k)
	h.rows = append(h.rows, new(row))
	s.account(h, k, 1)
	return h.rows[len(h.rows)-1]
}

// account counts the memory of a row that is added, with sign 1, or removed, with -1.
func (s *shard) account(h *holder, k key, sign int) {
	text, _ := k.shape.Text()
	h.bytes += sign * (rowBytes + textBytes + len(text))
	s.bytes += sign * rowBytes
	before := s.users[k.shape]
	s.users[k.shape] += sign
	if before == 0 || before+sign == 0 {
		s.bytes += sign * (textBytes + len(text))
	}
	if before+sign == 0 {
		delete(s.users, k.shape)
	}
}

func (r *row) missingIndex() string {
	if r.index == (unique.Handle[string]{}) {
		return ""
	}
	return r.index.Value()
}

func (s *shard) setIndex(h *holder, r *row, statement string) {
	more := len(statement) - len(r.missingIndex())
	h.bytes += more
	s.bytes += more
	r.index = unique.Handle[string]{}
	if statement != "" {
		r.index = unique.Make(statement)
	}
}

// removeIf removes rows from a holder, which stays in its shard.
func (s *shard) removeIf(h *holder, chosen func(key, *row) bool) {
	for i := len(h.keys) - 1; i >= 0; i-- {
		if chosen(h.keys[i], h.rows[i]) {
			s.setIndex(h, h.rows[i], "")
			s.account(h, h.keys[i], -1)
			h.keys = slices.Delete(h.keys, i, i+1)
			h.rows = slices.Delete(h.rows, i, i+1)
		}
	}
	if cap(h.keys) > 2*len(h.keys) {
		h.keys = slices.Clone(h.keys)
		h.rows = slices.Clone(h.rows)
	}
}

func (s *shard) dropIfEmpty(tenant tenancy.ID, h *holder) {
	if len(h.keys) == 0 {
		delete(s.holders, tenant)
		s.bytes -= holderBytes
	}
}

// advance drops the generations that have ended by an hour.
func (s *shard) advance(h *holder, hour int64) {
	if hour <= h.hour {
		return
	}
	s.removeIf(h, func(_ key, r *row) bool {
		r.generations[hour&1] = Figures{}
		return hour > h.hour+1 || r.generations == [2]Figures{}
	})
	h.hour = hour
}

func (h *holder) shapes() (count int) {
	for _, k := range h.keys {
		if k.shape != (cypher.Shape{}) {
			count++
		}
	}
	return count
}

// cheapest returns the position of the shape that has taken the least processor time, apart from one row, or -1.
func (h *holder) cheapest(spared *row) int {
	found, least := -1, uint64(0)
	for i, r := range h.rows {
		cost := r.generations[0].ProcessorNs + r.generations[1].ProcessorNs
		if r != spared && h.keys[i].shape != (cypher.Shape{}) && (found < 0 || cost < least) {
			found, least = i, cost
		}
	}
	return found
}

// fold moves the figures of a row into its database's row "other".
func (s *shard) fold(h *holder, i int) {
	folded := h.rows[i]
	other := s.row(h, key{database: h.keys[i].database, stopped: h.keys[i].stopped})
	for g := range other.generations {
		other.generations[g].Add(&folded.generations[g])
	}
	s.removeIf(h, func(_ key, r *row) bool { return r == folded })
}

// shrink folds a shape of the largest holder that has any: the newest row only if that is its last. If no shape is left, it
// drops the largest holder.
func (s *shard) shrink(newest *row) {
	var largest, foldable *holder
	var tenant tenancy.ID
	for id, h := range s.holders {
		if largest == nil || h.bytes > largest.bytes {
			largest, tenant = h, id
		}
		if (foldable == nil || h.bytes > foldable.bytes) && h.shapes() > 0 {
			foldable = h
		}
	}
	if foldable == nil {
		s.removeIf(largest, func(key, *row) bool { return true })
		s.dropIfEmpty(tenant, largest)
	} else if i := foldable.cheapest(newest); i >= 0 {
		s.fold(foldable, i)
	} else {
		s.fold(foldable, foldable.cheapest(nil))
	}
}
