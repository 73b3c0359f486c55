package graph

import (
	"math"
	"sync"

	"github.com/hivellm/nexus/graph/value"
)

// opsFormat is the version of the encoding of operations (docs/specs/operations.md).
const opsFormat = 1

// The codes of operations. They are part of the log format and must never be changed or reused.
const (
	opCreateNode byte = iota + 1
	opCreateRelationship
	opSetNodeProperty
	opSetRelationshipProperty
	opAddLabels
	opRemoveLabels
	opDeleteNode
	opDeleteRelationship
	_ // 9 to 12 were schema operations without the size of the entries
	_
	_
	_
	opCreateIndex
	opDropIndex
	opCreateConstraint
	opDropConstraint
	opCreateSearch // an index of another kind than range, or with settings; only since feature level LevelSearch
	opFreeName     // only since feature level LevelFreeNames
	opRaiseIDs     // only since feature level LevelRaiseIDs. Its start, end and id are the next ids of nodes, relationships and the schema
	// These two exist since feature level LevelLargeBatches.
	opSetNodeProperties
	opSetRelationshipProperties
	opSetState  // only since feature level LevelState. Its one property is the name and the value of the record
	opSetExpiry // only since feature level LevelExpiry. Its id is the pause, and its bytes are the due time
	// These two exist since feature level LevelCapture.
	opSetCapture
	opAppendEvent
)

// Changes are the operations of a draft, with explicit ids. They refer to labels, types and keys by their own table of
// strings (R15). A set operation with null removes the property.
type Changes struct {
	Base    VersionID // the version for which they were made
	Stamp   VersionID // the version that results
	Strings []string
	Ops     []byte // a format byte, then the operations
	Count   int
}

// op is one decoded operation. Its slices share memory with the decoder and the encoded bytes.
type op struct {
	code       byte
	id         uint64   // of the entity; the nameKind of a name that is freed
	names      []uint32 // labels, or the type; for schema operations: name, labels or types, properties
	start, end uint64
	properties []opProperty
	entity     EntityKind
	constraint ConstraintKind
	allowed    PropertyType // of a constraint of kind Typed
	bytes      uint64       // storage size of the entries of an index that is created or dropped
	search     searchOp
	capture    Capture
	event      []byte // a record of the stream
}

// searchOp is what only the creation of a vector or full-text index has.
type searchOp struct {
	kind     IndexKind
	over     int // number of labels or types in names
	settings *value.Map
}

type opProperty struct {
	key   uint32 // index into the table of strings
	value []byte
}

// opReader decodes untrusted operations.
type opReader struct {
	frame   frameReader
	strings int
	current op
	// Room for the lists of a small operation, to allocate them together with the reader.
	names      [4]uint32
	properties [4]opProperty
}

var closedOpReaders = sync.Pool{New: func() any { return new(opReader) }}

// close lets the reader's memory be used again, also that of its last operation. A reader need not be closed.
func (r *opReader) close() {
	*r = opReader{}
	closedOpReaders.Put(r)
}

// readOps returns a reader for changes.
func readOps(c Changes) (*opReader, error) {
	r := closedOpReaders.Get().(*opReader)
	r.frame.rest = c.Ops
	r.strings = len(c.Strings)
	r.current.names = r.names[:0]
	r.current.properties = r.properties[:0]
	if len(c.Strings) > math.MaxInt32 || (len(c.Ops) > 0 && r.frame.byte() != opsFormat) {
		return nil, malformed("operations of an unknown format")
	}
	return r, nil
}

