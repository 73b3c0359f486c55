package apoc

import (
	"flag"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
)

var rewrite = flag.Bool("rewrite", false, "write the functions' results to testdata")

func find(name string) (*fn.Function, bool) {
	if f, ok := Lookup(name); ok {
		return f, true
	}
	return fn.Lookup(name)
}

func TestFunctions_Goldens(t *testing.T) {
	fntest.Lookup(find).Goldens(t, "testdata/*.txt", *rewrite)
}

func TestFunctions_SurviveAnyArguments(t *testing.T) {
	fntest.SurviveAnyArguments(t, Functions())
}
