package fn_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/value"
)

var rewrite = flag.Bool("rewrite", false, "write the functions' results to testdata")

func TestFunctions_Goldens(t *testing.T) {
	fntest.Lookup(fn.Lookup).Goldens(t, "testdata/*.txt", *rewrite)
}

func TestFunctions_SurviveAnyArguments(t *testing.T) {
	fntest.SurviveAnyArguments(t, fn.Functions())
}

func TestLookup_FindsEveryFunctionInAnyCase(t *testing.T) {
	for _, f := range fn.Functions() {
		for _, name := range []string{f.Name, strings.ToUpper(f.Name), strings.ToLower(f.Name)} {
			if found, ok := fn.Lookup(name); !ok || found != f {
				t.Errorf("%s is not found", name)
			}
		}
		if f.MinArgs < 0 || f.MaxArgs != fn.Variadic && f.MaxArgs < f.MinArgs || len(f.Params) < f.MinArgs {
			t.Errorf("%s takes %d to %d arguments but has %d parameters", f.Name, f.MinArgs, f.MaxArgs, len(f.Params))
		}
	}
	if _, ok := fn.Lookup("nothing.of.the.kind"); ok {
		t.Error("a function that does not exist was found")
	}
	if _, ok := fn.LookupAggregate("COUNT"); !ok {
		t.Error("COUNT is not found")
	}
}

// TestFunctions_Signatures guards the list of functions: removing or narrowing one would break queries.
func TestFunctions_Signatures(t *testing.T) {
	var b strings.Builder
	for _, f := range fn.Functions() {
		b.WriteString(f.Signature() + "\n")
	}
	if *rewrite {
		if err := os.WriteFile("testdata/signatures.golden", []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile("testdata/signatures.golden")
	if err != nil {
		t.Fatal(err)
	}
	if b.String() != string(text) {
		t.Errorf("the signatures are\n%s\nwant those of testdata/signatures.golden\n%s", b.String(), text)
	}
}

type tightBudget struct{ left int64 }

func (b *tightBudget) Charge(bytes int64) error {
	if b.left -= bytes; b.left < 0 {
		return fmt.Errorf("the budget is exhausted")
	}
	return nil
}

func TestFunctions_ChargeForTheirResult(t *testing.T) {
	for _, call := range []string{
		`range(1, 1000000)`, `split("a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q", ",")`,
		`replace("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa", "a", "bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb")`,
		`toUpper("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")`,
		`reverse("` + strings.Repeat("a", 101) + `")`, `toIntegerList([1,2,3,4,5,6,7,8,9])`,
	} {
		name, rest, _ := strings.Cut(call, "(")
		list, err := value.FromJSON([]byte("[" + strings.TrimSuffix(rest, ")") + "]"))
		if err != nil {
			t.Fatal(err)
		}
		f, _ := fn.Lookup(name)
		c := fntest.NewContext()
		c.Budget = &tightBudget{left: 100}
		if _, err := f.Eval(c, list.List()); err == nil {
			t.Errorf("%s does not charge its result to the budget", call)
		}
	}
}
