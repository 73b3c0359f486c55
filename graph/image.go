package graph

import (
	"bufio"
	"encoding/binary"
	"io"
	"math/bits"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// An image is a version's pages and range indexes as they are in memory, so that it loads at the speed of copying
// (docs/specs/compact-graph.md). It is no record of the database: it repeats what the store has, and is only read beside it.

// imageFormat changes with any layout that an image contains, including the keys of indexes.
const imageFormat = 3

// imageBufferBytes is the buffer for writing and reading an image.
const imageBufferBytes = 64 << 10

// appendImageHeader appends all that decides whether an image stands for a version. The digest has names as text, so their ids are
// compared here.
func appendImageHeader(dst []byte, g *Graph, meta Meta) []byte {
	names := xxhash.New()
	for kind := range nameKinds {
		for id := range g.names[kind].ids {
			_, _ = names.Write(appendNameRecord(nameSuffix(kind, uint32(id)), g.names[kind].name(uint32(id)))) // never fails
		}
	}
	return names.Sum(appendMeta(append(dst, imageFormat), meta))
}

// imageWriter writes an image. After an error of the destination it drops what it gets.
type imageWriter struct {
	*bufio.Writer
	scratch []byte
}

// WriteImage writes the image of a version, without its vector and full-text indexes. The bytes have no checksum.
func (g *Graph) WriteImage(to io.Writer) error {
	w := &imageWriter{Writer: bufio.NewWriterSize(to, imageBufferBytes)}
	w.sized(appendImageHeader(nil, g, g.meta))
	writePages(w, &g.nodes, func(p *nodePage) {
		w.number(uint64(p.live))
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
		w.number(uses)
	}
	for _, x := range g.schema.indexes {
		w.index(x)
	}
	return w.Flush()
}

// writePages writes each page after its first id plus one and its offsets, and then a zero.
func writePages[P any, Page idPage[P]](w *imageWriter, s *spine[P], write func(*P)) {
	for p, after := pageFrom(s, 0); p != nil && !w.failed(); p, after = pageFrom(s, after) {
		l, _ := Page(p).header()
		w.number(l.first + 1)
		w.scratch = append(w.scratch[:0], l.offsets...)
		w.sized(w.scratch)
		write(p)
	}
	w.number(0)
}

func (w *imageWriter) failed() bool {
	_, err := w.Write(nil)
	return err != nil
}

func (w *imageWriter) bytes(b []byte) { _, _ = w.Write(b) } // Flush returns the error

func (w *imageWriter) number(n uint64) { w.bytes(binary.AppendUvarint(w.AvailableBuffer(), n)) }

func (w *imageWriter) sized(b []byte) {
	w.number(uint64(len(b)))
	w.bytes(b)
}

// packed writes the lengths up to the last slot in use, then the records of the arena, then the large ones with their digests.
func (w *imageWriter) packed(p *packed, live uint32) {
	w.scratch = w.scratch[:0]
	for slot := range uint64(bits.Len32(live)) {
		w.scratch = binary.AppendUvarint(w.scratch, uint64(len(p.at(slot))))
	}
	w.sized(w.scratch)
	for _, large := range [...]bool{false, true} {
		for slot, n := range p.length {
			if n != 0 && (n == lengthLarge) == large {
				if w.bytes(p.at(uint64(slot))); large {
					w.bytes(p.largeAt(uint64(slot)).digest[:])
				}
			}
		}
	}
}

func (w *imageWriter) relationships(p *relationshipPage) {
	w.number(uint64(p.live))
	w.number(uint64(p.idBytes))
	w.bytes(p.links)
	if w.number(oneIf(p.properties != nil)); p.properties != nil {
		w.packed(p.properties, p.live)
	}
}

func (w *imageWriter) edges(p *edgePage) {
	base := p.base
	if len(p.delta) > 0 {
		w.scratch = p.appendBase(w.scratch[:0], func(dst []byte, slot uint) []byte { return append(dst, p.list(slot)...) })
		base = w.scratch
	}
	w.sized(base)
	w.number(uint64(p.inHubs))
	for _, h := range p.hubs {
		w.number(btree.Len(&h.leaves[Outgoing]) + btree.Len(&h.leaves[Incoming]))
		h.eachLeaf(func(key uint64, leaf edgeList) {
			w.number(key)
			w.sized(leaf)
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
				w.bytes(binary.LittleEndian.AppendUint64(w.AvailableBuffer(), word))
			}
		})
	}
}

// index writes the size of an index and, for a complete range index, its keys: leaf by leaf, and then an empty one.
func (w *imageWriter) index(x *Index) {
	complete := x.searched == nil && x.whole()
	w.number(x.bytes)
	if w.number(oneIf(complete)); !complete {
		return
	}
	w.number(x.distinct)
	c := btree.From(&x.entries, "")
	eachLeaf(func() (string, bool) {
		key, _, ok := btree.Next(&c)
		return key, ok
	}, func(keys []byte, lengths []int) {
		w.number(uint64(len(lengths)))
		for _, n := range lengths {
			w.number(uint64(n))
		}
		w.bytes(keys)
	})
	w.number(0)
}
