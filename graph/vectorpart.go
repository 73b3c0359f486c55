package graph

import (
	"slices"
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
	"github.com/hivellm/nexus/graph/vector"
)

// A part gets an index with its indexFrom-th vector, and gives it up below indexDownTo. So its memory stays in proportion
// to the storage size of its vectors, which is what quotas and estimates go by.
const indexFrom, indexDownTo = 64, 32

// vectorPart holds the vectors of a vector index that have one number of dimensions.
type vectorPart struct {
	// few has the entities, sorted, while index is empty. Versions share it, so it is replaced and never changed.
	few   []uint64
	index vector.Index
}

func (p *vectorPart) dimensions() int { return p.index.Config().Dimensions }

func (p *vectorPart) len() uint64 { return uint64(len(p.few)) + p.index.Len() }

// set adds an entity's vector. fetch returns the vectors of the part's other entities, or nil for one that has left the part
// in a version that the index is catching up with.
func (p *vectorPart) set(id uint64, floats []float32, fetch vector.Fetch, token uint64) {
	if p.index.Len() == 0 && len(p.few)+1 < indexFrom {
		if at, found := slices.BinarySearch(p.few, id); !found {
			p.few = slices.Concat(p.few[:at], []uint64{id}, p.few[at:])
		}
		return
	}
	var other []float32
	for _, one := range p.few {
		other = fetch(one, other[:0])
		if other != nil {
			p.index.Set(one, other, token)
		}
	}
	p.few = nil
	p.index.Set(id, floats, token)
}

func (p *vectorPart) remove(id, token uint64) {
	if at, found := slices.BinarySearch(p.few, id); found {
		p.few = slices.Concat(p.few[:at], p.few[at+1:])
	}
	if p.index.Remove(id, token) && p.index.Len() < indexDownTo {
		p.few, p.index = p.index.IDs(), vector.New(p.index.Config())
	}
}

func (p *vectorPart) search(q vector.Query) ([]vector.Hit, error) {
	if len(p.few) > 0 {
		return vector.SearchAmong(p.index.Config(), p.few, q)
	}
	return p.index.Search(q)
}

// same may be false for equal contents, but is true only for the same. A list is compared by identity, because a vector
// that changes leaves an equal list.
func (p *vectorPart) same(other *vectorPart) bool {
	return len(p.few) == len(other.few) && (len(p.few) == 0 || &p.few[0] == &other.few[0]) && p.index.Same(&other.index)
}

func (p *vectorPart) memory() uint64 {
	return uint64(unsafe.Sizeof(*p)) + inmemory.HeapSize(8*uint64(cap(p.few))) + p.index.MemoryBytes()
}
