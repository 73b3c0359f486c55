package differential

import (
	"slices"
	"strings"
)

// next draws a query for the last graph.
func (g *generator) next() query {
	if g.oneIn(6) {
		return g.nextWith(g.page)
	}
	return g.nextWith(g.body)
}

// nextWith draws a query whose clauses before RETURN come from a function.
func (g *generator) nextWith(body func() string) query {
	g.query, g.scope, g.names, g.risky, g.ordinary = query{}, nil, 0, g.oneIn(3), g.oneIn(2)
	text := body() + " " + g.returns()
	for _, mark := range correctionMark.FindAllStringSubmatch(text, -1) {
		g.corrections = append(g.corrections, mark[1])
	}
	g.written, g.plain, g.total = spelling(text, "$1"), spelling(text, "$2"), spelling(text, "$3")
	return g.query
}

// body draws all clauses before RETURN.
func (g *generator) body() (text string) {
	if g.oneIn(8) { // what counts, columns and the order of indexes can answer
		if g.oneIn(3) {
			text = "MATCH ()" + g.arrow(g.declare(relationship)+g.of(":R", ":R", "")) + "()"
		} else {
			text = "MATCH (" + g.declare(node) + g.of(":A)", ":A)", ":B)", ")")
		}
		return text + g.of("", g.where(), " WITH *"+g.where())
	}
	if g.oneIn(4) {
		return g.tree()
	}
	if g.unusual(3) {
		text = g.unwind() + " "
	}
	text += g.match() + g.clauses([...]int{0, 0, 1, 1, 1, 2, 2, 4}[g.IntN(8)])
	if g.oneIn(6) {
		if text += " " + g.write(); g.oneIn(3) {
			text += " " + g.with() + g.clauses(g.IntN(2))
		}
	}
	return text
}

// tree draws a pattern hop by hop, and groups by a part of it, so that the rest can be counted.
func (g *generator) tree() string {
	g.ordinary = true
	start := g.declare(node)
	text := strings.Replace(g.step(), "("+start+")", "("+start+g.of(":A)", ")"), 1)
	if g.large() {
		text = "MATCH (" + start + ":A) WHERE " + g.selective(start) + " " + text
	}
	for range [...]int{0, 1, 1, 1, 2}[g.IntN(5)] {
		text += g.of(" ", " WITH * ", " WITH * ") + g.step()
	}
	key := g.of(start, start, g.pick(node))
	g.scope = []variable{{key, node}}
	if g.oneIn(3) {
		text += " WITH DISTINCT " + key
	} else {
		text += " WITH " + key + ", count(*) AS " + g.declare(integer)
	}
	if g.oneIn(6) {
		text += " " + g.write()
	}
	return text
}

// clauses draws some clauses that only read.
func (g *generator) clauses(n int) (text string) {
	for range n {
		switch which := g.IntN(16); {
		case which < 5:
			text += " " + g.match()
		case which < 8:
			text += " " + g.with() + " " + g.match()
		case which < 11:
			text += " " + g.with()
		case which < 13:
			text += " OPTIONAL " + g.match()
		case which < 14:
			text += " " + g.unwind()
		case g.risky && g.oneIn(3):
			text += g.fill(" " + failing("CALL apoc.util.validate("+holds+", 'Forbidden', [])", "FILTER NOT "+holds))
		case g.depth < maxDepth:
			text += " " + g.call()
		}
	}
	return text
}

func (g *generator) unwind() string {
	switch {
	case g.pick(nodes)+g.pick(path) != "":
		return g.fill("UNWIND @n AS ", "UNWIND nodes(@p) AS ") + g.declare(node)
	case g.oneIn(3):
		return g.fill("UNWIND [{k: 1}, {k: @K}, {k: 0}, {}] AS ") + g.declare(row)
	}
	return g.fill("UNWIND [1, 0, 2, 1] AS ", "UNWIND $ids AS ", "UNWIND [@E, null] AS ", "WITH *, @E AS ") + g.declare(integer)
}

// call draws a subquery with one column.
func (g *generator) call() string {
	column := variable{g.name(), [...]kind{node, integer}[g.IntN(2)]}
	head, imports := "CALL (*) { ", ""
	if g.oneIn(3) && len(g.scope) > 0 {
		head, imports = "CALL { ", "WITH * "
	}
	part := func() string {
		text := imports + g.match() + g.clauses(g.IntN(2)) + " RETURN "
		switch {
		case column.kind == node:
			text += g.fill("@a", "@a", "DISTINCT @a", "null")
		case g.oneIn(2):
			text += g.aggregateItem().expr
		default:
			text += g.integer()
		}
		return text + " AS " + column.name
	}
	text := g.of("", "", "", "OPTIONAL ") + head + g.inner(part)
	if g.oneIn(4) {
		text += g.of(" UNION ", " UNION ALL ") + g.inner(part)
	}
	g.scope = append(slices.Clip(g.scope), column)
	return text + " }"
}

// write draws a writing clause whose effect does not depend on the order of its rows.
func (g *generator) write() string {
	g.writes = true
	text := g.fill(
		"SET @a.w = @a.id + 1", "SET @a.x = 1", "SET @r.x = 2", "SET @a:B", "SET @a += {w: 1, y: null}", "REMOVE @a.y", "REMOVE @a:A",
		"WITH *, @E AS @z SET @a.w = coalesce(@a.w, 0) + coalesce(@z, 7)", "CREATE (:New {w: @E})",
		"WITH *, coalesce(@E, 7) AS @z MERGE (:New {w: @z})", "MERGE (@z:A {x: @K}) ON CREATE SET @z.w = 1",
		"WITH * WHERE @a IS NOT NULL AND @b IS NOT NULL MERGE (@a)-[:R]->(@b)", "WITH * WHERE @a IS NOT NULL CREATE (@a)-[:S {x: @E}]->(:New)",
		"FOREACH (@z IN nodes(@p) | SET @z.w = 3)", "FOREACH (@z IN [@a, @b] | SET @z:C)", "CALL (@a) { MATCH (@a)-[:R]->(@z) SET @z.w = 5 }",
		"SET @a.w = 4, @r.x = 3, @a.y = null, @r.w = 1", "CALL (@a) { SET @a.w = 6, @a.y = 2 CREATE (:New {w: @a.w}) }",
		"DELETE @r", "DETACH DELETE @a", "WITH DISTINCT @a DETACH DELETE @a", "WITH @a, count(*) AS @z SET @a.w = @z",
	)
	switch {
	case strings.HasPrefix(text, "WITH") && !strings.HasPrefix(text, "WITH *"):
		g.scope = nil
	case strings.Contains(text, "DELETE"):
		g.scope = slices.DeleteFunc(slices.Clone(g.scope), func(v variable) bool { return v.kind != integer })
	}
	return text
}
