//go:build linux && !race

package cypher_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/size"
)

// stride returns how many functions, algorithms or forms of a search share one that is tried.
func stride() int { return size.Long(16, 1) }

// callable is a query that calls one function, procedure or operator with the parameters $p0, $p1 and so on.
type callable struct {
	name, text string
	params     []fn.Types
}

func placeholders(from, to int) string {
	var names []string
	for i := from; i < to; i++ {
		names = append(names, fmt.Sprint("$p", i))
	}
	return strings.Join(names, ", ")
}

func typesOf(params []fn.Param) (all []fn.Types) {
	for _, p := range params {
		all = append(all, p.Types)
	}
	return all
}

func aggregating(name, distinct string, params []fn.Param) callable {
	arguments := strings.TrimSuffix("x, "+placeholders(1, len(params)), ", ")
	return callable{name, fmt.Sprintf("UNWIND $p0 AS x RETURN %s(%s%s)", name, distinct, arguments), append([]fn.Types{fn.List}, typesOf(params[1:])...)}
}

// callables returns everything in the tables of functions and procedures, so that what is added there is tested here.
func callables() (all []callable) {
	for _, f := range library.Functions() {
		if strings.HasPrefix(f.Description, "aggregates:") {
			all = append(all, aggregating(f.Name, "", f.Params))
			continue
		}
		most := f.MaxArgs
		if most == fn.Variadic {
			most = len(f.Params) + 1
		}
		for _, n := range slices.Compact([]int{f.MinArgs, most}) {
			c := callable{name: f.Name, text: fmt.Sprintf("RETURN %s(%s)", f.Name, placeholders(0, n))}
			for i := range n {
				c.params = append(c.params, f.Param(i).Types)
			}
			all = append(all, c)
		}
	}
	for _, a := range library.Aggregates() {
		all = append(all, aggregating(a.Name, "", a.Params), aggregating(a.Name, "DISTINCT ", a.Params))
	}
	for _, name := range slices.Sorted(maps.Keys(cypher.Builtins)) {
		p := cypher.Builtins[name]
		if name == "apoc.util.sleep" { // it allocates nothing, and would sleep for the largest integer
			continue
		}
		if isAlgorithm(name) { // see TestAmplifyingAlgorithms_AreCharged
			continue
		}
		if n := len(p.Params) - 2; strings.HasPrefix(name, "apoc.export.") { // they refuse a file, and need stream
			arguments := strings.TrimPrefix(placeholders(0, n)+", null, {stream: true}", ", ")
			all = append(all, callable{name, fmt.Sprintf("CALL %s(%s)", name, arguments), typesOf(p.Params[:n])})
			continue
		}
		for _, n := range slices.Compact([]int{len(p.Params) - p.Optional, len(p.Params)}) {
			all = append(all, callable{name, fmt.Sprintf("CALL %s(%s)", name, placeholders(0, n)), typesOf(p.Params[:n])})
		}
	}
	all = append(all, callable{"gds.graph.project", "UNWIND range(1, 100000) AS i RETURN gds.graph.project('b', i, i + 1, " +
		"{sourceNodeLabels: $p0, targetNodeProperties: {a: $p1}, relationshipType: $p2, relationshipProperties: $p3})", []fn.Types{fn.Any, fn.Any, fn.Text, fn.Map}})
	for _, operator := range []string{"+", "||", "=", "<", "IN", "=~", "CONTAINS", "STARTS WITH"} {
		all = append(all, callable{operator, "RETURN $p0 " + operator + " $p1", []fn.Types{fn.Text | fn.List | fn.Map, fn.Text | fn.List | fn.Map}})
	}
	return append(all,
		callable{"SET +=", "WITH $p0 AS e SET e += $p1", []fn.Types{fn.Entity, fn.Map | fn.Entity}},
		callable{"SET =", "WITH $p0 AS e SET e = $p1", []fn.Types{fn.Entity, fn.Map | fn.Entity}},
		callable{"CREATE", "CREATE (:$($p0) $p1)", []fn.Types{fn.Text | fn.List, fn.Map}},
	)
}

