package graph

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/crypto/blake2b"

	"github.com/hivellm/nexus/graph/value"
)

func TestDigester_HashesAsKeyedBlake2bDoes(t *testing.T) {
	g, d := Empty(), newDigester()
	a, b := g.names[keyNames].add("a", g.token), g.names[keyNames].add("b", g.token)
	for length := range 3 * blake2b.BlockSize {
		text := value.AppendEncodedString(nil, strings.Repeat("x", length))
		keyed, err := blake2b.New(len(Digest{}), []byte(digestKey))
		if err != nil {
			t.Fatal(err)
		}
		keyed.Write(slices.Concat([]byte{'n', 8: 7, recordFormat, 0x92, 0x90, 0x82, 0xa1, 'a'}, text, []byte{0xa1, 'b', 1}))
		record := appendNodeRecord(nil, nil, []property{{PropertyKey(a), text}, {PropertyKey(b), []byte{1}}})
		if got, want := d.node(g, 7, record, nil), Digest(keyed.Sum(nil)); got != want {
			t.Fatalf("a text of %d bytes: got %x, want %x", length, got, want)
		}
	}
}
