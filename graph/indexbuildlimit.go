package graph

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
)

// The memory of a vector or full-text index depends on its contents, and may be several times the estimate by which its
// creation was accepted. So a build watches what it takes, and gives up an index for which there is no room.

// ErrIndexTooLarge says that a vector or full-text index has failed on this node. It is built again when its database is
// loaded next.
var ErrIndexTooLarge = apierror.Define(errors.New("the index does not fit in this node's memory.budget, or in the memory that max_storage_bytes allows: drop it, or have that limit raised"), func(_, whole error) *apierror.Error {
	return apierror.New(apierror.QueryLimitExceeded, "%s", apierror.Sentence(whole.Error()))
})

// LimitMemory sets a function that Run asks regularly whether there is room for the version with what is built so far.
func (b *Build) LimitMemory(fits func(bytes uint64) bool) { b.fits = fits }

// maxBufferedFills bounds the full-text indexes that are filled at a time through a fulltext.Builder, whose buffers take up to 50 MiB.
const maxBufferedFills = 1

// BuildBuffers bounds the working memory of the builds that share it. They must not run in parallel. The zero value is ready.
type BuildBuffers struct{ fills int }

// ShareBuffers makes a build one of several that take turns.
func (b *Build) ShareBuffers(shared *BuildBuffers) { b.shared = shared }

// fill fills a new index. It does not wait for buffers: without them, the same index is only filled more slowly.
func (b *Build) fill(m *mutation, x *Index) error {
	if _, isText := x.searched.(*texts); !isText {
		return m.fill(x, b.token)
	}
	if b.shared.fills == maxBufferedFills {
		return m.fillByMoves(x, b.token)
	}
	b.shared.fills++
	defer func() { b.shared.fills-- }()
	return m.fill(x, b.token)
}

// checkMemory returns ErrIndexTooLarge if there is no room for an index that is being filled.
func (b *Build) checkMemory(filling *Index) error {
	if b.fits == nil || filling.searched == nil {
		return nil
	}
	total := b.at.MemoryBytes()
	for _, x := range b.indexes {
		if x.searched != nil {
			estimate := b.at.Schema().unbuiltBytes(b.at.Schema().indexOf(x.definition.ID))
			total += max(x.searched.memory(), estimate) - estimate
		}
	}
	if !b.fits(total) {
		return ErrIndexTooLarge
	}
	return nil
}

// giveUp takes an index out of the build, and marks it as failed in all versions.
func (b *Build) giveUp(x *Index, p *progress) {
	p.failed.Store(true)
	p.resume.Store(nil)
	b.indexes = slices.DeleteFunc(b.indexes, func(other *Index) bool { return other == x })
	x.searched = nil
}

// failed reports whether the build of the index was given up.
func (x *Index) failed() bool { return x.progress != nil && x.progress.failed.Load() }

// awaited reports whether the index is still to be built.
func (x *Index) awaited() bool { return !x.whole() && !x.failed() }
