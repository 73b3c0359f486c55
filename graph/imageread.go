package graph

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// ErrImage is wrapped by the errors of LoadImage that mean only that the image is of no use.
var ErrImage = errors.New("the image cannot be used")

// maxImagePieceBytes bounds what is read in one piece: the keys of a leaf, which can be twice as long as their records.
const maxImagePieceBytes = 2*maxStoredRecordBytes*btree.LeafEntries + 1<<20

// imageReader reads an image. After its first error it returns zeros, which end every list.
type imageReader struct {
	from    *bufio.Reader
	g       *Graph
	limit   ImageLimit
	err     error
	scratch []byte
	// unchecked counts the bytes since the memory limit was checked.
	unchecked int
	// filled counts all bytes. While a search index is read, which the version does not count yet, searchFrom is where it began.
	filled, searchFrom uint64
}

// readImage returns the version that an image has.
func readImage(image io.Reader, limit ImageLimit) (*Graph, error) {
	in := &imageReader{from: bufio.NewReaderSize(image, imageBufferBytes), limit: limit}
	g, meta, err := beginLoad(in.catalog(math.MaxInt))
	if err != nil {
		in.fail(err)
		return nil, in.err
	}
	in.g = g
	in.pages(in.nodes)
	in.pages(in.relationships)
	in.pages(in.edges)
	in.sets(&g.labelSets, &g.names[labelNames])
	in.sets(&g.typeSets, &g.names[typeNames])
	for key := range g.names[keyNames].ids {
		*ownItem(&g.keyUses, key, g.token) = in.Number()
	}
	for _, x := range g.schema.indexes {
		in.index(x)
	}
	if _, err := in.from.Peek(1); err != io.EOF {
		in.fail(errors.Join(errors.New("it does not end after its indexes"), err))
	}
	if in.err != nil {
		return nil, in.err
	}
	g.meta = meta
	g.compactor().compact()
	g.loader().leaveSearches()
	g.schema.endLoad()
	return g, nil
}

func (in *imageReader) fail(err error) {
	if in.err == nil {
		in.err = fmt.Errorf("%w: %v", ErrImage, err) // the cause must not pass for damage of the store
	}
}

// Number implements inmemory.ImageReader.
func (in *imageReader) Number() uint64 {
	if in.err != nil {
		return 0
	}
	n, err := binary.ReadUvarint(in.from)
	if err != nil {
		in.fail(err)
		return 0
	}
	return n
}

// Size implements inmemory.ImageReader.
func (in *imageReader) Size() int {
	n := in.Number()
	if n > maxImagePieceBytes {
		in.fail(fmt.Errorf("it has a piece of %d bytes", n))
		return 0
	}
	return int(n)
}

// Fill implements inmemory.ImageReader.
func (in *imageReader) Fill(b []byte) []byte {
	if in.err != nil {
		return b
	}
	if _, err := io.ReadFull(in.from, b); err != nil {
		in.fail(err)
	}
	in.filled += uint64(len(b))
	in.unchecked += len(b)
	if in.unchecked >= memoryCheckBytes && in.g != nil {
		in.unchecked = 0
		in.checkMemory()
	}
	return b
}

func (in *imageReader) checkMemory() {
	uncounted := uint64(0)
	if in.searchFrom > 0 {
		uncounted = in.filled - in.searchFrom
	}
	if in.err == nil {
		in.err = in.limit.enforce(in.g, uncounted)
	}
}

// borrow reads bytes that are valid until its next call.
func (in *imageReader) borrow(n int) []byte {
	in.scratch = slices.Grow(in.scratch[:0], n)
	return in.Fill(in.scratch[:n])
}

func (in *imageReader) pages(read func(layout)) {
	for first := in.Number(); first != 0; first = in.Number() {
		if offsets := in.borrow(in.Size()); in.err == nil {
			read(layout{first - 1, string(offsets)})
		}
	}
}

func (in *imageReader) packed(p *packed) {
	var lengths [pageSize]int
	encoded := in.borrow(in.Size())
	inline := 0
	if in.err != nil {
		return
	}
	for slot := 0; slot < pageSize && len(encoded) > 0; slot++ {
		n, width := binary.Uvarint(encoded)
		if width <= 0 || n > maxStoredRecordBytes {
			in.fail(errors.New("the length of a record is malformed"))
			return
		}
		encoded = encoded[width:]
		lengths[slot] = int(n)
		if n <= maxInline {
			p.start[slot], p.length[slot] = uint16(inline), uint16(n)
			inline += int(n)
		}
	}
	p.arena = in.Fill(make([]byte, inline))
	in.largeRecords(p, &lengths)
}

