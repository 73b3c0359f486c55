package graph

import (
	"bytes"

	"github.com/hivellm/nexus/graph/value"
)

// largeRecord is a record outside its page's arena. A directory before the record leads to a property without passing the others,
// whose lengths would have to be measured. The store does not have it.
//
// The directory has the lowest byte of each property's key, and then three bytes for each: the offset of its key in the record,
// and floatListFlag.
type largeRecord struct {
	slot       uint8
	inSlab     bool
	savedBytes uint8
	properties uint32 // entries of the directory
	data       []byte // directory, savedHash and record
	// digest saves hashing the record again when it is replaced or deleted. It is set before the version is frozen.
	digest Digest
}

const (
	directoryEntryBytes = 4
	// floatListFlag marks a list that has only floats. It is above every offset, as maxStoredRecordBytes is.
	floatListFlag = 1 << 23
	_             = uint(floatListFlag - maxStoredRecordBytes)
)

// newLargeRecord copies a well-formed node record, or the properties of a relationship.
func newLargeRecord(slot uint64, record []byte) largeRecord {
	properties := record
	if record[0] == recordFormat { // which begins no map
		properties = nodeProperties(record)
	}
	n, at := readCount(properties, 0x80, 0xde)
	at += len(record) - len(properties)
	saved := savedBytesFor(len(record))
	data := copyAfter(n*directoryEntryBytes+saved, record)
	directory := data[:n*directoryEntryBytes]
	for i := range n {
		key, width := readUint(record[at:])
		raw := record[at+width:]
		entry := at
		size := int(fixedSizes[raw[0]])
		if size == 0 {
			size = floatListSize(raw)
			if size > 0 {
				entry |= floatListFlag
			} else if i < n-1 {
				size = longSize(raw)
			}
		}
		directory[i] = byte(key)
		directory[n+3*i] = byte(entry)
		directory[n+3*i+1] = byte(entry >> 8)
		directory[n+3*i+2] = byte(entry >> 16)
		at += width + size
	}
	return largeRecord{slot: uint8(slot), savedBytes: uint8(saved), properties: uint32(n), data: data}
}

// zeroRoom is never written.
var zeroRoom [maxInline / 2]byte

// copyAfter returns a copy of a record with room before it.
func copyAfter(room int, record []byte) []byte {
	if room < len(zeroRoom) { // append then allocates just enough, and does not clear what it overwrites
		return append(zeroRoom[:room:room], record...)
	}
	return append(allocate(room + len(record))[:room], record...)
}

func (l *largeRecord) record() []byte {
	return l.data[l.properties*directoryEntryBytes+uint32(l.savedBytes):]
}

func (l *largeRecord) entry(i int) int {
	b := l.data[int(l.properties)+3*i:]
	return int(b[2])<<16 | int(b[1])<<8 | int(b[0])
}

// find returns the encoded value of a property, nil if it is missing, and whether it is a list of floats.
func (l *largeRecord) find(key PropertyKey) (raw []byte, floats bool) {
	for i := 0; ; i++ {
		skipped := bytes.IndexByte(l.data[i:l.properties], byte(key))
		if skipped < 0 {
			return nil, false
		}
		i += skipped
		if p, floats := l.at(i); p.key == key {
			return p.value, floats
		}
	}
}

// at returns the property at a position, and whether it is a list of floats.
func (l *largeRecord) at(i int) (p property, floats bool) {
	record := l.record()
	entry := l.entry(i)
	from := entry &^ floatListFlag
	to := l.end(i)
	key, width := readUint(record[from:])
	return property{PropertyKey(key), record[from+width : to : to]}, entry&floatListFlag != 0
}

// end returns the offset in the record at which the property at a position ends.
func (l *largeRecord) end(i int) int {
	if i+1 < int(l.properties) {
		return l.entry(i+1) &^ floatListFlag
	}
	return len(l.record())
}

// decodeFound decodes the result of find.
func decodeFound(raw []byte, floats bool) value.Value {
	if floats {
		return value.DecodeTrustedFloats(raw)
	}
	return decodeProperty(raw)
}

// recordsOf returns the records of an entity's page, nil if there are none, and the entity's slot.
func (g *Graph) recordsOf(entity EntityKind, id uint64) (*packed, uint64) {
	if entity == NodeEntity {
		if p := pageAt(&g.nodes, id>>pageBits); p != nil {
			return &p.records, p.slot(id)
		}
	} else if p := pageAt(&g.relationships, id>>pageBits); p != nil {
		return p.properties, p.slot(id)
	}
	return nil, 0
}

// findProperty returns the encoded value of an entity's property, nil if either is missing. floats is true only for a list of floats.
func (g *Graph) findProperty(entity EntityKind, id uint64, key PropertyKey) (raw []byte, floats bool) {
	p, slot := g.recordsOf(entity, id)
	switch {
	case p == nil:
		return nil, false
	case p.isLarge(slot):
		return p.largeAt(slot).find(key)
	case entity == NodeEntity:
		return findProperty(nodeProperties(p.at(slot)), key), false
	}
	return findProperty(p.at(slot), key), false
}

// large returns the large record of an entity whose record has a size, or nil if it has none in memory.
func (e *entities) large(entity EntityKind, id uint64, size int) *largeRecord {
	if size <= maxInline || e.cold != nil {
		return nil
	}
	p, slot := e.g.recordsOf(entity, id)
	return p.largeAt(slot)
}
