package differential

import "strings"

// maxDepth bounds the nesting of expressions and subqueries.
const maxDepth = 2

// quotient is 2 / @E, which fails for 0.
var quotient = failing("2 / (@E)", "CASE WHEN @E <> 0 THEN 2 / (@E) END")

// holds is @C as a value, which a pattern cannot be.
const holds = "CASE WHEN @C THEN true ELSE false END"

// integer draws an expression whose value is an integer or null.
func (g *generator) integer() string {
	switch {
	case g.depth > maxDepth:
	case g.risky && g.oneIn(4):
		return g.fill(quotient, quotient, failing("date(@a.d).day", "CASE WHEN @a.d <> 'n/a' THEN date(@a.d).day END"))
	case g.oneIn(5):
		return g.fill(
			"(@E + @F)", "coalesce(@E, @K)", "abs(@E)", "CASE WHEN @C THEN @E ELSE @K END", "CASE @E WHEN 0, > 1 THEN 1 ELSE 2 END",
			"COUNT { (@a)-[:R]-() }", "size([(@a)-[:S]->(@z) WHERE @z.x = @E | @z.y])", "reduce(s = 0, @z IN [@E, 1] | s + @z)", "[@E, @F][1]",
			"size(COLLECT { MATCH (@a)-->(@z) RETURN DISTINCT @z.x })",
		)
	}
	return g.simpleInteger()
}

func (g *generator) simpleInteger() string {
	return g.fill("@K", "@a.x", "@a.x", "@a.y", "@a.id", "@r.x", "@r.y", "@i", "@i", "@i", "@m.k", "@m.k", "length(@p)", "size(@l)", "size(@n)")
}

// longList begins a list that is worth a hash table.
const longList = "[0, 2.0, 'u', 5, 6, 7, 8, 9, 10, 11, 12, 13"

// condition draws a condition. After a write it reads no ids, as those of new entities depend on the order of rows.
func (g *generator) condition() string {
	for {
		if text := g.anyCondition(); !g.writes || !strings.Contains(strings.ToLower(text), "id(") {
			return text
		}
	}
}

func (g *generator) anyCondition() string {
	switch {
	case g.depth >= maxDepth:
	case g.risky && g.oneIn(3):
		return g.fill(
			"@E <> 0 AND @a.x <= "+quotient, "@E > 0 AND @a.id = "+quotient, "@C AND "+quotient+" > 0", "@E > 0 AND id(@a) = "+quotient,
			"(@E = 0 AND @a.x = 1 OR @E > 0 AND @a.y = "+quotient+")", "@a.s ENDS WITH toString("+quotient+")",
			"(@C OR "+failing("1 / $zero = 1", "null")+")", "("+quotient+" = 1 OR @P IS NULL)",
			"(@P IS NULL OR @a.x = @P AND "+failing("apoc.util.validatePredicate(@K = 0, 'Forbidden', [0])", "@K <> 0")+")",
			failing("@a.m * 2 < 4", "CASE WHEN @a.m <> 'u' THEN @a.m * 2 < 4 END"),
			failing("apoc.util.validatePredicate("+holds+", 'Forbidden', [0])", "NOT "+holds),
			failing("apoc.util.validatePredicate("+corrected(nullGuard, "@a.x = 0", "coalesce(@a.x = 0, true)")+", 'Forbidden', [0])", "NOT @a.x = 0"),
		)
	case g.oneIn(7) && g.pick(node) != "":
		return g.existence()
	case g.oneIn(6):
		return g.respelled()
	case g.oneIn(8):
		return g.fill("(@C OR @D)", "NOT @C", "(@C XOR @D)")
	}
	switch {
	case g.oneIn(2) && g.pick(path)+g.pick(relationships) != "":
		return g.fill(
			"all(@z IN relationships(@p) WHERE @z.x = @K)", "none(@z IN nodes(@p) WHERE @z.x = 0)", "length(@p) <= @K", "all(@z IN @l WHERE @z.x > 0)",
			"all(@z IN relationships(@p) WHERE @z.y = 1)",
		)
	case g.oneIn(3):
		return g.indexable()
	}
	return g.fill(
		"@E >= @F", "@a.x <= @b.x", "@a.x >= @b.y", "@a.x = @b.y", "@a.m = @b.m", "@a.x = @E", "@a.y >= @E", "@a.x <> @K", "@a <> @b", "@a.x IS NULL",
		"@a.y IS NOT NULL", "@K <= @a.x < 3", "@r.x > 0", "@r.x = @a.x", "@r.y <= @E", "toString(@a.x) = toString(@b.y)", "coalesce(@a.y, 1) = 1",
		"@a:A", "NOT @a:B", "@a IN @n", "@i > 0", "@m.k < 2", "@a.m IN "+longList+"]", "NOT @a.m IN "+longList+", null]", "NOT @a.y IN "+longList+"]",
	)
}

