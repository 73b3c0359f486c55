package exec_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// A template is a query in which «n» stands for its variable number n, so that it can be written with any names.
var placeholder = regexp.MustCompile(`«\d+»`)

// templates draws queries. It notes which variables must not share a name; all others may shadow each other.
type templates struct {
	t         *rapid.T
	variables int
	apart     map[[2]string]bool
	inPattern map[string]bool
	// item and column are an item of WITH and its name, and sortKeys the keys of the ORDER BY that may follow.
	item, column string
	sortKeys     []string
}

// visible are the variables that an expression may use.
type visible struct{ nodes, numbers []string }

func (v visible) withNode(name string) visible {
	return visible{append(slices.Clip(v.nodes), name), v.numbers}
}

func (v visible) withNumber(name string) visible {
	return visible{v.nodes, append(slices.Clip(v.numbers), name)}
}

func (g *templates) variable() string {
	g.variables++
	return fmt.Sprintf("«%d»", g.variables-1)
}

// distinguish notes that a variable needs another name than those in some texts.
func (g *templates) distinguish(variable string, texts ...string) {
	for _, other := range placeholder.FindAllString(strings.Join(texts, " "), -1) {
		g.apart[[2]string{variable, other}], g.apart[[2]string{other, variable}] = true, true
	}
}

// number draws an expression for an integer.
func (g *templates) number(v visible, depth int) string {
	node := oneOf(g.t, v.nodes...)
	if depth == 0 {
		return oneOf(g.t, append([]string{"id(" + node + ")", "coalesce(" + node + ".n, 7)"}, v.numbers...)...)
	}
	x := g.variable()
	switch rapid.IntRange(0, 9).Draw(g.t, "kind") {
	case 0:
		return "(" + g.number(v, depth-1) + " + " + g.number(v, depth-1) + ")"
	case 1:
		return "CASE WHEN (" + node + ")-[:R]->() THEN 1 ELSE " + g.number(v, depth-1) + " END"
	case 2:
		return "COUNT { (" + node + ")--() }"
	case 3:
		body := g.number(v.withNumber(x), depth-1)
		g.distinguish(x, body)
		return fmt.Sprintf("[%s IN [%s] | %s][0]", x, g.number(v, depth-1), body)
	case 4:
		body := g.number(v.withNode(x), depth-1)
		g.distinguish(x, body)
		return fmt.Sprintf("[%s IN [%s] | %s][0]", x, node, body)
	case 5:
		return g.sum(v, "[1, "+g.number(v, depth-1)+"]", depth)
	}
	// A variable of a pattern cannot shadow: it would be the outer one.
	g.inPattern[x] = true
	body := g.number(v.withNode(x), depth-1)
	return fmt.Sprintf(oneOf(g.t,
		"size([(%[1]s)--(%[2]s) WHERE %[3]s %% 2 = 0 | 1])",
		"COUNT { MATCH (%[1]s)--(%[2]s) WHERE %[3]s %% 2 = 0 }",
		"COUNT { MATCH (%[2]s) WITH * WHERE (%[1]s)--(%[2]s) AND %[3]s %% 2 = 0 }",
		"COUNT { MATCH (%[2]s)--() WITH DISTINCT %[2]s WHERE NOT EXISTS { (%[1]s)-->(%[2]s) } AND %[3]s %% 2 = 0 }",
		"COLLECT { MATCH (%[2]s) RETURN sum(%[3]s) + COUNT { (%[1]s)-->() } }[0]",
	), node, x, body)
}

// sum draws a reduce over a list of integers.
func (g *templates) sum(v visible, list string, depth int) string {
	total, x := g.variable(), g.variable()
	body := total + " + " + x + " * " + g.number(v.withNumber(x), max(depth-1, 0))
	g.distinguish(x, body)
	g.distinguish(total, body)
	return fmt.Sprintf("reduce(%s = 0, %s IN %s | %s)", total, x, list, body)
}

