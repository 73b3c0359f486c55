package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"github.com/hivellm/nexus/fsm"
)

// ConflictError says that an archive has two versions of an entry, and that their terms do not show which was committed.
// Earlier releases could archive a former leader's entries while a snapshot replaced them.
type ConflictError struct {
	Index uint64
	// Paths are the files with the two versions, and Terms are their terms.
	Paths [2]string
	Terms [2]uint64
}

// Error implements error.
func (e *ConflictError) Error() string {
	return fmt.Sprintf("the archive has two versions of entry %d, of which one was never committed: term %d in %s, term %d in %s "+
		"(the wrong one is that of the node that installed a snapshot then: move its file away)", e.Index, e.Terms[0], e.Paths[0], e.Terms[1], e.Paths[1])
}

// Entries visits the entries after an index in order, to the end of the archive, to a *GapError or to a *ConflictError. Where
// one node's file is damaged, those of the others make up for it.
func (a Archive) Entries(after uint64, visit func(*fsm.Entry) error) error {
	list, err := a.segments()
	if err != nil {
		return fmt.Errorf("the archive has nothing of this backup's cluster: %w", err)
	}
	m := &merge{list: list, refuted: map[uint64]bool{}, termEnds: map[string]map[uint64]uint64{}}
	defer m.close()
	for ; ; after++ {
		if err := m.seek(after + 1); err != nil {
			return err
		}
		if len(m.open) == 0 && m.unopened == len(list) && len(m.damaged) == 0 {
			return nil
		}
		entry, err := m.choose(after + 1)
		if err == nil {
			err = visit(entry)
		}
		if err != nil {
			return err
		}
	}
}

// merge reads the files of all nodes side by side. It holds one frame of each file that has the current index.
type merge struct {
	list     []segment
	unopened int       // the position in list of the first file that has not been reached
	open     []*cursor // in the order of list
	damaged  []*cursor // files that ended in damage, and may have held entries that no later file has

	term     uint64                       // of the entry before
	refuted  map[uint64]bool              // terms whose entries from here on were never committed
	termEnds map[string]map[uint64]uint64 // by node and term: its last archived index; read at a conflict
}

// cursor is a place in a file.
type cursor struct {
	segment
	position int // in the list
	entry    *fsm.Entry
	err      error // that ended the file
	next     func() (*fsm.Entry, bool)
	stop     func()
}

func newCursor(s segment, position int) *cursor {
	c := &cursor{segment: s, position: position}
	c.next, c.stop = iter.Pull(func(yield func(*fsm.Entry) bool) {
		c.err = s.entries(func(entry *fsm.Entry) error {
			if !yield(entry) {
				return io.EOF
			}
			return nil
		})
	})
	return c
}

// seek moves to an index, and reports whether the file has it.
func (c *cursor) seek(index uint64) bool {
	for c.entry == nil || c.entry.Index < index {
		var more bool
		if c.entry, more = c.next(); !more {
			return false
		}
	}
	return true
}

func (m *merge) close() {
	for _, c := range m.open {
		c.stop()
	}
}

// seek leaves open exactly the files that have an index.
func (m *merge) seek(index uint64) (err error) {
	for ; m.unopened < len(m.list) && m.list[m.unopened].first <= index; m.unopened++ {
		if s := m.list[m.unopened]; !s.endsBy(index-1, m.list[m.unopened+1:]) {
			m.open = append(m.open, newCursor(s, m.unopened))
		}
	}
	m.open = slices.DeleteFunc(m.open, func(c *cursor) bool {
		if c.seek(index) {
			return false
		}
		if errors.Is(c.err, ErrDamaged) {
			m.damaged = append(m.damaged, c)
		} else {
			err = errors.Join(err, c.err)
		}
		return true
	})
	return err
}

// choose returns the committed version of the entry at which the files stand.
func (m *merge) choose(index uint64) (*fsm.Entry, error) {
	versions := slices.DeleteFunc(slices.Clone(m.open), func(c *cursor) bool {
		return c.entry.Term < m.term || m.refuted[c.entry.Term] // terms never fall in a log
	})
	if len(versions) == 0 {
		return nil, m.gapAfter(index - 1)
	}
	chosen := versions[0]
	if other := slices.IndexFunc(versions, chosen.differsFrom); other >= 0 {
		proven := slices.IndexFunc(versions, func(c *cursor) bool { return m.provenAgainst(c, versions) })
		if proven < 0 {
			return nil, &ConflictError{index, [2]string{chosen.path, versions[other].path}, [2]uint64{chosen.entry.Term, versions[other].entry.Term}}
		}
		chosen = versions[proven]
		for _, c := range versions {
			m.refuted[c.entry.Term] = c.differsFrom(chosen)
		}
	}
	m.term = chosen.entry.Term
	m.damaged = slices.DeleteFunc(m.damaged, func(c *cursor) bool { return c.position < chosen.position })
	return chosen.entry, nil
}

func (c *cursor) differsFrom(other *cursor) bool {
	return c.entry.Term != other.entry.Term || c.entry.Type != other.entry.Type || !bytes.Equal(c.entry.Data, other.entry.Data)
}

// provenAgainst reports whether each node with another version has archived a later entry of this version's term. That entry
// follows this version in its leader's log, so the node gave up its own. The higher term alone proves nothing: a leader may
// commit an entry that is older than what a node that was cut off has in its place.
func (m *merge) provenAgainst(version *cursor, all []*cursor) bool {
	entry := version.entry
	return !slices.ContainsFunc(all, func(c *cursor) bool {
		return c.differsFrom(version) && (c.entry.Term == entry.Term || m.termEndsOf(c.node)[entry.Term] <= entry.Index)
	})
}

// termEndsOf returns the last index of each term in a node's files.
func (m *merge) termEndsOf(node string) map[uint64]uint64 {
	if ends, read := m.termEnds[node]; read {
		return ends
	}
	ends := map[uint64]uint64{}
	for _, s := range m.list {
		if s.node == node {
			_ = s.entries(func(entry *fsm.Entry) error { // what cannot be read proves nothing
				ends[entry.Term] = max(ends[entry.Term], entry.Index)
				return nil
			})
		}
	}
	m.termEnds[node] = ends
	return ends
}

func (m *merge) gapAfter(index uint64) *GapError {
	var cause error
	for _, c := range m.damaged {
		cause = errors.Join(cause, fmt.Errorf("%s is %w", c.path, c.err))
	}
	for _, c := range m.open {
		cause = errors.Join(cause, fmt.Errorf("%s has one of term %d, which was never committed", c.path, c.entry.Term))
	}
	return &GapError{index, cause}
}
