package lint

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// maxMethods is how many methods a type may declare.
const maxMethods = 60

// largeTypes has the limits of the types that exceed maxMethods. Lower a limit when its type is divided; never raise one. Only the
// parser, planner and compiler, which have a method for each form of the language, may exceed 80.
var largeTypes = map[string]int{
	"api.Service":                70,
	"api/admission/meter.Meter":  70,
	"api/transfer/source.table":  75,
	"fsm.StateMachine":           80,
	"graph.Draft":                80,
	"graph.Graph":                75,
	"graph.mutation":             80,
	"graph/cypher/ast.printer":   75,
	"graph/cypher/exec.run":      80,
	"mcp/memory.view":            80,
	"graph/cypher/bind.binder":   80,
	"graph/cypher/exec.compiler": 160,
	"graph/cypher/parse.parser":  230,
	"graph/cypher/plan.ordering": 130,
	"graph/cypher/plan.planner":  125,
}

// receiverType matches the declaration of a method as gofmt writes it.
var receiverType = regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?(\w+)`)

func TestLaws_MethodsPerType(t *testing.T) {
	methods := map[string]int{}
	for _, p := range listPackages(t) {
		for _, file := range p.GoFiles {
			source, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			for _, match := range receiverType.FindAllSubmatch(source, -1) {
				methods[strings.TrimPrefix(p.ImportPath, module+"/")+"."+string(match[1])]++
			}
		}
	}
	if methods["api.Service"] == 0 {
		t.Fatal("found no method of api.Service: the limits were not checked")
	}
	for name, count := range methods {
		if limit := cmp.Or(largeTypes[name], maxMethods); count > limit {
			t.Errorf("%s has %d methods, want at most %d: give one of its subjects a type of its own", name, count, limit)
		}
	}
}
