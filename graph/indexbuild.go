package graph

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Build builds the incomplete indexes of a version, independently of other work on the database (R19):
//
//	NewBuild(version)      finds the indexes to build
//	Run(pause)             builds them for that version, however long it takes
//	CatchUp(newer)         updates them for a later version; it reads only pages that the two do not share
//	Install()              returns the version with the finished indexes
//
// Only one goroutine may use a Build. It must be dropped after an error, and ends with Install.
type Build struct {
	at        *Graph
	indexes   []*Index // private, sorted by id
	token     uint64   // for writing their entries: above every token of the first version
	scratch   mutation
	fits      func(bytes uint64) bool // nil for no limit
	shared    *BuildBuffers
	requested bool // see FillsRequested
}

// IndexNeed says which indexes something needs to be complete.
type IndexNeed uint8

// The needs; each includes those before it.
const (
	NeedConstraints IndexNeed = iota // the indexes of constraints and expiry rules: without them no draft can decide
	NeedRanges                       // all range indexes
	NeedAll                          // vector and full-text indexes too
)

// Unbuilt reports whether one of the needed indexes is incomplete.
func (g Schema) Unbuilt(need IndexNeed) bool {
	for x := range g.schema.unbuilt {
		if x.awaited() && (x.constraint != "" || x.definition.isRule() || need == NeedAll || need == NeedRanges && x.searched == nil) {
			return true
		}
	}
	return false
}

// UnbuiltMark identifies the set of incomplete indexes: 0 if there are none. For versions with the same schema,
// different sets have different marks, except for hash collisions.
func (g Schema) UnbuiltMark() uint64 {
	mark := uint64(0)
	for x := range g.schema.unbuilt {
		mark = (mark ^ (x.definition.ID + 1)) * 0x9e3779b97f4a7c15
	}
	return mark
}

// NewBuild returns a build of the incomplete indexes of a version, or nil if there are none.
func NewBuild(g *Graph) *Build {
	b := &Build{at: g, token: g.token + 1, shared: new(BuildBuffers)}
	for x := range g.schema.unbuilt {
		if x.awaited() {
			b.indexes = append(b.indexes, &Index{
				token: b.token, definition: x.definition, constraint: x.constraint, names: x.names, keys: x.keys, progress: x.progress,
				searched: newSearched(&x.definition),
			})
		}
	}
	if len(b.indexes) == 0 {
		return nil
	}
	return b
}

// Run adds all entities of the version to the indexes. It calls pause regularly; an error of pause ends the build. An index
// that exceeds LimitMemory fails, and the others go on.
func (b *Build) Run(pause func() error) error {
	defer func() { b.requested = false }()
	for _, x := range slices.Clone(b.indexes) {
		p := x.progress
		p.total.Store(b.at.Schema().coveredCount(x))
		p.done.Store(0)
		b.requested = p.requested
		m := mutation{entities: entities{g: b.at}, progress: p, pause: func() error { return cmp.Or(pause(), b.checkMemory(x)) }}
		m.search.pacer.Pause = m.pause
		x.progress = nil
		var err error
		if last := p.resume.Load(); last != nil {
			err = b.resume(x, last, m.pause)
		} else {
			err = b.fill(&m, x)
		}
		if err == nil {
			err = b.checkMemory(x)
		}
		if errors.Is(err, ErrIndexTooLarge) {
			b.giveUp(x, p)
		} else if err != nil {
			return fmt.Errorf("build index %s: %w", x.definition.Name, err)
		}
	}
	return nil
}

// FillsRequested reports whether Run is filling an index that a statement on this node has created. Of all the nodes that build an index,
// and of all the loads that build it again, that is true for one.
func (b *Build) FillsRequested() bool { return b.requested }

// Searches reports whether a vector or full-text index is being built. Searches wait for it, while other queries find
// another way without their index.
func (b *Build) Searches() bool {
	return slices.ContainsFunc(b.indexes, func(x *Index) bool { return x.searched != nil })
}

// Len returns the number of indexes being built.
func (b *Build) Len() int { return len(b.indexes) }

