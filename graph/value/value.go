package value

import (
	"math"
	"unsafe"
)

// Kind is the kind of a Value.
type Kind uint8

// The kinds.
const (
	KindNull Kind = iota
	KindBool
	KindInt
	KindFloat
	KindString
	KindBytes
	KindList
	KindMap
	KindNode
	KindRelationship
	KindPath
	KindDate
	KindLocalTime
	KindTime
	KindLocalDateTime
	KindDateTime
	KindDuration
	KindPoint
	KindVector
)

var kindNames = [...]string{
	KindNull: "NULL", KindBool: "BOOLEAN", KindInt: "INTEGER", KindFloat: "FLOAT", KindString: "STRING",
	KindBytes: "BYTES", KindList: "LIST", KindMap: "MAP", KindNode: "NODE", KindRelationship: "RELATIONSHIP",
	KindPath: "PATH", KindDate: "DATE", KindLocalTime: "LOCAL TIME", KindTime: "ZONED TIME",
	KindLocalDateTime: "LOCAL DATETIME", KindDateTime: "ZONED DATETIME", KindDuration: "DURATION", KindPoint: "POINT",
	KindVector: "VECTOR",
}

// String returns the kind's name as in Cypher's valueType().
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return "UNKNOWN"
}

// NodeID is the id of a node within its database, below 2^48.
type NodeID uint64

// RelationshipID is the id of a relationship within its database, below 2^48.
type RelationshipID uint64

// Value is one Cypher value: 24 bytes, immutable, without boxing. The zero Value is null.
//
// number holds everything that fits into 64 bits: a boolean, an integer, a float's bits, an id or a packed temporal value, or
// the length of the data at pointer. pointer points to a string's bytes, a list's first element, or a larger value.
//
// The compiler keeps a struct in registers only if it has at most four fields, and so has every struct in it.
type Value struct {
	pointer unsafe.Pointer
	number  uint64
	tag
}

// tag describes a value.
type tag struct {
	kind Kind
	// depth is the nesting depth of a list or map, 0 for other kinds.
	depth uint16
	// spread is the size of the content of a list or map, in bytes (Value.Spread). It is not set for other kinds.
	spread uint32
}

// Null is the null value.
var Null = Value{}

// Bool returns a boolean value.
func Bool(b bool) Value {
	if b {
		return Value{tag: tag{kind: KindBool}, number: 1}
	}
	return Value{tag: tag{kind: KindBool}}
}

// Int returns an integer value.
func Int(n int64) Value { return Value{tag: tag{kind: KindInt}, number: uint64(n)} }

// Float returns a float value. All NaNs are the same.
func Float(f float64) Value { return Value{tag: tag{kind: KindFloat}, number: floatBits(f)} }

// nanBits are the bits of the only NaN that values contain.
const nanBits = 0x7ff8000000000001

func floatBits(f float64) uint64 {
	if f != f {
		return nanBits
	}
	return math.Float64bits(f)
}

// String returns a string value. The text must be valid UTF-8; decoders of input must check that.
func String(s string) Value {
	return Value{tag: tag{kind: KindString}, number: uint64(len(s)), pointer: unsafe.Pointer(unsafe.StringData(s))}
}

// Bytes returns a byte string value and takes ownership of b.
func Bytes(b []byte) Value {
	return Value{tag: tag{kind: KindBytes}, number: uint64(len(b)), pointer: unsafe.Pointer(unsafe.SliceData(b))}
}

// List returns a list value and takes ownership of items.
func List(items []Value) Value {
	depth, spread := around(items)
	return Value{tag: tag{kind: KindList, depth: depth, spread: spread}, number: uint64(len(items)), pointer: unsafe.Pointer(unsafe.SliceData(items))}
}

// fewItems is the length up to which Part computes the depth and spread again.
const fewItems = 64

// Part returns the items of a list in [from, to) as a list that shares memory with it.
func (v Value) Part(from, to int) Value {
	if p := v.Packed(); p != nil {
		part := p[from*floatBytes : to*floatBytes].list()
		if to-from > fewItems {
			part.spread = v.spread
		}
		return part
	}
	items := v.List()[from:to:to]
	if len(items) <= fewItems {
		return List(items)
	}
	return Value{tag: tag{kind: KindList, depth: v.depth, spread: v.spread}, number: uint64(len(items)), pointer: unsafe.Pointer(unsafe.SliceData(items))}
}

