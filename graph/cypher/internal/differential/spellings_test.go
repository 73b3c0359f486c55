package differential

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

// instant draws a temporal value. Some are the same moment in different zones.
func (g *generator) instant() string {
	return g.of("datetime('2024-05-01T12:00Z')", "datetime('2024-05-01T14:00+02:00')", "datetime('2024-05-01T14:00[Europe/Berlin]')",
		"datetime('1960-01-01T00:00Z')", "date('2024-05-01')", "date('1960-01-01')", "time('12:00Z')", "time('13:00+02:00')", "duration('P1D')", "null")
}

// respelled draws a condition that has another normal form, or only looks like one that has.
func (g *generator) respelled() string {
	switch g.IntN(4) {
	case 0:
		return g.fill(
			"(@P IS NULL OR @a.x = @P)", "(@a.id = @P OR @P IS NULL)", "(@P IS NULL OR @r.x = @P)", "(@C OR @P = 1)", "(@P > 0 AND @C OR @D)",
			"NOT (@C AND @P > 0)", "NOT (@P = 1 OR @C)", "(size($ids) = 0 OR @a.id IN $ids)", "@a.x = coalesce(@P, @a.x)", "@a.y >= coalesce($none, @P, @E)",
			"CASE WHEN @P IS NULL THEN true ELSE @a.x = @P END", "@a.x = CASE WHEN @P = 1 THEN 2 WHEN @K = 1 THEN @a.y ELSE 0 END",
			"(@i IS NULL OR @a.x = @i)", "(@a.id = @m.k OR @m.k IS NULL)", "(@E = 1 OR id(@a) = @K)", "(@b.y IS NULL OR @a.x = @b.y)",
			"(@P IS NULL OR $label IN labels(@a))",
		)
	case 1:
		return g.fill(
			"@K < 3", "@a:A", "@a:A:B", "@a:!A", "(@a:B OR @b:A)", "(@a:C OR 'B' IN labels(@a))", "$label IN labels(@a)", "$labels IN labels(@a)", "@a:$($label)",
			"@a:$any($labels)", "labels(@a) = ['A']", "labels(@a)[0] = 'B' AND NOT @a:A", "any(@z IN labels(@a) WHERE @z IN $labels)",
			"any(@z IN ['A', null] WHERE @z IN labels(@a))", "any(@z IN $labels WHERE @z IN labels(@a))", "@r:R", "@r:!R", "(@r:S OR type(@r) = 'R')", "$type = type(@r)",
			"type(@r) IN $types AND @r.x = @K", "type(@r) = $types", "type(@r) IN ['T', $type]", "type(@r) IN []", "@r:R|S AND (@r.x = @K OR @r.y = 0)",
		)
	case 2:
		return g.fill(
			"@K <= @E < @F", "@E <= @a.id < @E + 3", "2 >= @a.x > @a.y >= @K", "0 < @r.x <= @K", "(0 < @a.x < 2 OR @a.y = @K)", "NOT @K < @a.x < @E",
			"NOT (@C OR @D)", "NOT @a.x <> @E", "NOT @a.y IS NULL", "@a.m IN [@E]", "NOT @a.x IN [@P]",
		)
	}
	t := g.instant()
	atLeast := "@a.t >= " + t
	if strings.HasPrefix(t, "duration") {
		atLeast = corrected(equalDurations, atLeast, "(@a.t > "+t+" OR @a.t = "+t+")")
	}
	return g.fill(
		"@P < 2", "(@a.x < @E OR @a.x = @E AND @a.id > @I)", "(@a.y = @K AND @C OR @K < @a.y)", "(@a.x > @K OR @a.x = @E)", "(@r.x > @K OR @r.x = @K AND @r.id < @I)",
		"[@a.x, @a.id] < [@K, @I]", "[@K, @I] <= [@a.m, @a.y]", atLeast, "@a.t < "+t, "(@a.t > "+t+" OR @a.t = "+t+" AND @a.x = 1)",
	)
}

