package graph

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"io"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// An image is a version's pages and indexes as they are in memory, so that it loads at the speed of copying
// (see doc.go). It is no record of the database: it repeats what the store has, and is only read beside it.

// imageFormat changes with any layout that an image contains, including the keys of indexes.
const imageFormat = 5

// imageBufferBytes is the buffer for writing and reading an image.
const imageBufferBytes = 64 << 10

// imageWriter writes an image. After an error of the destination it drops what it gets.
type imageWriter struct {
	*bufio.Writer
	scratch []byte
}

// WriteImage writes the image of a version. It has nothing of deleted values. The bytes have no checksum.
func (g *Graph) WriteImage(to io.Writer) error {
	w := &imageWriter{Writer: bufio.NewWriterSize(to, imageBufferBytes)}
	w.catalog(catalogOf(g))
	writePages(w, &g.nodes, func(p *nodePage) {
		w.Number(uint64(p.live))
		w.packed(&p.records, p.live)
	})
	writePages(w, &g.relationships, w.relationships)
	writePages(w, &g.edges, w.edges)
	w.sets(&g.labelSets, &g.names[labelNames])
	w.sets(&g.typeSets, &g.names[typeNames])
	for key := range g.names[keyNames].ids {
		var uses uint64
		if at := itemAt(&g.keyUses, key); at != nil {
			uses = *at
		}
		w.Number(uses)
	}
	for _, x := range g.schema.indexes {
		w.index(g, x)
	}
	return w.Flush()
}

// writePages writes each page after its first id plus one and its offsets, and then a zero.
func writePages[P any, Page idPage[P]](w *imageWriter, s *spine[P], write func(*P)) {
	for p, after := pageFrom(s, 0); p != nil && !w.Failed(); p, after = pageFrom(s, after) {
		l, _ := Page(p).header()
		w.Number(l.first + 1)
		w.scratch = append(w.scratch[:0], l.offsets...)
		w.Sized(w.scratch)
		write(p)
	}
	w.Number(0)
}

// Failed implements inmemory.ImageWriter.
func (w *imageWriter) Failed() bool {
	_, err := w.Write(nil)
	return err != nil
}

// Bytes implements inmemory.ImageWriter.
func (w *imageWriter) Bytes(b []byte) { _, _ = w.Write(b) } // Flush returns the error

// Number implements inmemory.ImageWriter.
func (w *imageWriter) Number(n uint64) { w.Bytes(binary.AppendUvarint(w.AvailableBuffer(), n)) }

// Sized implements inmemory.ImageWriter.
func (w *imageWriter) Sized(b []byte) {
	w.Number(uint64(len(b)))
	w.Bytes(b)
}

// packed writes the lengths up to the last slot in use, the records of the arena, the sizes of the large records' directories,
// and then the large records with their directories and digests.
func (w *imageWriter) packed(p *packed, live uint32) {
	w.scratch = w.scratch[:0]
	for slot := range uint64(bits.Len32(live)) {
		w.scratch = binary.AppendUvarint(w.scratch, uint64(len(p.at(slot))))
	}
	w.Sized(w.scratch)
	for slot := range uint64(pageSize) {
		if !p.isLarge(slot) {
			w.Bytes(p.at(slot))
		}
	}
	large := slices.SortedFunc(slices.Values(p.large), func(a, b largeRecord) int { return cmp.Compare(a.slot, b.slot) })
	for i := range large {
		w.Number(uint64(large[i].properties))
	}
	for i := range large {
		w.Bytes(large[i].data)
		w.Bytes(large[i].digest[:])
	}
}

func (w *imageWriter) relationships(p *relationshipPage) {
	w.Number(uint64(p.live))
	w.Number(uint64(p.idBytes))
	w.Bytes(p.links)
	w.Number(oneIf(p.properties != nil))
	if p.properties != nil {
		w.packed(p.properties, p.live)
	}
}

func (w *imageWriter) edges(p *edgePage) {
	base := p.base
	if len(p.delta) > 0 {
		w.scratch = p.appendBase(w.scratch[:0], func(dst []byte, slot uint) []byte { return append(dst, p.list(slot)...) })
		base = w.scratch
	}
	w.Sized(base)
	w.Number(uint64(p.inHubs))
	for _, h := range p.hubs {
		w.Number(btree.Len(&h.leaves[Outgoing]) + btree.Len(&h.leaves[Incoming]))
		h.eachLeaf(func(key uint64, leaf edgeList) {
			w.Number(key)
			w.Sized(leaf)
		})
	}
}

func (w *imageWriter) sets(sets *table[idSet], of *names) {
	for id := range of.ids {
		set := itemAt(sets, id)
		if set == nil {
			set = &idSet{}
		}
		writePages(w, &set.pages, func(p *bitPage) {
			for _, word := range p.words {
				w.Bytes(binary.LittleEndian.AppendUint64(w.AvailableBuffer(), word))
			}
		})
	}
}

// index writes the size of an index and, if it is complete, its content. The keys of a range index come leaf by leaf, and then
// an empty one.
func (w *imageWriter) index(g *Graph, x *Index) {
	complete := x.whole()
	w.Number(x.bytes)
	w.Number(oneIf(complete))
	if !complete {
		return
	}
	if x.searched != nil {
		x.searched.writeImage(w, searchedIn{g: g, x: x})
		return
	}
	w.Number(x.distinct)
	c := btree.From(&x.entries, "")
	eachLeaf(func() (string, bool) {
		key, _, ok := btree.Next(&c)
		return key, ok
	}, func(keys []byte, lengths []int) {
		w.Number(uint64(len(lengths)))
		for _, n := range lengths {
			w.Number(uint64(n))
		}
		w.Bytes(keys)
	})
	w.Number(0)
}
