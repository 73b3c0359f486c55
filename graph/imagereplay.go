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
		err = replayJournal(g, journal, meta.Stamp, limit.Bytes)
	}
	if err != nil {
		return nil, err
	}
	if !catalogOf(g).equal(catalogOf(stored)) { // the digest has names as text, so it does not cover their ids
		return nil, fmt.Errorf("%w: it leads to another version", ErrImage)
	}
	return g, nil
}

// replayJournal applies changes to a version that nobody else has, up to a stamp. They all share one mutation, so a page is copied
// and an entity is hashed only once.
func replayJournal(g *Graph, journal iter.Seq[Changes], until Stamp, maxMemoryBytes uint64) (err error) {
	g.token++
	m, unchecked := newMutation(g), 0
	for c := range journal {
		if c.Base != g.meta.Stamp {
			continue
		}
		g.meta.Stamp = c.Stamp
		if err = m.applyAll(c); err != nil || c.Stamp == until {
			break
		}
		if unchecked += len(c.Ops); unchecked < memoryCheckBytes {
			continue
		}
		unchecked = 0
		if found := g.MemoryBytes(); found > maxMemoryBytes {
			return &TooLargeError{MaxBytes: maxMemoryBytes, FoundBytes: found}
		}
	}
	if err = errors.Join(err, m.settle()); err != nil {
		return fmt.Errorf("%w: its journal: %v", ErrImage, err) // the cause must not pass for damage of the store
	}
	return nil
}