// Apart returns the number of pages in which a version differs from the build's current one, counting up to most. It is
// the cost of CatchUp.
func (b *Build) Apart(to *Graph, most int) (pages int) {
	nodes := max(pagesBeyond(&b.at.nodes, &to.nodes, most), pagesBeyond(&to.nodes, &b.at.nodes, most))
	relationships := max(pagesBeyond(&b.at.relationships, &to.relationships, most), pagesBeyond(&to.relationships, &b.at.relationships, most))
	return min(nodes+relationships, most)
}

// CatchUp updates the indexes for a later version. Indexes that were dropped meanwhile are dropped from the build.
// pause may be nil.
func (b *Build) CatchUp(to *Graph, pause func() error) error {
	b.indexes = slices.DeleteFunc(b.indexes, func(x *Index) bool { return to.Schema().indexOf(x.definition.ID) == nil })
	var nodes, relationships []*Index
	for _, x := range b.indexes {
		if x.definition.Entity == NodeEntity {
			nodes = append(nodes, x)
		} else {
			relationships = append(relationships, x)
		}
	}
	b.scratch.g = to
	b.scratch.search.pacer.Pause = pause
	var err error
	visited := 0
	proceed := func() bool {
		if err == nil && pause != nil && visited%pageSize == 0 {
			err = pause()
		}
		visited++
		return err == nil
	}
	if len(nodes) > 0 {
		eachUnsharedNode(b.at, to, func(id NodeID) bool {
			err = b.moveNode(to, id, nodes)
			return proceed()
		})
	}
	if len(relationships) > 0 && err == nil {
		eachUnsharedRelationship(b.at, to, func(id RelationshipID) bool {
			err = b.moveRelationship(to, id, relationships)
			return proceed()
		})
	}
	b.at = to
	return err
}

func (b *Build) moveNode(to *Graph, id NodeID, indexes []*Index) error {
	old := b.at.nodeRecord(id)
	record := to.nodeRecord(id)
	if bytes.Equal(old, record) {
		return nil
	}
	had := nodeFields(old)
	has := nodeFields(record)
	for _, x := range indexes {
		if err := b.move(x, uint64(id), had, x.coversNode(had), has, x.coversNode(has)); err != nil {
			return err
		}
	}
	return nil
}

func (b *Build) moveRelationship(to *Graph, id RelationshipID, indexes []*Index) error {
	was, existed := b.at.relationshipAt(id)
	is, exists := to.relationshipAt(id)
	had := propertyFields(b.at.relationshipProperties(id))
	has := propertyFields(to.relationshipProperties(id))
	if existed == exists && bytes.Equal(had.properties, has.properties) {
		return nil
	}
	for _, x := range indexes {
		if err := b.move(x, uint64(id), had, existed && x.coversType(was.Type), has, exists && x.coversType(is.Type)); err != nil {
			return err
		}
	}
	return nil
}

func (b *Build) move(x *Index, id uint64, had fields, wasCovered bool, has fields, covered bool) error {
	if !wasCovered && !covered {
		return nil
	}
	return b.scratch.move(x, func() *Index { return x }, b.token, id, had, wasCovered, has, covered)
}

// Install returns the build's current version with its indexes complete. A *MismatchError says that the size of their
// entries is not the one in the log.
func (b *Build) Install() (*Graph, error) {
	g := *b.at
	g.token = max(g.token, b.token) + 1
	for _, x := range b.indexes {
		i := g.schema.position(x.definition.ID)
		if i < 0 || g.schema.at(i).whole() {
			continue
		}
		if there := g.schema.at(i); x.bytes != there.bytes {
			return nil, &MismatchError{
				What: "size of index " + x.definition.Name, Stored: fmt.Sprint(there.bytes), Computed: fmt.Sprint(x.bytes),
			}
		}
		g.schema.at(i).progress.resume.Store(nil)
		g.schema.complete(i, x, g.token)
	}
	return &g, nil
}

// BuildAll completes all indexes of a version at once, for tests and tools.
func BuildAll(g *Graph) (*Graph, error) {
	b := NewBuild(g)
	if b == nil {
		return g, nil
	}
	if err := b.Run(func() error { return nil }); err != nil {
		return nil, err
	}
	return b.Install()
}
