package graph

import (
	"slices"
	"sync"
	"sync/atomic"
)

// Columns are a second layout of what the records say, made by the scans that ask for it (see doc.go). All versions
// and drafts of a database share them. A write only gives its segment a new edition; a scan takes the cells whose edition is
// that of its own version, and makes the others again.

// ColumnForm is how a column holds its values.
type ColumnForm uint8

// The forms; see Cells.
const (
	AsCodes ColumnForm = iota
	AsNumbers
)

const (
	maxColumns = 64
	// columnShare says that columns stop growing at this fraction of the memory of the nodes, plus columnSlackBytes.
	columnShare      = 2
	columnSlackBytes = 16 << 10
	// idleAfter is how often other columns must have been asked for before one gives up its room. Without it, the columns of
	// one scan would displace each other.
	idleAfter = 64
	// minRows is the number of rows from which a segment is worth cells.
	minRows = 8
	// emptyColumnBytes is the memory of a column without cells.
	emptyColumnBytes = 256
)

// columns are the columns of a database.
type columns struct {
	editions atomic.Uint64 // the last one given to a segment
	bytes    atomic.Uint64 // written under mu

	mu    sync.Mutex // guards list, clock and what changes in each Column
	list  []*Column  // the least recently used first
	clock uint64     // counts the calls of Graph.Column

	samples samples // the planner's statistics, which the versions share too
}

// Column holds one property of the nodes with a label. It is safe for concurrent use.
type Column struct {
	name       columnName
	cells      map[uint64]*Cells // by the first id of the segment; nil if the column has no room
	dictionary dictionary
	bytes      uint64
	used       uint64 // by columns.clock
	replaced   int    // how often cells were made again
}

type columnName struct {
	label Label
	key   PropertyKey
	form  ColumnForm
}

// Columns keeps the values of single properties side by side, for scans.
type Columns struct{ *Graph }

// Columns returns the part that keeps the values of single properties side by side, for scans.
func (g *Graph) Columns() Columns { return Columns{g} }

// Column returns a column, for one scan of the label's Segments.
func (g Columns) Column(l Label, key PropertyKey, form ColumnForm) *Column {
	all := g.columns
	name := columnName{l, key, form}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.clock++
	if i := slices.IndexFunc(all.list, func(c *Column) bool { return c.name == name }); i >= 0 {
		c := all.list[i]
		c.prune(g.Graph)
		if !c.worn() {
			c.used = all.clock
			all.list = append(slices.Delete(all.list, i, i+1), c)
			return c
		}
		all.drop(i)
	}
	c := &Column{name: name, used: all.clock}
	if len(all.list) < maxColumns || all.dropIdle() {
		c.cells = map[uint64]*Cells{}
		c.dictionary.codes = map[string]uint16{}
		all.list = append(all.list, c)
		all.account(c, emptyColumnBytes)
	}
	return c
}

// ColumnBytes returns the memory that the columns of the version's database take now. It is not part of MemoryBytes.
func (g Columns) ColumnBytes() uint64 { return g.columns.bytes.Load() }

// columnLimit returns the memory at which columns stop growing.
func (g Columns) columnLimit() uint64 { return g.nodes.bytes/columnShare + columnSlackBytes }

// DropColumns frees the columns of the version's database. Scans that use them go on without.
func (g Columns) DropColumns() {
	g.columns.mu.Lock()
	defer g.columns.mu.Unlock()
	for len(g.columns.list) > 0 {
		g.columns.drop(0)
	}
}

// Cells returns the cells of the current segment, or nil if there is no room for them or they would not pay. If it has to
// make them it calls pause for each row, with no lock held, and returns its error.
func (c *Column) Cells(s *Segments, pause func() error) (*Cells, error) {
	if s.rows < minRows {
		return nil, nil
	}
	if cells, room := c.find(s); cells != nil || !room {
		return cells, nil
	}
	return c.make(s, pause)
}

// find returns the cells of a segment if they are up to date, and otherwise whether there is room for new ones.
func (c *Column) find(s *Segments) (cells *Cells, room bool) {
	all := s.graph.columns
	all.mu.Lock()
	defer all.mu.Unlock()
	cells = c.cells[s.first()]
	if cells != nil && cells.edition == s.edition() {
		return cells, true
	}
	c.forget(all, s.first())
	for c.cells != nil && all.bytes.Load() >= s.graph.Columns().columnLimit() {
		if !all.dropIdle() {
			return nil, false
		}
	}
	return nil, c.cells != nil
}

func (c *Column) make(s *Segments, pause func() error) (cells *Cells, err error) {
	var buffer [SegmentSize][]byte
	values := buffer[:s.rows]
	if err := s.encoded(values, c.name.key, pause); err != nil {
		return nil, err
	}
	if c.name.form == AsNumbers {
		cells = numberCells(values)
	}
	all := s.graph.columns
	all.mu.Lock()
	defer all.mu.Unlock()
	if c.cells == nil {
		return nil, nil
	}
	before := c.dictionary.bytes
	if c.name.form == AsCodes {
		cells = c.dictionary.cells(values, s.set.count)
	}
	c.forget(all, s.first())
	cells.edition, c.cells[s.first()] = s.edition(), cells
	all.account(c, c.bytes+cells.memory()+c.dictionary.bytes-before)
	return cells, nil
}

// forget removes the cells of a segment. The caller holds mu, as for all that follows.
func (c *Column) forget(all *columns, first uint64) {
	if cells := c.cells[first]; cells != nil {
		delete(c.cells, first)
		c.replaced++
		all.account(c, c.bytes-cells.memory())
	}
}

// prune removes the cells of segments that a version does not have, once the column has too many or has run out of room.
func (c *Column) prune(g *Graph) {
	var pages spine[bitPage]
	if set := itemAt(&g.labelSets, uint64(c.name.label)); set != nil {
		pages = set.pages
	}
	if len(c.cells) <= int(pages.pages+pages.pages/8) && g.Columns().ColumnBytes() < g.Columns().columnLimit() {
		return
	}
	for first := range c.cells {
		if p := pageAt(&pages, first>>setBits); p == nil || p.first != first {
			c.forget(g.columns, first)
		}
	}
}

// worn reports whether the dictionary may be full of values that no node has any more. Starting over then costs no more than
// the writes have cost already.
func (c *Column) worn() bool { return c.dictionary.full && c.replaced >= len(c.cells) }

// account sets the memory that a column takes.
func (all *columns) account(c *Column, bytes uint64) {
	all.bytes.Add(bytes - c.bytes)
	c.bytes = bytes
}

// dropIdle drops the least recently used column if it is idle, and reports whether it was.
func (all *columns) dropIdle() bool {
	idle := len(all.list) > 0 && all.clock-all.list[0].used > idleAfter
	if idle {
		all.drop(0)
	}
	return idle
}

func (all *columns) drop(i int) {
	c := all.list[i]
	all.account(c, 0)
	c.cells = nil
	c.dictionary = dictionary{}
	all.list = slices.Delete(all.list, i, i+1)
}
