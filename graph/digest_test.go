package graph

import (
	"encoding/hex"
	"math/big"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestDigest_Vector uses the vector in docs/specs/digest.md, which was also computed with another implementation.
func TestDigest_Vector(t *testing.T) {
	d := NewDraft(Empty(), VersionID{Sequence: 1}, DraftLimits{})
	properties := value.NewMap([]string{"pi", "name"}, []value.Value{value.Float(3.5), value.String("Ada")})
	if _, err := d.CreateNode([]string{"Person"}, properties); err != nil {
		t.Fatal(err)
	}
	if got := d.Graph().Meta().Digest.String(); got != "9a03a4ff09284da5cd48b07bb0922683" {
		t.Fatalf("digest %s, want 9a03a4ff09284da5cd48b07bb0922683", got)
	}
}

// TestDigest_SumsModulo compares sums and differences with math/big.
func TestDigest_SumsModulo(t *testing.T) {
	modulus := new(big.Int).Lsh(big.NewInt(1), 128)
	number := func(d Digest) *big.Int { return new(big.Int).SetBytes(d[:]) }
	seed.Check(t, func(rt *rapid.T) {
		var a, b Digest
		copy(a[:], rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(rt, "a"))
		copy(b[:], rapid.SliceOfN(rapid.Byte(), 16, 16).Draw(rt, "b"))
		sum := new(big.Int).Mod(new(big.Int).Add(number(a), number(b)), modulus)
		if number(a.add(b)).Cmp(sum) != 0 || a.add(b).subtract(b) != a {
			rt.Fatalf("%s + %s = %s, want %x", hex.EncodeToString(a[:]), hex.EncodeToString(b[:]), a.add(b), sum)
		}
	})
}