// Slice returns the items of a list in [from, to) as a list that keeps at most twice their size in memory.
func (v Value) Slice(from, to int) Value {
	if count := to - from; count > fewItems && 2*count*valueBytes >= int(v.spread) {
		return v.Part(from, to)
	}
	if v.Packed() != nil {
		return v.Part(from, to).Detach()
	}
	return List(clone(v.List()[from:to]))
}

// MapOf returns a map value. Nil is the empty map.
func MapOf(m *Map) Value {
	if m == nil {
		return Value{tag: tag{kind: KindMap, depth: 1}}
	}
	return Value{tag: tag{kind: KindMap, depth: m.depth, spread: m.spread}, pointer: unsafe.Pointer(m)}
}

// Node returns a node value: an id, whose data is in the version of the graph that it came from.
func Node(id NodeID) Value { return Value{tag: tag{kind: KindNode}, number: uint64(id)} }

// Relationship returns a relationship value: an id, whose data is in the version of the graph that it came from.
func Relationship(id RelationshipID) Value {
	return Value{tag: tag{kind: KindRelationship}, number: uint64(id)}
}

// Path is an alternating sequence of nodes and relationships, with one more node than relationships. It must not be
// changed after PathOf.
type Path struct {
	Nodes         []NodeID
	Relationships []RelationshipID
}

// PathOf returns a path value and takes ownership of p.
func PathOf(p *Path) Value { return Value{tag: tag{kind: KindPath}, pointer: unsafe.Pointer(p)} }

// Depth returns an upper bound for the nesting depth of lists and maps, 0 for other kinds. Code that builds values must
// not exceed MaxDepth, because functions that visit a value are recursive.
func (v Value) Depth() int { return int(v.depth) }

// Kind returns the kind of the value.
func (v Value) Kind() Kind { return v.kind }

// IsNull reports whether the value is null.
func (v Value) IsNull() bool { return v.kind == KindNull }

// Bool returns the value of a boolean. Like the methods below it panics for another kind, so callers check Kind first.
func (v Value) Bool() bool {
	v.must(KindBool)
	return v.number != 0
}

// Int returns the value of an integer.
func (v Value) Int() int64 {
	v.must(KindInt)
	return int64(v.number)
}

// Float returns the value of a float.
func (v Value) Float() float64 {
	v.must(KindFloat)
	return math.Float64frombits(v.number)
}

// Number returns the value of an integer or float as a float, and false for other kinds. Integers beyond 2^53 are
// rounded.
func (v Value) Number() (float64, bool) {
	switch v.kind {
	case KindInt:
		return float64(int64(v.number)), true
	case KindFloat:
		return math.Float64frombits(v.number), true
	}
	return 0, false
}

// Str returns the text of a string.
func (v Value) Str() string {
	v.must(KindString)
	return unsafe.String((*byte)(v.pointer), int(v.number))
}

// Bytes returns the bytes of a byte string. They must not be changed.
func (v Value) Bytes() []byte {
	v.must(KindBytes)
	return unsafe.Slice((*byte)(v.pointer), int(v.number))
}

// List returns the items of a list. They must not be changed. A packed list is unpacked, which Len and Item avoid.
func (v Value) List() []Value {
	v.must(KindList)
	if v.number >= packedFlag {
		return (*floatList)(v.pointer).items()
	}
	return unsafe.Slice((*Value)(v.pointer), int(v.number))
}

// Map returns a map. Nil is the empty map, and its methods work.
func (v Value) Map() *Map {
	v.must(KindMap)
	return (*Map)(v.pointer)
}

// NodeID returns the id of a node.
func (v Value) NodeID() NodeID {
	v.must(KindNode)
	return NodeID(v.number)
}

// RelationshipID returns the id of a relationship.
func (v Value) RelationshipID() RelationshipID {
	v.must(KindRelationship)
	return RelationshipID(v.number)
}

// Path returns a path. It must not be changed.
func (v Value) Path() *Path {
	v.must(KindPath)
	return (*Path)(v.pointer)
}

func (v Value) must(k Kind) {
	if v.kind != k {
		panic("graph/value: a " + v.kind.String() + " was used as a " + k.String())
	}
}
