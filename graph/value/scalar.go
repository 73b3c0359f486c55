package value

import "unicode/utf8"

// EncodedScalar returns the length of the value that b begins with if that is one of the most common, a short string or a small
// natural number, in the form that Decode accepts. For anything else it returns 0.
func EncodedScalar(b []byte) int {
	if len(b) == 0 {
		return 0
	}
	switch code := b[0]; {
	case code < 0x80:
		return 1
	case code >= 0xa0 && code < 0xc0:
		if n := 1 + int(code&0x1f); n <= len(b) && utf8.Valid(b[1:n]) {
			return n
		}
	case code == 0xcc && len(b) >= 2 && b[1] >= 0x80:
		return 2
	case code == 0xcd && len(b) >= 3 && b[1] != 0:
		return 3
	case code == 0xce && len(b) >= 5 && b[1]|b[2] != 0:
		return 5
	}
	return 0
}

// EncodedList returns the length of the list that b begins with if Decode accepts it, and a property can hold each of its items.
// Otherwise it returns 0. It does not build the list.
func EncodedList(b []byte) int {
	n, items, ok := floatItems(b)
	if !ok || len(b)-len(items) != countSize(n) {
		return 0
	}
	for range n {
		if size := EncodedScalar(items); size > 0 {
			items = items[size:]
			continue
		}
		item, rest, err := DecodeAliasing(items)
		items = rest
		if err != nil || item.kind == KindVector || !scalar(item.kind) {
			return 0
		}
	}
	return len(b) - len(items)
}
