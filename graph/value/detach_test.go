package value

import (
	"bytes"
	"slices"
	"testing"
	"unsafe"
)

func TestDetach_SharesNoMemory(t *testing.T) {
	raw, nodes := []byte("Asia/Tokyo"), []NodeID{7}
	text := unsafe.String(&raw[0], len(raw))
	items := []Value{String(text), Bytes(raw), VectorOf(&Vector{raw, Integer8}), DateTimeOf(DateTime{Zone: text}), MapOf(nil), Int(1)}
	v := MapOf(SortedMap([]string{text}, []Value{List(items)}))
	want, detached, path := AppendEncoded(nil, v), v.Detach(), PathOf(&Path{Nodes: nodes}).Detach()
	clear(raw)
	clear(items)
	clear(nodes)
	if got := AppendEncoded(nil, detached); !bytes.Equal(got, want) || !slices.Equal(path.Path().Nodes, []NodeID{7}) {
		t.Errorf("after their source was overwritten: got %q and %v, want %q and [7]", got, path.Path().Nodes, want)
	}
}
