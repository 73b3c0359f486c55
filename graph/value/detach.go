package value

import "strings"

// Detach returns an equal value that shares no strings, lists or maps with v, and so keeps no more memory than its Spread. A value
// may be a part of a larger one, or of a graph's record: whatever keeps it beyond its request must detach it.
func (v Value) Detach() Value {
	switch v.kind {
	case KindString:
		return String(JoinText([]string{v.Str()}))
	case KindBytes:
		return Bytes(clone(v.Bytes()))
	case KindList:
		if p := v.Packed(); p != nil {
			return PackedFloats(clone(p)).list()
		}
		return List(detachAll(v.List()))
	case KindMap:
		return MapOf(v.Map().detach())
	case KindPath:
		return PathOf(&Path{clone(v.Path().Nodes), clone(v.Path().Relationships)})
	case KindVector:
		return VectorOf(&Vector{clone(v.Vector().coordinates), v.Vector().typ})
	case KindDateTime:
		t := v.DateTime()
		t.Zone = strings.Clone(t.Zone)
		return DateTimeOf(t)
	}
	return v
}

func (m *Map) detach() *Map {
	if m == nil {
		return nil
	}
	keys := make([]string, len(m.keys))
	for i, key := range m.keys {
		keys[i] = strings.Clone(key)
	}
	return SortedMap(keys, detachAll(m.values))
}

func detachAll(values []Value) []Value {
	detached := make([]Value, len(values))
	for i, v := range values {
		detached[i] = v.Detach()
	}
	return detached
}