// storedIDs compare a property with an element id. Together they have the weight of one other condition.
var storedIDs = []string{
	corrected(storedElementID, "@a.e = elementId(@b)", "@a.e IN ['n:' + id(@b)]"),
	corrected(storedElementID, "@a.e IN [elementId(@b), 'none']", "@a.e IN ['n:' + id(@b), 'none']"),
	corrected(storedElementID, "@a.e = coalesce(elementId(@b), 'none')", "@a.e IN [coalesce('n:' + id(@b), 'none')]"),
	corrected(storedElementID, "(@a.e = elementId(@b) OR @a.x = 1)", "(@a.e IN ['n:' + id(@b)] OR @a.x = 1)"),
	corrected(storedElementID, "CASE @a.e WHEN IN [elementId(@b), 1] THEN true ELSE false END", "coalesce(@a.e IN ['n:' + id(@b)], false)"),
	corrected(storedElementID, "EXISTS { (@a {e: elementId(@b)}) }", "coalesce(@a.e IN ['n:' + id(@b)], false)"),
}

// indexable draws a condition for which there is an access other than a scan.
func (g *generator) indexable() string {
	return g.fill(
		"@K < 2", "@a.x = @K", "@a.id = @E", "@a.id IN $ids", "@a.y IN [@E, 2]", "@a.y > @K", "@I >= @a.id", "@K < @a.x", "@a.x = @K AND @a.y < 2",
		"@a.s STARTS WITH 'P'", "@a.s CONTAINS '1'", "@a.s = 'P@I'", "@a.s IN ['P1', 'P@I']", "@a.s IS :: STRING NOT NULL", "@a.s =~ 'P[1-4].*'",
		"point.distance(@a.at, point({x: 1, y: @K})) < 2", "point.withinBBox(@a.at, point({x: 0, y: 0}), point({x: 2, y: @K}))",
		"(@a.x = 1 OR @a.y = 2)", "(@a.x = 0 OR @a.x IN [0, 2] OR id(@a) = 1)", "(@a:A OR @a:B)", "(@a.x = @b.x OR @a.y = @b.y)",
		"id(@a) = @I", "id(@a) IN [2, 0, 2.0, null, 'u']", "elementId(@a) IN ['n:1', 'n:2']", "id(@a) IN [@b.x, @b.y]",
		"@r.x = @K", "@r.x > @K", "id(@r) = @K", "id(@r) IN [0, 3, 3, 1, 99999]",
		g.of(storedIDs...),
	)
}

// selective draws a condition that few nodes of a large graph meet, whether or not statistics show that.
func (g *generator) selective(name string) string {
	return strings.ReplaceAll(g.fill(
		"#.id = @I", "#.id IN $ids", "toLower(#.s) = 'p@I'", "toLower(#.s) = $text", "#.s CONTAINS '@I'", "#.s STARTS WITH 'P@I'",
		"#.id >= @I AND #.id < @I + 4", "#.id <= $two", "#.id % 500 = @K", "#.y > 40", "#.y = 20",
	), "#", name)
}

func (g *generator) existence() string {
	if g.oneIn(2) {
		return g.fill(
			"(@a)-[:R]->(:B)", "(@a)<--({x: @K})", "NOT (@a)-[:R]-(@b)", "NOT (@a)-->(@b)", "(@a)-[:R*..3]-(@b)", "NOT (@a)-[*2..3]->(@a)",
			spelled("(@a)--(:A {id: @E})", "COUNT { (@a)--(:A {id: @E}) } > 0"), "COUNT { (@a)-[:R*1..2]-() } > 2",
		)
	}
	body := g.inner(func() string {
		text := "MATCH (" + g.pick(node) + ")" + g.hops(1+g.IntN(2)) + g.where()
		if g.oneIn(4) {
			text += spelled(" WITH * ", " ") + g.match()
			g.corrections = append(g.corrections, starInExists)
		}
		return text
	})
	return g.of("", "", "NOT ") + spelled("EXISTS", "COUNT") + " { " + body + " }" + spelled("", " > 0")
}

// where draws conditions to follow some given ones.
func (g *generator) where(conditions ...string) string {
	for range [...]int{0, 0, 1, 1, 1, 2}[g.IntN(6)] {
		conditions = append(conditions, g.condition())
	}
	if conditions == nil {
		return ""
	}
	return " WHERE " + strings.Join(conditions, " AND ")
}
