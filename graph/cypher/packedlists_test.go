package cypher_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/library"
	"github.com/hivellm/nexus/graph/value"
)

func TestPackedLists_GiveTheSameResultsInEveryFunction(t *testing.T) {
	expressions := []string{"$a[3]", "$a[-1]", "$a[999]", "$a[2..]", "$a[..5]", "$a + $b", "$a = $b", "$a < $b", "$a[7] IN $a", "$a IS :: LIST<FLOAT>", "[x IN $a | -x]"}
	for _, f := range library.Functions() {
		if len(f.Params) == 0 || !f.Params[0].Types.Has(value.KindList) || strings.HasSuffix(f.Name, "combinations") {
			continue
		}
		for _, arguments := range []string{"($a)", "($a, $b)", "($a, 2)", "($a, 2, $b)"} {
			if _, err := cypher.Prepare("RETURN " + f.Name + arguments); err == nil {
				expressions = append(expressions, f.Name+arguments)
			}
		}
	}
	if len(expressions) < 100 {
		t.Fatalf("only %d expressions", len(expressions))
	}
	for _, last := range []float64{0.5, 1e200, math.Inf(1), math.NaN()} {
		var plain, packed []value.Value
		for k := range 2 {
			var items []value.Value
			for i := range 70 {
				items = append(items, value.Float(math.Sin(float64(i*i+k))))
			}
			plain = append(plain, value.List(append(items, value.Float(last))))
			packed = append(packed, value.DecodeTrustedFloats(value.AppendEncoded(nil, plain[k])))
		}
		for _, e := range expressions {
			with := func(a, b value.Value) string {
				options := cypher.Options{Parameters: value.NewMap([]string{"a", "b"}, []value.Value{a, b}), Seed: 1}
				return fmt.Sprint(readWith(t.Context(), t, graph.Empty(), "RETURN "+e, options))
			}
			if want := with(plain[0], plain[1]); with(packed[0], packed[1]) != want || with(packed[0], plain[1]) != want {
				t.Errorf("with %v, %.200s\nbut packed, %.200s", last, want, with(packed[0], packed[1]))
			}
		}
	}
}
