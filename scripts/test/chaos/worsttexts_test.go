//go:build system

package chaos

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
)

// worstColumns are the values that the texts use, as large as a plan's memory allows.
const worstColumns = `WITH reduce(s = 'x', i IN range(1, %d) | s + s) AS text, range(1, %d) AS list, [x IN range(1, %[2]d / 8) | [x, 'é']] AS lists ` +
	`WITH *, {a: text, b: list, c: lists} AS map, text + 'y' AS other UNWIND range(1, 100000) AS n `

// arguments are the worst expressions for each type of parameter.
var arguments = []struct {
	of   fn.Types
	text []string
}{
	{fn.Text, []string{"text", "other", "'x'", "''", "'é'"}},
	{fn.List, []string{"list", "lists", "[text, other, 'x']"}},
	{fn.Map, []string{"map", "{x: 1, y: 2}", "{year: n, month: 1, day: 1}"}},
	{fn.Integer, []string{"n", "9223372036854775807", "1000000"}},
	{fn.Float, []string{"1.7e308"}},
	{fn.Date, []string{"date()"}},
	{fn.DateTime, []string{"datetime()"}},
	{fn.Duration, []string{"duration('P1D')"}},
	{fn.Point, []string{"point({x: 1, y: 2})"}},
}

// worstTexts returns queries that call every function and operator with the largest arguments, and clauses that produce
// or hold as much as they can. power and items set the size of strings and lists.
func worstTexts(power, items int) []string {
	columns := fmt.Sprintf(worstColumns, power, items)
	var texts []string
	for _, f := range library.Functions() {
		for _, call := range calls(f) {
			texts = append(texts, columns+"RETURN count("+call+") AS n")
		}
	}
	for _, operator := range []string{"+", "=", "<>", "<", ">=", "IN", "STARTS WITH", "ENDS WITH", "CONTAINS", "=~"} {
		for _, pair := range [][2]string{{"text", "other"}, {"list", "list + 1"}, {"lists", "lists + 1"}, {"map", "map"}, {"text", "list"}, {"list", "lists"}, {"text", "'(x|xx)*y'"}} {
			texts = append(texts, columns+"RETURN count("+pair[0]+" "+operator+" "+pair[1]+") AS n")
		}
	}
	for _, end := range []string{
		"RETURN text", "RETURN list, lists", "RETURN [x IN list | text]", "RETURN map, map AS again, [map, map] AS more",
		"RETURN collect(map) AS l", "RETURN collect(DISTINCT lists) AS l", "RETURN DISTINCT lists + n AS l", "RETURN lists + n AS l ORDER BY l",
		"RETURN count(list[n..]) AS l", "RETURN count(map {.*, n: n}) AS l", "RETURN lists + n AS l, count(*) AS c", "RETURN min(lists + n) AS l, max(text + n) AS t",
		"CREATE (:Worst {text: text, list: list})", "CREATE (w:Worst {n: n}) SET w.list = list RETURN w", "MERGE (w:Worst {text: other}) RETURN w.text",
		"CREATE (:Worst {n: n}) RETURN text", "FOREACH (x IN list | CREATE (:Worst {x: x}))", "CALL { WITH text UNWIND range(1, 100000) AS i RETURN text + i AS t } RETURN count(t) AS c",
	} {
		texts = append(texts, columns+end)
	}
	shared := strings.Repeat("[a, a, a, a], ", 7)
	return append(texts,
		`RETURN reduce(a = [1], i IN range(1, 900) | [a, a]) AS l`, `RETURN reduce(a = 'x', i IN range(1, 900) | a + a) AS l`,
		`RETURN reduce(a = [1], i IN range(1, 13) | [`+shared+`a]) AS l`, `RETURN reduce(a = {}, i IN range(1, 24) | {a: a, b: a}) AS m`,
		`WITH 1 AS a`+numbered(100, `, range(1, 2000000) AS a#`)+` RETURN a`,
		`MATCH (a), (b), (c), (d), (e) RETURN a, b, c, d, e`, `MATCH p = (:P)-[*1..30]-() RETURN p`, `MATCH (a), (b) MERGE (a)-[:R2]->(b)`,
		`UNWIND range(1, 50000000) AS i RETURN i, toString(i) AS s ORDER BY s`, `UNWIND range(1, 50000000) AS i RETURN collect(i) AS l`,
	)
}

// numbered repeats a text with consecutive numbers in the place of #.
func numbered(count int, part string) string {
	var b strings.Builder
	for i := range count {
		b.WriteString(strings.ReplaceAll(part, "#", strconv.Itoa(i)))
	}
	return b.String()
}

// calls returns calls of a function with every accepted argument in each place, and the first one in the others.
func calls(f *fn.Function) []string {
	count := f.MaxArgs
	if count == fn.Variadic {
		count = 3
	}
	if count == 0 {
		return []string{f.Name + "()"}
	}
	choices := make([][]string, count)
	for i := range choices {
		choices[i] = []string{"null"}
		for _, a := range arguments {
			if f.Param(i).Types&a.of != 0 {
				choices[i] = append(choices[i], a.text...)
			}
		}
		if len(choices[i]) > 1 {
			choices[i] = choices[i][1:]
		}
	}
	var all []string
	for i := range choices {
		for at, one := range choices[i] {
			if i > 0 && at == 0 {
				continue // already in the list
			}
			args := make([]string, count)
			for j := range args {
				args[j] = choices[j][0]
			}
			args[i] = one
			all = append(all, f.Name+"("+strings.Join(args, ", ")+")")
		}
	}
	return all
}
