package graph

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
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
	from     *bufio.Reader
	g        *Graph
	maxBytes uint64
	err      error
	scratch  []byte
	// unchecked counts the bytes since the memory limit was checked.
	unchecked int
}

// LoadImage is LoadWithin with an image in place of the records of nodes and relationships, which are neither read nor compared
// with the digest. The image must be of the version that r has, and its reader must detect damage before it passes bytes on.
func LoadImage(image io.Reader, r Reader, maxMemoryBytes uint64) (*Graph, error) {
	g, meta, err := beginLoad(r)
	if err != nil {
		return nil, err
	}
	in := &imageReader{from: bufio.NewReaderSize(image, imageBufferBytes), g: g, maxBytes: maxMemoryBytes}
	if !bytes.Equal(in.borrow(in.size()), appendImageHeader(nil, g, meta)) {
		in.fail(errors.New("it is of another version or format"))
	}
	in.pages(in.nodes)
	in.pages(in.relationships)
	in.pages(in.edges)
	in.sets(&g.labelSets, &g.names[labelNames])
	in.sets(&g.typeSets, &g.names[typeNames])
	for key := range g.names[keyNames].ids {
		*ownItem(&g.keyUses, key, g.token) = in.number()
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
	g.compact()
	g.leaveSearches()
	g.schema.endLoad()
	return g, nil
}

func (in *imageReader) fail(err error) {
	if in.err == nil {
		in.err = fmt.Errorf("%w: %v", ErrImage, err) // the cause must not pass for damage of the store
	}
}

func (in *imageReader) number() uint64 {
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

func (in *imageReader) size() int {
	n := in.number()
	if n > maxImagePieceBytes {
		in.fail(fmt.Errorf("it has a piece of %d bytes", n))
		return 0
	}
	return int(n)
}

// fill reads into memory that the version keeps.
func (in *imageReader) fill(b []byte) []byte {
	if in.err != nil {
		return b
	}
	if _, err := io.ReadFull(in.from, b); err != nil {
		in.fail(err)
	}
	if in.unchecked += len(b); in.unchecked >= memoryCheckBytes {
		in.unchecked = 0
		in.checkMemory()
	}
	return b
}

func (in *imageReader) checkMemory() {
	if found := in.g.MemoryBytes(); found > in.maxBytes && in.err == nil {
		in.err = &TooLargeError{MaxBytes: in.maxBytes, FoundBytes: found}
	}
}

// borrow reads bytes that are valid until its next call.
func (in *imageReader) borrow(n int) []byte {
	in.scratch = slices.Grow(in.scratch[:0], n)
	return in.fill(in.scratch[:n])
}

func (in *imageReader) pages(read func(layout)) {
	for first := in.number(); first != 0; first = in.number() {
		if offsets := in.borrow(in.size()); in.err == nil {
			read(layout{first - 1, string(offsets)})
		}
	}
}

func (in *imageReader) packed(p *packed) {
	var lengths [pageSize]int
	encoded, inline := in.borrow(in.size()), 0
	if in.err != nil {
		return
	}
	for slot := 0; slot < pageSize && len(encoded) > 0; slot++ {
		n, width := binary.Uvarint(encoded)
		if width <= 0 || n > maxStoredRecordBytes {
			in.fail(errors.New("the length of a record is malformed"))
			return
		}
		if encoded, lengths[slot] = encoded[width:], int(n); n <= maxInline {
			p.start[slot], p.length[slot] = uint16(inline), uint16(n)
			inline += int(n)
		}
	}
	p.arena = in.fill(make([]byte, inline))
	for slot, n := range lengths {
		if n > maxInline {
			if record := in.borrow(n); in.err == nil {
				p.set(uint64(slot), record)
				in.fill(p.largeAt(uint64(slot)).digest[:])
			}
		}
	}
	p.tidy(fullWaste)
}

func (in *imageReader) entityPage(l layout) entityPage {
	return entityPage{token: in.g.token, layout: l, live: uint32(in.number())}
}

func (in *imageReader) nodes(l layout) {
	p := &nodePage{entityPage: in.entityPage(l)}
	in.packed(&p.records)
	addPage(&in.g.nodes, p).edition = in.g.columns.editions.Add(1)
}

func (in *imageReader) relationships(l layout) {
	p := &relationshipPage{entityPage: in.entityPage(l), idBytes: uint8(in.number())}
	p.links = in.fill(make([]byte, p.slots(pageBits)*p.linkBytes()))
	if in.number() != 0 {
		p.properties = &packed{}
		in.packed(p.properties)
	}
	addPage(&in.g.relationships, p)
}

func (in *imageReader) edges(l layout) {
	p := &edgePage{layout: l, token: in.g.token}
	p.setBase(in.fill(make([]byte, in.size())))
	for slots := uint32(in.number()); slots != 0; slots &= slots - 1 {
		slot, h := uint(bits.TrailingZeros32(slots)), &hub{token: p.token}
		for leaves := in.number(); leaves > 0 && in.err == nil; leaves-- {
			if key, leaf := in.number(), in.fill(make([]byte, in.size())); in.err == nil {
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
	x.bytes = in.number()
	complete := in.number() != 0
	if in.checkMemory(); in.err != nil || x.searched != nil {
		return
	}
	if !complete {
		if err := in.g.buildEntries(x); err != nil {
			in.fail(err)
		}
		return
	}
	x.distinct = in.number()
	var b keyBuilder
	b.Token = in.g.token
	var lengths [btree.LeafEntries]int
	for n := min(in.size(), len(lengths)); n > 0; n = min(in.size(), len(lengths)) {
		sum := 0
		for i := range n {
			lengths[i] = in.size()
			sum += lengths[i]
		}
		b.addLeaf(in.borrow(sum), lengths[:n])
	}
	x.entries, x.progress = b.Tree(), nil
}