// next decodes one operation, or returns nil at the end.
func (r *opReader) next() (*op, error) {
	if len(r.frame.rest) == 0 {
		return nil, nil
	}
	o, f := &r.current, &r.frame
	*o = op{code: f.byte(), names: o.names[:0], properties: o.properties[:0]}
	switch o.code {
	case opCreateNode:
		o.id = f.uint()
		r.nameList()
		r.propertyList(f.array())
	case opCreateRelationship:
		o.id = f.uint()
		r.name()
		o.start, o.end = f.uint(), f.uint()
		r.propertyList(f.array())
	case opSetNodeProperty, opSetRelationshipProperty:
		o.id = f.uint()
		r.propertyList(2)
	case opSetNodeProperties, opSetRelationshipProperties:
		o.id = f.uint()
		r.propertyList(f.array())
	case opSetState:
		r.propertyList(2)
	case opAddLabels, opRemoveLabels:
		o.id = f.uint()
		r.nameList()
	case opDeleteNode, opDeleteRelationship:
		o.id = f.uint()
	case opCreateIndex, opCreateConstraint:
		r.definition()
	case opRaiseIDs:
		o.start = f.uint()
		o.end = f.uint()
		o.id = f.uint()
	case opSetExpiry:
		o.id, o.bytes = f.uint(), f.uint()
		f.bad = f.bad || !new(Expiry).setPauseNumber(o.id) || o.bytes > math.MaxInt64
	case opSetCapture:
		o.capture = f.capture()
	case opAppendEvent:
		o.event = f.eventRecord()
	case opFreeName:
		o.id = f.uint()
		if o.id >= uint64(nameKinds) {
			f.bad = true
		}
		r.name()
	case opCreateSearch:
		r.searchDefinition()
	case opDropIndex, opDropConstraint:
		r.name()
		o.bytes = f.uint()
	default:
		return nil, malformed("operation of code %d", o.code)
	}
	if f.bad || o.id >= maxID || o.start >= maxID || o.end >= maxID {
		return nil, malformed("operation of code %d", o.code)
	}
	return o, nil
}

// definition reads the definition of an index or constraint.
func (r *opReader) definition() {
	r.current.constraint = ConstraintKind(r.frame.uint())
	r.current.entity = EntityKind(r.frame.uint())
	if r.current.constraint > Typed || r.current.entity > RelationshipEntity {
		r.frame.bad = true
	}
	r.name()
	r.name()
	r.nameList()
	r.current.bytes = r.frame.uint()
	if r.current.constraint == Typed {
		r.current.allowed = PropertyType(r.frame.uint())
	}
}

// searchDefinition reads the definition of a vector or full-text index.
func (r *opReader) searchDefinition() {
	o, f := &r.current, &r.frame
	kind := f.uint()
	entity := f.uint()
	if kind > uint64(LookupIndex) || entity > uint64(RelationshipEntity) {
		f.bad = true
	}
	o.search.kind = IndexKind(kind)
	o.entity = EntityKind(entity)
	r.name()
	r.nameList()
	o.search.over = len(o.names) - 1
	r.nameList()
	o.bytes = f.uint()
	settings, rest, err := value.Decode(f.rest)
	if f.bad || err != nil || settings.Kind() != value.KindMap || !o.search.kind.takes(o.search.over, len(o.names)-1-o.search.over) {
		f.bad = true
		return
	}
	f.rest = rest
	o.search.settings = settings.Map()
	f.bad = !o.search.kind.holds(o.search.settings)
}

func (r *opReader) name() {
	ref := r.frame.uint32()
	if int64(ref) >= int64(r.strings) {
		r.frame.bad = true
		return
	}
	r.current.names = append(r.current.names, ref)
}

func (r *opReader) nameList() {
	for range r.frame.array() {
		r.name()
		if r.frame.bad {
			return
		}
	}
}

// propertyList reads n items, alternating between keys and values.
func (r *opReader) propertyList(n int) {
	if n%2 != 0 {
		r.frame.bad = true
	}
	for range n / 2 {
		key := r.frame.uint32()
		raw := r.frame.raw()
		if r.frame.bad || int64(key) >= int64(r.strings) {
			r.frame.bad = true
			return
		}
		r.current.properties = append(r.current.properties, opProperty{key, raw})
	}
}

// isPlain reports whether a value has one of the most common kinds, which can always be stored.
func isPlain(v value.Value) bool {
	switch v.Kind() {
	case value.KindBool, value.KindInt, value.KindFloat:
		return true
	}
	return false
}

