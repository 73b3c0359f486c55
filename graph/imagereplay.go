package graph

import (
	"errors"
	"fmt"
	"io"
	"iter"
)

// LoadImage is LoadWithin with an image in place of the records of nodes and relationships, which are neither read nor compared
// with the digest. The image must be of the version that r has, and its reader must detect damage before it passes bytes on.
func LoadImage(image io.Reader, r Reader, maxMemoryBytes uint64) (*Graph, error) {
	return LoadImageWith(image, func(func(Changes) bool) {}, r, ImageLimit{maxMemoryBytes, maxMemoryBytes})
}

// ImageLimit is the most memory that a loaded version may take. A search index with which it exceeds WithSearches is left to be built.
type ImageLimit struct{ Bytes, WithSearches uint64 }

// enforce empties search indexes of a version that nobody else has, until it fits beside some other bytes. It returns a *TooLargeError
// if that is not enough.
func (l ImageLimit) enforce(g *Graph, beside uint64) error {
	found := g.MemoryBytes() + beside
	for i := g.schema.len() - 1; i >= 0 && found > min(l.Bytes, l.WithSearches); i-- {
		if x := g.schema.at(i); x.searched != nil && x.bytes > 0 && (x.whole() || x.progress.reserves) {
			g.schema.empty(i, newProgress(g.Schema().coveredCount(x)), g.token)
			found = g.MemoryBytes() + beside
		}
	}
	if found > l.Bytes {
		return &TooLargeError{MaxBytes: l.Bytes, FoundBytes: found}
	}
	return nil
}

// The size of a journal does not bound its replay: an operation of a few bytes copies its entity's record, and may have all its texts
// analysed again. So a replay counts that work, in bytes of records that would load in the same time, and gives up at a multiple of the
// database's size.
//
// An example: a title beside 1 MB of indexed text was edited 100 times. The journal has 8 KB, and would take four seconds. The replay
// ends after the first edit, and the records load in 10 ms.
const (
	replayFactor, minReplayBytes = 4, 16 << 20
	// A byte of text takes analysisFactor times as long as loading one, and a copied byte takes a part of that.
	analysisFactor, copyDivisor = 16, 4
)

// ErrSlowReplay means that the records load faster than an image with its journal. It wraps ErrImage.
var ErrSlowReplay = fmt.Errorf("%w: its journal takes too long", ErrImage)

// replayWork counts the work of a replay. Other mutations have no limit.
type replayWork struct{ done, limit uint64 }

// before is called with each operation.
func (w *replayWork) before(g *Graph, o *op) error {
	if w.limit == 0 {
		return nil
	}
	switch o.code {
	case opSetNodeProperty, opSetNodeProperties, opAddLabels, opRemoveLabels:
		w.done += uint64(len(g.nodeRecord(NodeID(o.id)))) / copyDivisor
	case opSetRelationshipProperty, opSetRelationshipProperties:
		w.done += uint64(len(g.relationshipProperties(RelationshipID(o.id)))) / copyDivisor
	}
	if w.done > w.limit {
		return ErrSlowReplay
	}
	return nil
}

// LoadImageWith is LoadImage for the image of an earlier version. journal must have the changes from there to the version of r, in
// their order, and may have others before and after them.
func LoadImageWith(image io.Reader, journal iter.Seq[Changes], r Reader, limit ImageLimit) (*Graph, error) {
	stored, meta, err := beginLoad(r)
	if err != nil {
		return nil, err
	}
	stored.meta = meta
	g, err := readImage(image, limit)
	if err == nil && g.meta.Stamp != meta.Stamp {
		err = replayJournal(g, journal, meta, limit)
	}
	if err == nil {
		err = limit.enforce(g, 0)
	}
	if err != nil {
		return nil, err
	}
	if !catalogOf(g).equal(catalogOf(stored)) { // the digest has names as text, so it does not cover their ids
		return nil, fmt.Errorf("%w: it leads to another version", ErrImage)
	}
	return g, nil
}

// replayJournal applies changes to a version that nobody else has, up to a later one. They all share one mutation, so a page is copied
// and an entity is hashed only once.
func replayJournal(g *Graph, journal iter.Seq[Changes], until Meta, limit ImageLimit) (err error) {
	g.token++
	m := newMutation(g)
	unchecked := 0
	m.replay.limit = minReplayBytes + replayFactor*until.Bytes
	for c := range journal {
		if c.Base != g.meta.Stamp {
			continue
		}
		g.meta.Stamp = c.Stamp
		if err = m.applyAll(c); err != nil || c.Stamp == until.Stamp {
			break
		}
		unchecked += len(c.Ops)
		if unchecked < memoryCheckBytes {
			continue
		}
		unchecked = 0
		if err := limit.enforce(g, 0); err != nil {
			return err
		}
	}
	if errors.Is(err, ErrSlowReplay) {
		return err
	}
	if err = errors.Join(err, m.settle()); err != nil {
		return fmt.Errorf("%w: its journal: %v", ErrImage, err) // the cause must not pass for damage of the store
	}
	return nil
}