// largeRecords reads the large records of a page to where they stay: into a slab if tidy would make one.
func (in *imageReader) largeRecords(p *packed, lengths *[pageSize]int) {
	used, sample := 0, 0
	for slot, n := range lengths {
		if n <= maxInline {
			continue
		}
		properties := in.Size()
		p.large = append(p.large, largeRecord{slot: uint8(slot), savedBytes: uint8(savedBytesFor(n)), properties: uint32(properties)})
		p.length[slot] = lengthLarge
		lengths[slot] += properties*directoryEntryBytes + savedBytesFor(n)
		if lengths[slot] <= maxSlabbed {
			used += lengths[slot]
			sample = lengths[slot]
		}
	}
	var slab []byte
	if used > minSlabSaving && worthSlab(used, used/sample*cap(allocate(sample)), fullWaste) { // one record stands for all
		slab = allocate(used)
		p.slabBytes = uint32(cap(slab))
	}
	for i := range p.large {
		l := &p.large[i]
		n := lengths[l.slot]
		l.inSlab = slab != nil && n <= maxSlabbed
		if l.inSlab {
			l.data = slab[:n:n]
			slab = slab[n:]
		} else {
			l.data = allocate(n)
		}
		in.Fill(l.data)
		in.Fill(l.digest[:])
	}
}

// allocate returns bytes whose capacity is what the allocator has taken for them.
func allocate(n int) []byte { return slices.Grow([]byte(nil), n)[:n] }

func (in *imageReader) entityPage(l layout) entityPage {
	return entityPage{token: in.g.token, layout: l, live: uint32(in.Number())}
}

func (in *imageReader) nodes(l layout) {
	p := &nodePage{entityPage: in.entityPage(l)}
	in.packed(&p.records)
	addPage(&in.g.nodes, p).edition = in.g.columns.editions.Add(1)
}

func (in *imageReader) relationships(l layout) {
	p := &relationshipPage{entityPage: in.entityPage(l), idBytes: uint8(in.Number())}
	p.links = in.Fill(make([]byte, p.slots(pageBits)*p.linkBytes()))
	if in.Number() != 0 {
		p.properties = &packed{}
		in.packed(p.properties)
	}
	addPage(&in.g.relationships, p)
}

func (in *imageReader) edges(l layout) {
	p := &edgePage{layout: l, token: in.g.token}
	p.setBase(in.Fill(make([]byte, in.Size())))
	for slots := uint32(in.Number()); slots != 0; slots &= slots - 1 {
		slot := uint(bits.TrailingZeros32(slots))
		h := &hub{token: p.token}
		for leaves := in.Number(); leaves > 0 && in.err == nil; leaves-- {
			if key, leaf := in.Number(), in.Fill(make([]byte, in.Size())); in.err == nil {
				h.addLeaf(key, leaf, NodeID(p.id(uint64(slot))))
			}
		}
		p.addHub(slot, h)
	}
	addPage(&in.g.edges, p)
}

func (in *imageReader) sets(sets *table[idSet], of *names) {
	for id := range of.ids {
		set := ownItem(sets, id, in.g.token)
		in.pages(func(l layout) {
			p, words := &bitPage{layout: l, token: in.g.token}, in.borrow(8*setWords)
			for i := range p.words {
				p.words[i] = binary.LittleEndian.Uint64(words[8*i:])
			}
			set.count += uint64(p.members())
			addPage(&set.pages, p)
		})
		in.g.setBytes += set.pages.bytes
	}
}

// index reads an index, or builds a range index that was not complete.
func (in *imageReader) index(x *Index) {
	x.bytes = in.Number()
	complete := in.Number() != 0
	in.checkMemory()
	if in.err != nil {
		return
	}
	if x.searched != nil {
		if complete {
			in.searchFrom = in.filled
			x.searched.readImage(in)
			in.searchFrom = 0
			x.progress = nil
		}
		return
	}
	if !complete {
		if err := in.g.loader().buildEntries(x); err != nil {
			in.fail(err)
		}
		return
	}
	x.distinct = in.Number()
	var b keyBuilder
	b.Token = in.g.token
	var lengths [btree.LeafEntries]int
	for n := min(in.Size(), len(lengths)); n > 0; n = min(in.Size(), len(lengths)) {
		sum := 0
		for i := range n {
			lengths[i] = in.Size()
			sum += lengths[i]
		}
		b.addLeaf(in.borrow(sum), lengths[:n])
	}
	x.entries = b.Tree()
	x.progress = nil
}