// amplifier calls a callable with combinations of arguments.
type amplifier struct {
	*testing.T
	graph *graph.Graph
	query *cypher.Query
}

// call reports whether the callable took the arguments: it succeeded, or was ended by a limit.
func (a *amplifier) call(args []argument) bool {
	if a.Failed() { // one fault is enough, and each takes time
		return true
	}
	keys, values, names := make([]string, len(args)), make([]value.Value, len(args)), make([]string, len(args))
	for i, arg := range args {
		keys[i], values[i], names[i] = fmt.Sprint("p", i), arg.value, arg.name
	}
	fault, err := overrun(a.graph, a.query, value.MapOf(value.NewMap(keys, values)).Map())
	if fault != "" {
		a.Errorf("%s with (%s) %s", a.query.Text(), strings.Join(names, "; "), fault)
	}
	return err == nil || errors.As(err, new(*cypher.LimitError)) || errors.As(err, new(*graph.LimitError))
}

// accepted looks for arguments that the callable takes, so that a check of one does not hide the work on the others.
func (a *amplifier) accepted(choices [][]argument) (args []argument, found bool) {
	const tries = 600
	args = make([]argument, len(choices))
	random := rand.New(rand.NewPCG(1, 1))
	for try := range tries {
		for i, c := range choices {
			args[i] = c[random.IntN(min(len(c), 1+try/2))]
		}
		if a.call(args) {
			return args, true
		}
	}
	for i, c := range choices {
		args[i] = c[0]
	}
	return args, false
}

// pairs varies each argument, and each pair of arguments, from accepted ones. Of the pairs of two parameters it tries at
// most limit.
func (a *amplifier) pairs(base []argument, choices [][]argument, limit int) {
	random := rand.New(rand.NewPCG(1, 2))
	taken := make([][]argument, len(base))
	for i := range base {
		args := slices.Clone(base)
		for _, args[i] = range choices[i] {
			if a.call(args) {
				taken[i] = append(taken[i], args[i])
			}
		}
	}
	for i := range base {
		for j := range i {
			args, all := slices.Clone(base), random.Perm(len(taken[i])*len(taken[j]))
			for _, n := range all[:min(len(all), limit)] {
				args[i], args[j] = taken[i][n%len(taken[i])], taken[j][n/len(taken[i])]
				a.call(args)
			}
		}
	}
}

func ofTypes(all []argument, types fn.Types) []argument {
	return slices.DeleteFunc(slices.Clone(all), func(a argument) bool { return !types.Has(a.value.Kind()) })
}

// Every function, procedure and operator gets arguments whose product is large. It must not take more memory than it is
// charged, nor run long without a checkpoint. NEXUS_FULL=1 tries all pairs of arguments instead of a sample.
func TestAmplifyingArguments_AreCharged(t *testing.T) {
	g := amplifyingGraph(t)
	heavy, plain := amplifyingArguments(t, g)
	project(t, g, "CALL gds.graph.project('a', {a: {properties: {a: 'vector'}}}, {a: {properties: {a: {defaultValue: 1}}}})")
	limit := size.Long(3, 40)
	if os.Getenv("NEXUS_FULL") != "" {
		limit = len(heavy) * len(heavy)
	}
	ran, refusing := 0, []string(nil)
	for sample := range slices.Chunk(callables(), stride()) {
		c := sample[0]
		t.Run(c.name, func(t *testing.T) {
			ran++
			q, err := cypher.Prepare(c.text)
			if err != nil { // its arguments are syntax, such as the type in vector()
				refusing = append(refusing, c.name)
				return
			}
			var choices, all [][]argument
			for _, types := range c.params {
				choices, all = append(choices, ofTypes(heavy, types)), append(all, ofTypes(slices.Concat(heavy, plain), types))
			}
			a := &amplifier{T: t, graph: g, query: q}
			base, found := a.accepted(all)
			if !found {
				refusing = append(refusing, c.name)
			}
			if !size.IsLong() {
				a.lighten(base, c.params, plain)
			}
			a.pairs(base, choices, limit)
		})
	}
	t.Logf("%d of %d calls refuse all arguments: %s", len(refusing), ran, strings.Join(refusing, " "))
	if len(refusing) > 10+ran/10 {
		t.Errorf("%d of %d calls refuse all arguments, so that their work is not measured", len(refusing), ran)
	}
}

