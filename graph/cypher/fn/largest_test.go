//go:build !race

package fn_test

import (
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/size"
)

// Nothing here runs at once, and the race detector would take long; .ci/run has a step without it.
func TestFunctions_CheckTheirBudget(t *testing.T) {
	fntest.Budgets{
		Stride: size.Long(8, 1),
		OnePass: map[string]bool{
			"replace": true, "toBoolean": true, "toInteger": true, "toFloat": true, "toBooleanOrNull": true, "toIntegerOrNull": true, "toFloatOrNull": true,
		},
		Walks: map[string]value.Kind{
			"trim": value.KindString, "btrim": value.KindString, "ltrim": value.KindString, "rtrim": value.KindString, "valueType": value.KindList,
		},
	}.Check(t, fn.Functions())
}
