package value

import "slices"

// Equal is Cypher's = with its three truth values: null, or a value that contains null, can make the result Unknown.
// NaN equals nothing. Integers and floats are compared exactly. Values of different kinds are not equal.
func Equal(a, b Value) Ternary {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Unknown
	case a.isNumber() && b.isNumber():
		return TernaryOf(!a.isNaN() && !b.isNaN() && compareNumbers(a, b) == 0)
	case a.kind != b.kind:
		return False
	case a.kind == KindList:
		return equalLists(a, b)
	case a.kind == KindMap:
		return equalMaps(a.Map(), b.Map())
	}
	return TernaryOf(compareSameKind(a, b) == 0)
}

func equalLists(a, b Value) Ternary {
	if a.Len() != b.Len() {
		return False
	}
	all := True
	for i := range a.Len() {
		all = all.And(Equal(a.Item(i), b.Item(i)))
		if all == False {
			return False
		}
	}
	return all
}

func equalMaps(a, b *Map) Ternary {
	if a.Len() != b.Len() || a.Len() > 0 && !slices.Equal(a.keys, b.keys) {
		return False
	}
	all := True
	for i := range a.Len() {
		all = all.And(Equal(a.values[i], b.values[i]))
		if all == False {
			return False
		}
	}
	return all
}

// Equivalent is the equality of DISTINCT and of grouping: null equals null, NaN equals NaN, 1 equals 1.0.
func Equivalent(a, b Value) bool {
	if a == b {
		return true
	}
	if a.kind == KindString && b.kind == KindString {
		return a.Str() == b.Str()
	}
	return Compare(a, b) == 0
}