// lookup draws a short match whose start such a condition decides.
func (g *generator) lookup() string {
	g.showAll = true
	text := "UNWIND [1, null] AS " + g.declare(integer) + g.of(" ", " ", " OPTIONAL ") + "MATCH (" + g.declare(node) + g.of(":A)", ":A)", ":A|B)", ")")
	if g.oneIn(3) {
		text += g.arrow(g.declare(relationship)+g.of(":R", ":R|S", "")) + "()"
	}
	return text + g.of("", "", " WITH *") + " WHERE " + g.respelled()
}

// page draws the clauses that ask for the first rows by a property.
func (g *generator) page() string {
	g.ordinary = true
	text := ""
	if g.oneIn(4) {
		text = g.unwind() + " "
	}
	labels := func() string { return g.of(":A)", ":A)", ":A)", ":B)", ":A|B)", ")") }
	text += "MATCH (" + g.declare(node) + labels()
	for range [...]int{0, 0, 1, 1, 1, 2}[g.IntN(6)] {
		text += g.arrow(g.declare(relationship)+g.of(":R", ":R", ":R|S", "")) + "(" + g.declare(node) + labels()
	}
	single := corrected(inSingleValue, "$one", "[$one]") // for which a seek falls back on a scan
	text += g.of("", g.where(), " WHERE "+g.respelled(), g.fill(" WHERE @a.x IN [2, 1, 0] AND @a.y IS NOT NULL", " WHERE @a.x IN "+single+" AND @a.y < 9", " WHERE @a.x = 1", " WHERE @a.id = @I"))
	entity := variable{g.pick(node), node}
	if g.oneIn(3) && g.pick(relationship) != "" {
		entity = variable{g.pick(relationship), relationship}
	}
	key := entity.name + g.of(".x", ".x", ".y", ".y", ".id")
	if g.oneIn(12) {
		g.scope = nil
		return text + " WITH min(" + key + ") AS " + g.declare(integer) + ", max(" + entity.name + ".x) AS " + g.declare(integer)
	}
	for range [...]int{0, 0, 0, 1, 1, 2, 3}[g.IntN(7)] {
		text += g.besidePage(entity)
	}
	return text + g.firstRows(entity, key)
}

// besidePage draws a clause between a match and its sort, which keeps an entity in scope.
func (g *generator) besidePage(entity variable) string {
	switch which := g.IntN(7); {
	case which < 2 && g.pick(node) != "":
		return " OPTIONAL " + g.step()
	case which == 2:
		return g.fill(" WITH *, @E AS ") + g.declare(integer) + g.of("", g.where())
	case which == 3:
		return g.fill(" CALL (*) { RETURN @E AS ", " CALL (*) { MATCH (@a)--(@z) RETURN sum(@z.x + @E) AS ", " CALL (@a) { MATCH (@a)-->(@z) RETURN @z.x AS ") + g.declare(integer) + " }"
	case which == 4:
		return " " + g.unwind()
	}
	key, aggregate := g.of(entity.name+".y", g.integer()), g.aggregateItem().expr
	list := g.of("", g.fill(", [@E] AS @z", ", $ids AS @z", ", @a {.x} AS @z"))
	g.scope = []variable{entity}
	return " WITH " + entity.name + ", " + key + " AS " + g.declare(integer) + list + ", " + aggregate + " AS " + g.declare(integer) + g.of("", "", g.where())
}

