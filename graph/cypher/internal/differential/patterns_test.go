package differential

import (
	"fmt"
	"slices"
	"strings"
)

// node draws the pattern of a new node or, with known, of one in scope.
func (g *generator) node(known bool) string {
	if name := g.pick(node); known && name != "" {
		return "(" + name + g.of("", "", "", "", ":A") + ")"
	}
	labels, properties := g.of("", "", "", ":A", ":A", ":A", ":B"), ""
	if g.unusual(12) {
		labels = g.of(":A|B", ":A|B", ":A:B", ":!B", ":C", ":$($label)")
	}
	if g.unusual(8) {
		properties = g.fill(" {x: @K}", " {x: @E}", " {id: @E}", " {id: @I}", " {y: @K}", " WHERE @C")
	}
	return "(" + g.declare(node) + labels + properties + ")"
}

func (g *generator) arrow(inside string) string {
	return fmt.Sprintf(g.of("-[%s]->", "<-[%s]-", "-[%s]-"), inside)
}

func (g *generator) length() string {
	if g.large() {
		return g.of("*1..2", "*1..3", "*2", "*0..2", "*2..3")
	}
	return g.of("*", "*0..", "*1..2", "*1..3", "*2", "*2..", "*2..3", "*3..4", "*0..2")
}

// hops draws relationships with the nodes after them.
func (g *generator) hops(n int) (text string) {
	for range n {
		inside, k := g.of("", ":R", ":R", ":R", ":S", ":S", ":T", ":R|S", ":!R"), relationship
		switch {
		case g.unusual(25):
			text += g.quantified() + g.node(g.unusual(6))
			continue
		case g.unusual(40):
			inside = ":$($type)"
		case g.oneIn(7):
			inside, k = g.of(":R", ":R", ":S", ":R|T", "")+g.length(), relationships
		}
		if g.unusual(12) {
			inside += g.fill(" {x: @K}")
		}
		if g.oneIn(4) {
			inside = g.declare(k) + inside
		}
		text += g.arrow(inside) + g.node(g.unusual(8))
	}
	return text
}

// quantified draws a quantified path. Its conditions cannot fail: they are part of a search, which may begin at either end.
func (g *generator) quantified() string {
	where := g.fill("", " WHERE #.x > 0", " WHERE #.x <= @a.x")
	name := g.declare(relationships)
	return " (()" + g.arrow(name+g.of(":R", ":S", "")) + g.of("()", "(:A)") + strings.ReplaceAll(where, "#", name) + ")" + g.of("{1,2} ", "{0,2} ", "{2} ")
}

func (g *generator) match() string {
	switch first := g.pick(node) == ""; {
	case g.unusual(14):
		return g.shortest()
	case g.unusual(6) && g.pick(relationship)+g.pick(relationships) != "":
		return "MATCH " + g.node(true) + g.arrow(g.fill("@r", "@l*")) + g.node(false) + g.where()
	case g.unusual(30):
		return g.hinted()
	case !first && g.oneIn(8):
		return g.join()
	case first && g.large() && !g.oneIn(4):
		start := g.declare(node)
		return "MATCH " + g.path("("+start+g.of(":A)", ":A)", ":B)", ")"), g.IntN(3)) + g.where(g.selective(start))
	}
	text := "MATCH " + g.path(g.node(!g.unusual(7)), [...]int{0, 1, 1, 1, 1, 2, 2, 3}[g.IntN(8)])
	if g.unusual(6) {
		text += ", " + g.path(g.node(!g.oneIn(3)), g.IntN(2))
	}
	if g.large() && g.oneIn(4) {
		return text + g.where(g.selective(g.pick(node)))
	}
	return text + g.where()
}

func (g *generator) path(start string, hops int) string {
	text := start + g.hops(hops)
	if g.unusual(6) || strings.Contains(text, "*") && g.oneIn(3) {
		return g.declare(path) + " = " + text
	}
	return text
}

// shortest draws a search for shortest paths. Conditions on the path cannot fail, as they are part of the search.
func (g *generator) shortest() string {
	from, to := g.node(true), g.node(g.oneIn(4))
	where := g.where()
	pattern := from + g.arrow(g.of("", ":R", ":R|S")+g.of("*0..3", "*0..2")) + to
	if g.oneIn(4) { // any one path will do, so it has no name
		return "MATCH " + g.of("ANY SHORTEST "+pattern, "SHORTEST 2 "+pattern, "shortestPath("+pattern+")") + where
	}
	if g.oneIn(4) {
		return "MATCH SHORTEST 2 GROUPS " + from + g.quantified() + g.of("", "(:A)-[{x: 1}]-") + to + where
	}
	name := g.declare(path)
	test := strings.ReplaceAll(g.of("true", "length(#) <> 1", "all(e IN relationships(#) WHERE e.x > 0)", "none(e IN nodes(#) WHERE e.x = 0)"), "#", name)
	if g.oneIn(2) {
		return "MATCH ALL SHORTEST (" + name + " = " + pattern + " WHERE " + test + ")" + where
	}
	return "MATCH " + name + " = allShortestPaths(" + pattern + ") WHERE " + test + strings.Replace(where, "WHERE", "AND", 1)
}

func (g *generator) hinted() string {
	pattern := g.node(true)
	r, n := g.declare(relationship), g.declare(node)
	hint := g.of("INDEX "+n+":A(x)", "INDEX SEEK "+n+":A(y)", "SCAN "+n+":A", "SCAN "+r+":R", "INDEX "+r+":R(x)", "JOIN ON "+n)
	return "MATCH " + pattern + g.arrow(r+":R") + "(" + n + ":A) USING " + hint + g.where(g.of(n, r)+".x"+g.of(" = 1", " > 0"))
}

// join draws a node that only a value connects with the row.
func (g *generator) join() string {
	guard, value := g.fill("", "", "#.y > @K AND "), g.integer()
	name := g.declare(node)
	key := g.of("#.x", "#.y", "#.m", "#.id", "abs(#.x)")
	return "MATCH (" + name + g.of(":A)", ":A)", ":B)", ")") + g.where(strings.ReplaceAll(guard+key, "#", name)+" = "+value)
}

// step draws a MATCH of one hop from a known node, whose conditions read only that hop.
func (g *generator) step() string {
	from, outer := g.pick(node), g.scope
	g.scope = []variable{{from, node}}
	defer func() { g.scope = slices.Concat(outer, g.scope[1:]) }()
	switch {
	case g.oneIn(6) || g.large() && g.oneIn(2):
		text := "(" + from + ")" + g.arrow(g.of(":R", ":R|S")+g.length()) + g.node(false)
		if g.oneIn(2) {
			return "MATCH " + text
		}
		return "MATCH " + g.declare(path) + " = " + text + " WHERE " + g.condition()
	case g.oneIn(3):
		return "MATCH (" + from + ")" + g.hops(1)
	}
	return "MATCH (" + from + ")" + g.hops(1) + " WHERE " + g.fill("@C", "@E >= @F", "@a.x >= @b.y", "@a.y <= @E")
}
