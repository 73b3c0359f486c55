//go:build !race

package apoc

import (
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/scripts/test/size"
)

// stride returns how many functions share one that is tried.
func stride() int { return size.Long(16, 1) }

// Nothing here runs at once, and the race detector would take minutes; .ci/run has a step without it.
func TestFunctions_CheckTheirBudget(t *testing.T) {
	fntest.Budgets{Stride: stride(), OnePass: map[string]bool{
		"apoc.convert.toJson": true, "apoc.text.base64Encode": true, "apoc.text.base64UrlEncode": true, "apoc.text.urlencode": true, "apoc.text.urldecode": true,
		"apoc.text.format": true, "apoc.text.lpad": true, "apoc.text.rpad": true, "apoc.text.repeat": true, "apoc.text.replace": true,
		"apoc.text.regreplace": true, "apoc.text.slug": true, "apoc.text.jaroWinklerDistance": true,
		"apoc.convert.toBoolean": true, "apoc.convert.toInteger": true, "apoc.convert.toFloat": true,
	}}.Check(t, slices.DeleteFunc(Functions(), func(f *fn.Function) bool { return strings.HasPrefix(f.Description, "the same as `") }))
}