// firstRows draws the sort. Rows with equal keys are equal in all that stays in scope.
func (g *generator) firstRows(entity variable, key string) string {
	first := g.name()
	items, keys, kept := []string{key + " AS " + first}, []string{first}, []variable{{first, integer}}
	add := func(expr string, sorted bool) {
		name := g.name()
		if items, kept = append(items, expr+" AS "+name), append(kept, variable{name, integer}); sorted {
			keys = append(keys, name)
		}
	}
	switch g.IntN(5) {
	case 0:
	case 1: // the ids of all entities determine the rest
		for _, v := range g.scope {
			if v.kind == node || v.kind == relationship {
				add(v.name+".id", true)
			}
		}
		g.scope = slices.DeleteFunc(slices.Clone(g.scope), func(v variable) bool { return v.kind != node && v.kind != relationship })
		add(g.integer(), false)
	case 2:
		add(g.aggregateItem().expr, true)
		if g.risky {
			add(failing("2 / (count(*) - 1)", "CASE WHEN count(*) <> 1 THEN 2 / (count(*) - 1) END"), true)
		}
	case 3:
		add(entity.name+".id", true)
		add(g.aggregateItem().expr, false)
		items, kept = append(items, entity.name), append(kept, entity)
	default:
		add(g.integer(), true)
	}
	for i := range keys {
		keys[i] += g.of("", " DESC")
	}
	g.scope, g.showAll = kept, true
	text := " WITH " + g.of("", "", "", "DISTINCT ") + strings.Join(items, ", ") + " ORDER BY " + strings.Join(keys, ", ") +
		g.of("", "", "", " WITH *", " WITH * WHERE "+first+" <> 1 WITH *", " WITH DISTINCT *") + g.of(" LIMIT 1", " LIMIT $two", " LIMIT 3", " SKIP $one LIMIT 2")
	if g.oneIn(8) {
		text += " " + g.write()
	}
	return text
}

// computedPage draws a page of nodes, with values that earlier clauses compute for each node.
func (g *generator) computedPage() string {
	n := g.declare(node)
	g.showAll = true
	text := "MATCH (" + n + g.of(":A)", ")") + g.where()
	for range 1 + g.IntN(3) {
		if g.oneIn(2) {
			text += g.fill(" CALL (*) { MATCH (@a)--(@z) RETURN sum(@z.x + @E) AS ") + g.declare(integer) + " }"
		} else {
			text += g.fill(" WITH *, @E AS ") + g.declare(integer) + g.of("", g.where())
		}
	}
	text += g.of("", g.fill(" WITH *, @a {.*, e: @E} AS @z ORDER BY @z.y, @z.id LIMIT 4", " WITH *, @a {.*, y: @a.x} AS @z ORDER BY @z.y, @z.id LIMIT 4",
		" WITH *, {y: @a.y, y: @a.x, e: @E} AS @z ORDER BY @z.y DESC, @z.e, @a.id LIMIT 4", " WITH *, @a {.id} AS @z ORDER BY @z.x, @z.id LIMIT 4"))
	text += g.fill(" WITH * ORDER BY @a.y DESC, @a.id", " WITH * ORDER BY @E, @a.id", " WITH * ORDER BY @a.id") + g.of(" LIMIT 2", " SKIP 1 LIMIT 2", " SKIP 1") +
		g.where()
	if g.oneIn(4) {
		text += " " + g.write()
	}
	return text
}

// TestPages_ChangeNoAnswer is TestRewrites_ChangeNoAnswer for the normal form and for what a LIMIT saves, in graphs with enough rows to drop.
func TestPages_ChangeNoAnswer(t *testing.T) {
	r, first := newReport(t), firstSeed(t)
	for seed := first; seed < first+setting(t, "NEXUS_SMALL_GRAPHS", cluster.Size(size.Long(5, 50), 1000)); seed++ {
		g := newGenerator(uint64(seed))
		statements := g.graph(3 * g.fewNodes())
		if seed%3 == 0 { // the indexes on both properties are then complete
			statements = append(statements, "MATCH (n) SET n.x = coalesce(n.x, 1), n.y = coalesce(n.y, 3)")
		}
		d := load(t, statements)
		for range 10 {
			for _, body := range []func() string{g.page, g.page, g.computedPage, g.lookup, g.lookup} {
				comparePlans(r, seed, d, g.nextWith(body), rand.New(rand.NewPCG(g.Uint64(), 0)))
			}
		}
	}
}