func appendNameList(dst []byte, refs []uint32) []byte {
	dst = appendArray(dst, len(refs))
	for _, ref := range refs {
		dst = appendUint(dst, uint64(ref))
	}
	return dst
}

func appendOpProperties(dst []byte, properties []opProperty) []byte {
	dst = appendArray(dst, 2*len(properties))
	for _, p := range properties {
		dst = append(appendUint(dst, uint64(p.key)), p.value...)
	}
	return dst
}

// storable encodes a value as a property holds it, if it can be stored and decoded again. Strings must be valid UTF-8.
func storable(dst []byte, key string, v value.Value) ([]byte, error) {
	if isPlain(v) {
		return value.AppendEncoded(dst, v), nil
	}
	if stored, ok := value.AppendStoredFloats(dst, v); ok {
		return stored, nil
	}
	v = value.Stored(v)
	if err := value.Storable(v); err != nil {
		return dst, &PropertyTypeError{Key: key, Err: err, EmptyMap: v.Kind() == value.KindMap && v.Map().Len() == 0}
	}
	from := len(dst)
	dst = value.AppendEncoded(dst, v)
	if plainSize(dst[from:]) > 0 {
		return dst, nil
	}
	if _, _, err := value.DecodeAliasing(dst[from:]); err != nil {
		return dst[:from], &PropertyTypeError{Key: key, Err: err}
	}
	return dst, nil
}

// appendOp appends one operation. Before the first one it appends the format byte.
func appendOp(dst []byte, o *op) []byte {
	if len(dst) == 0 {
		dst = append(dst, opsFormat)
	}
	dst = append(dst, o.code)
	switch o.code {
	case opCreateNode:
		dst = appendNameList(appendUint(dst, o.id), o.names)
		return appendOpProperties(dst, o.properties)
	case opCreateRelationship:
		dst = appendUint(appendUint(dst, o.id), uint64(o.names[0]))
		dst = appendUint(appendUint(dst, o.start), o.end)
		return appendOpProperties(dst, o.properties)
	case opSetNodeProperty, opSetRelationshipProperty:
		dst = appendUint(appendUint(dst, o.id), uint64(o.properties[0].key))
		return append(dst, o.properties[0].value...)
	case opSetNodeProperties, opSetRelationshipProperties:
		return appendOpProperties(appendUint(dst, o.id), o.properties)
	case opSetState:
		return append(appendUint(dst, uint64(o.properties[0].key)), o.properties[0].value...)
	case opAddLabels, opRemoveLabels:
		return appendNameList(appendUint(dst, o.id), o.names)
	case opDeleteNode, opDeleteRelationship:
		return appendUint(dst, o.id)
	case opCreateIndex, opCreateConstraint:
		dst = appendUint(appendUint(dst, uint64(o.constraint)), uint64(o.entity))
		dst = appendUint(appendUint(dst, uint64(o.names[0])), uint64(o.names[1]))
		dst = appendUint(appendNameList(dst, o.names[2:]), o.bytes)
		if o.constraint == Typed {
			dst = appendUint(dst, uint64(o.allowed))
		}
		return dst
	case opRaiseIDs:
		return appendUint(appendUint(appendUint(dst, o.start), o.end), o.id)
	case opSetExpiry:
		return appendUint(appendUint(dst, o.id), o.bytes)
	case opSetCapture:
		return appendCapture(dst, o.capture)
	case opAppendEvent:
		return append(appendUint(dst, uint64(len(o.event))), o.event...)
	case opFreeName:
		return appendUint(appendUint(dst, o.id), uint64(o.names[0]))
	case opCreateSearch:
		dst = appendUint(appendUint(dst, uint64(o.search.kind)), uint64(o.entity))
		dst = appendNameList(appendUint(dst, uint64(o.names[0])), o.names[1:1+o.search.over])
		dst = appendUint(appendNameList(dst, o.names[1+o.search.over:]), o.bytes)
		return value.AppendEncoded(dst, value.MapOf(o.search.settings))
	}
	return appendUint(appendUint(dst, uint64(o.names[0])), o.bytes)
}