// pair draws two queries that must have the same rows: one computes an expression in a projection that groups, the other in a
// clause after it.
func (g *templates) pair() (inside, after string) {
	a, b, key, column, list, result := g.variable(), g.variable(), g.variable(), g.variable(), g.variable(), g.variable()
	g.distinguish(a, b)
	g.distinguish(key, column, list, result)
	g.distinguish(column, list, result)
	match, row := fmt.Sprintf("MATCH (%s)--(%s) ", a, b), g.number(visible{nodes: []string{a, b}}, 1)
	grouped := visible{nodes: []string{key}}
	switch rapid.IntRange(0, 3).Draw(g.t, "form") {
	case 0: // beside an aggregate
		e := g.sum(grouped, list, 2) + " + " + g.number(grouped, 2)
		beside := strings.NewReplacer(key, a, list, "collect("+row+")").Replace(e)
		g.inherit(a, key)
		return fmt.Sprintf("%sRETURN %s AS %s, %s AS %s", match, a, key, beside, result),
			fmt.Sprintf("%sWITH %s AS %s, collect(%s) AS %s RETURN %s, %s AS %s", match, a, key, row, list, key, e, result)
	case 1: // in an imported subquery
		e := g.number(visible{[]string{a, key}, []string{column}}, 2)
		g.distinguish(a, key, column)
		with := fmt.Sprintf("MATCH (%[1]s) CALL (%[1]s) { MATCH (%[2]s)--() WITH %[2]s AS %[3]s, count(*) AS %[4]s ", a, b, key, column)
		end := fmt.Sprintf("WHERE %s %% 2 = 0 RETURN %s, %s } RETURN %s, %[2]s, %[3]s", e, key, column, a)
		return with + end, with + "WITH * " + end
	}
	distinct := oneOf(g.t, "DISTINCT ", "")
	if g.item, g.column = row, column; distinct == "" {
		g.item = "sum(" + row + ")"
	}
	with := fmt.Sprintf("%sWITH %s%s AS %s, %s AS %s ", match, distinct, b, key, g.item, column)
	e := g.number(grouped.withNumber(column), 2)
	g.sortKeys = []string{e, "id(" + key + ")", column}
	end := oneOf(g.t, "WHERE "+e+" % 2 = 0", orderBy(g.sortKeys)) + " RETURN " + key + ", " + column
	return with + end, with + "WITH * " + end
}

func orderBy(keys []string) string { return "ORDER BY " + strings.Join(keys, ", ") + " LIMIT 3" }

// meant returns the template that a query means under some names: a sort key that reads like an item stands for its column.
func (g *templates) meant(template string, name func(variable int) string) string {
	keys := slices.Clone(g.sortKeys)
	for i, key := range keys {
		if written(key, name) == written(g.item, name) {
			keys[i] = g.column
		}
	}
	return strings.Replace(template, orderBy(g.sortKeys), orderBy(keys), 1)
}

// inherit keeps a variable apart from all that another one is apart from.
func (g *templates) inherit(heir, from string) {
	for i := range g.variables {
		if other := fmt.Sprintf("«%d»", i); g.apart[[2]string{from, other}] && other != heir {
			g.distinguish(heir, other)
		}
	}
}

// fewNames returns names that are equal wherever they may be. Variables of patterns get names of their own.
func (g *templates) fewNames() []string {
	names := make([]string, g.variables)
	for _, i := range rapid.Permutation(rangeOf(g.variables)).Draw(g.t, "order") {
		own := fmt.Sprintf("«%d»", i)
		if g.inPattern[own] {
			names[i] = "p" + strconv.Itoa(i)
			continue
		}
		for n := 0; names[i] == ""; n++ {
			name, taken := string(rune('z'-n%26))+strings.Repeat("_", n/26), false
			for j, other := range names {
				taken = taken || other == name && g.apart[[2]string{own, fmt.Sprintf("«%d»", j)}]
			}
			if !taken {
				names[i] = name
			}
		}
	}
	return names
}

func rangeOf(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

func written(template string, name func(variable int) string) string {
	return placeholder.ReplaceAllStringFunc(template, func(found string) string {
		i, _ := strconv.Atoi(strings.Trim(found, "«»"))
		return name(i)
	})
}

// checkNames draws a graph and a pair of templates, from which queries makes two queries that must have the same rows.
func checkNames(t *testing.T, queries func(g *templates, inside, after string) (first, second string)) {
	seed.Check(t, func(t *rapid.T) {
		data := write(t, randomGraph(t), "MATCH (n) WHERE id(n) % 3 > 0 SET n.n = id(n) % 4")
		for range 2 {
			g := &templates{t: t, apart: map[[2]string]bool{}, inPattern: map[string]bool{}}
			inside, after := g.pair()
			first, second := queries(g, inside, after)
			if got, want := rowsOf(t, data, first), rowsOf(t, data, second); !slices.Equal(got, want) {
				t.Fatalf("%s\n%v\n%s\n%v", first, got, second, want)
			}
		}
	})
}

func rowsOf(t require, g *graph.Graph, query string) []string {
	list, ok := readWithin(t, time.Minute, g, query, plan.AllRules)
	if !ok {
		t.Fatalf("%s reached a limit", query)
	}
	return sortedRows(list)
}

func ownName(variable int) string { return "v" + strconv.Itoa(variable) }

func TestNames_AnExpressionIsTheSameInAGroupingAsAfterIt(t *testing.T) {
	checkNames(t, func(_ *templates, inside, after string) (string, string) {
		return written(inside, ownName), written(after, ownName)
	})
}

func TestNames_RenamingChangesNoAnswer(t *testing.T) {
	checkNames(t, func(g *templates, inside, _ string) (string, string) {
		order := rapid.Permutation(rangeOf(g.variables)).Draw(g.t, "names")
		return written(inside, func(i int) string { return ownName(order[i]) }), written(inside, ownName)
	})
}

func TestNames_ShadowingChangesNoAnswer(t *testing.T) {
	checkNames(t, func(g *templates, inside, _ string) (string, string) {
		names := g.fewNames()
		shadowing := func(i int) string { return names[i] }
		return written(inside, shadowing), written(g.meant(inside, shadowing), ownName)
	})
}