// Every form of the full-text syntax is searched with a long body, and many times over, under every analyser.
func TestAmplifyingSearches_AreCharged(t *testing.T) {
	g := amplifyingGraph(t)
	q := mustPrepare(t, "CALL db.index.fulltext.queryNodes('words', $q, {analyzer: $analyzer})")
	forms := []string{
		"_", "_~", "_~1", "_*", "*_", "_?_", `"_"`, `"_"~1000000`, "/_/", "/.(_){1000}/", "/(_|.?){1000}/", "[_ TO _]", "{* TO _}",
		"(_)^2", "_:_", "text:_", "+_ -_", "_ AND NOT _", "*:_",
	}
	search := func(name, text, analyzer string) {
		if fault, _ := overrun(g, q, named(map[string]value.Value{"q": value.String(text), "analyzer": value.String(analyzer)})); fault != "" {
			t.Errorf("%s under %s %s", name, analyzer, fault)
		}
	}
	for sample := range slices.Chunk(forms, stride()) {
		form := sample[0]
		for _, unit := range []string{"a", "a ", "é", "*a", "(", "+ ", "漢"} {
			for _, size := range []int{1, 240, 3000, 15_000, 1 << 20} {
				one := strings.ReplaceAll(form, "_", strings.Repeat(unit, max(1, size/len(unit))))
				for _, times := range slices.Compact([]int{1, max(1, min(10, 1<<20/len(one))), max(1, min(2000, 1<<20/len(one)))}) {
					search(fmt.Sprintf("%d × %s with %d bytes of %q", times, form, size, unit), strings.Repeat(one+" ", times), fulltext.DefaultAnalyzer)
				}
			}
		}
	}
	for _, a := range fulltext.Analyzers() {
		for _, unit := range []string{"a", "é ", "漢"} {
			for _, size := range []int{15_000, 1 << 20} {
				search(fmt.Sprintf("%d bytes of %q", size, unit), strings.Repeat(unit, size/len(unit)), a.Name)
			}
		}
	}
}

// These need three particular arguments at once, which a sample of pairs may lack.
func TestAmplifyingQueries_EndAtTheMemoryLimit(t *testing.T) {
	for _, text := range []string{
		"RETURN apoc.text.replace(apoc.text.repeat('a', 100000), '.+', apoc.text.repeat('$0', 100000))",
		"RETURN apoc.text.regexGroups(apoc.text.repeat('a', 100000), '(?=(?:(a)|b)*)')",
		"RETURN " + strings.Repeat("'a' =~ '(?:"+strings.Repeat("a", 200)+"){1000}' OR ", 500) + "true",
	} {
		fault, err := overrun(graph.Empty(), mustPrepare(t, text), nil)
		if limit := (*cypher.LimitError)(nil); fault != "" || !errors.As(err, &limit) {
			t.Errorf("%.100s %s, and ends with %v", text, fault, err)
		}
	}
}

// lighten replaces each argument by a plain one that is accepted in its place, so that only the varied ones are heavy.
func (a *amplifier) lighten(args []argument, params []fn.Types, plain []argument) {
	for i, types := range params {
		tried := slices.Clone(args)
		for _, tried[i] = range ofTypes(plain, types) {
			if a.call(tried) {
				args[i] = tried[i]
				break
			}
		}
	}
}
