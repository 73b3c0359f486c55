package differential

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

// elementCondition draws a condition on a node or a relationship. If risky, it may fail.
func (g *generator) elementCondition(name string, risky bool) string {
	text := g.of("#.x > 0", "#.id % 5 <> 1", "#.id <> $two", "#.id <> k", "#.id <> a.id + 1", "#.id <> b.id", "0 < #.id < 9", "EXISTS { (:A {x: #.x}) }")
	if risky && g.oneIn(4) {
		text = failing("6 / (#.id - 3) < 5", "6 / nullIf(#.id - 3, 0) < 5")
	}
	return strings.ReplaceAll(text, "#", name)
}

// repeated draws a variable-length or quantified relationship rs, and the lists of its elements.
func (g *generator) repeated() (text string, lists []string) {
	lists = []string{"rs", "rs", "relationships(p)", "relationships(p)", "nodes(p)", "nodes(p)", g.of("tail(nodes(p))", "nodes(p)[1..-1]", "nodes(p)[2..]")}
	types := g.of("", "", ":R", ":R|S", ":R|T", ":!T", ":$($type)")
	if g.oneIn(2) {
		return g.arrow("rs" + types + g.of("*", "*0..", "*..4", "*..4", "*0..3", "*2..4", "*3..5", "*3") + g.of("", "", "", " {x: 1}", " {x: k}")), lists
	}
	text = " ((x" + g.of("", "", ":A") + ")" + g.arrow("rs"+types) + "(y" + g.of("", "", ":A") + ")" + g.of("", "", g.arrow("")+"()")
	text += g.of("", " WHERE x.id % 3 <= y.id % 4", " WHERE x.x <= y.x", " WHERE "+g.elementCondition(g.of("x", "y", "rs"), false))
	return text + ")" + g.of("+ ", "* ", "{1,3} ", "{1,4} ", "{0,3} ", "{2,4} "), append(lists, "x", "y")
}

func (g *generator) pathCondition(lists []string, risky bool) string {
	if g.oneIn(4) {
		length, limit := g.of("length(p)", "size("+g.of(lists...)+")"), g.of("0", "2", "3", "3", "2.5", "$two", "$text", "null", "k")
		return g.of(length+g.of(" < ", " <= ", " = ", " > ")+limit, limit+g.of(" > ", " >= ")+length)
	}
	return strings.Replace(g.of("all(# (", "all(# (", "none(# NOT (", "NOT any(# NOT (", "any(# ("), "#", "e IN "+g.of(lists...)+" WHERE", 1) +
		g.elementCondition("e", risky) + "))"
}

// pathQuery draws a query around one search for paths p from a to b.
func (g *generator) pathQuery() query {
	text := g.of("WITH 1 AS k ", "UNWIND [1, 2] AS k ") + g.of("", "MATCH (b) ", "MATCH (a), (b) WITH * SKIP 0 ", "MATCH (b) MATCH (a) WITH * SKIP 0 ")
	repeated, lists := g.repeated()
	pattern := "(a" + g.fill("", "", "", ":A {id: @I}") + ")" + repeated + "(b" + g.fill("", "", "", ":A {id: @I}") + ")"
	shortest := g.oneIn(3)
	where := g.of("true", g.pathCondition(lists, !shortest), g.pathCondition(lists, !shortest), g.pathCondition(lists, !shortest)+" AND "+g.pathCondition(lists, !shortest))
	const paths, lengths = " RETURN k, a.id, b.id, [r IN relationships(p) | r.id]", " RETURN k, a.id, b.id, length(p), last(nodes(p)).id"
	returned := g.of(paths, " RETURN DISTINCT k, a.id, b.id", " RETURN DISTINCT k, a.id, b.id", " RETURN k, a.id, b.id, min(length(p))", " RETURN k, count(*)",
		" WITH DISTINCT * RETURN count(*)", " RETURN DISTINCT [e IN "+g.of(lists...)+" | e.id]")
	mode, later := "", " WITH * WHERE "+where
	if repeated[0] == ' ' && g.oneIn(4) {
		const acyclic = "all(m IN nodes(p) WHERE single(n IN nodes(p) WHERE n = m))"
		mode, where, later = spelled("ACYCLIC ", ""), spelled("", acyclic+" AND ")+where, spelled("", " WHERE "+acyclic)+later
	}
	switch legacy := repeated[0] != ' ' && !strings.Contains(repeated, "*2") && !strings.Contains(repeated, "*3"); {
	case shortest && legacy:
		text += g.of("MATCH p = shortestPath("+pattern+") WHERE "+where+lengths, "MATCH p = allShortestPaths("+pattern+") WHERE "+where+paths)
	case shortest:
		text += g.of("MATCH ANY SHORTEST "+mode+"(p = "+pattern+" WHERE "+where+")"+lengths, "MATCH ALL SHORTEST "+mode+"(p = "+pattern+" WHERE "+where+")"+paths)
	case g.oneIn(6):
		text += "WITH * WHERE " + spelled("EXISTS", "0 < COUNT") + " { MATCH p = " + mode + pattern + " WHERE " + where + " } RETURN count(*)"
	default:
		text += g.of("", "", "OPTIONAL ") + "MATCH p = " + mode + g.of("", "", "", "(:A)--") + pattern + g.of("", "", "", "-[:S]-()", ", (b)-[:T]-()") +
			g.of(" WHERE "+where, " WHERE "+where, later) + returned
	}
	return query{written: spelling(text, "$1"), plain: spelling(text, "$2"), total: spelling(text, "$3")}
}

// TestPathSearches_ChangeNoAnswer is TestRewrites_ChangeNoAnswer for conditions inside searches, pruning, and searches from both ends.
func TestPathSearches_ChangeNoAnswer(t *testing.T) {
	r, first := newReport(t), firstSeed(t)
	for seed := first; seed < first+setting(t, "NEXUS_SMALL_GRAPHS", cluster.Size(size.Long(3, 20), 400)); seed++ {
		g := newGenerator(uint64(seed))
		d := load(t, g.graph(g.fewNodes()))
		for range 40 {
			comparePlans(r, seed, d, g.pathQuery(), rand.New(rand.NewPCG(g.Uint64(), 0)))
		}
	}
}
