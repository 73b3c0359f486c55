package graph

import "github.com/hivellm/nexus/graph/fulltext"

// One write can give a vector or full-text index seconds of work. That work pauses, and an error of the pause ends it at once. The index
// then falls behind: it is incomplete in the version that is being made, like a new one, and remembers the last version in which it was
// complete. A Build brings it up to date from there. So a cancelled write leaves a valid draft, and a node never has to hold up the log for
// one tenant's texts.
//
// An example: version 7 adds 2 MB of text under five indexes. A follower updates the first, and runs out of patience in the second. Its
// version 7 has four indexes that are behind, and its searches in them wait until a build has compared version 6 with the newest one.

// vectorSteps is the work of filing a vector, in the steps of a fulltext.Pacer.
const vectorSteps = 64

// lastComplete is an index in the last version in which it was complete.
type lastComplete struct {
	version *Graph
	index   *Index
}

// searchPace is the state of a mutation's work on search indexes.
type searchPace struct {
	pacer fulltext.Pacer
	// base is a version that never changes, and from which an interrupted index can be brought up to date. It may be nil.
	base *Graph
	// interrupted is the error with which an index has fallen behind.
	interrupted error
}

// fallBehind drops the content of search index i, whose update was interrupted.
func (m *mutation) fallBehind(i int, cause error) {
	x := m.g.schema.at(i)
	p := newProgress(m.g.Schema().coveredCount(x))
	p.resumeFrom(m.search.base, x)
	m.g.schema.empty(i, p, m.g.token)
	m.search.interrupted = cause
}

// resumeFrom lets a build begin with the index of a version, if it is complete there.
func (p *progress) resumeFrom(version *Graph, x *Index) {
	if version == nil {
		return
	}
	if there := version.Schema().indexOf(x.definition.ID); there != nil && there.whole() {
		p.resume.Store(&lastComplete{version, there})
	}
}

// copyFor returns a copy of a complete index that token may write.
func (x *Index) copyFor(token uint64) *Index {
	owned := *x
	owned.token = token
	if x.searched != nil {
		owned.searched = x.searched.clone()
	}
	return &owned
}

// resume fills a new index of the build from its last complete state.
func (b *Build) resume(x *Index, last *lastComplete, pause func() error) error {
	b.token = max(b.token, last.version.token+1)
	*x = *last.index.copyFor(b.token)
	behind := &Build{at: last.version, indexes: []*Index{x}, token: b.token}
	return behind.CatchUp(b.at, pause)
}

// CarryIndexes returns the version to with the indexes that are complete only in the earlier version from. Without it,
// an index that a node has built would be lost with the next version made by a write queue. The cost depends on what the two
// versions do not share. After an error of pause, which may be nil, the search indexes stay behind.
func CarryIndexes(from, to *Graph, pause func() error) *Graph {
	var ranges, searches []*Index
	for x := range to.schema.unbuilt {
		there := from.Schema().indexOf(x.definition.ID)
		switch {
		case there == nil || !there.whole() || x.progress.resume.Load() != nil:
		case there.searched == nil:
			ranges = append(ranges, there)
		default:
			searches = append(searches, there)
		}
	}
	return carry(from, carry(from, to, ranges, nil), searches, pause)
}

func carry(from, to *Graph, indexes []*Index, pause func() error) *Graph {
	if len(indexes) == 0 {
		return to
	}
	b := &Build{at: from, token: from.token + 1}
	for _, x := range indexes {
		b.indexes = append(b.indexes, x.copyFor(b.token))
	}
	if err := b.CatchUp(to, pause); err != nil {
		for _, x := range indexes {
			to.Schema().indexOf(x.definition.ID).progress.resumeFrom(from, x)
		}
		return to
	}
	carried, err := b.Install()
	if err != nil {
		panic("graph: " + err.Error()) // cannot happen: both versions count the same operations
	}
	return carried
}
