package differential

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// query is a generated query in three spellings.
type query struct {
	// written is the query under test. plain means the same, but redefines no name, repeats no item and ends no subquery early.
	// total is plain with null in the place of each error: a run that raises none must give its result.
	written, plain, total string
	// sorted are the columns of the last ORDER BY.
	sorted []int
	// totalOrder is true if it leaves no ties between rows that differ.
	totalOrder bool
	writes     bool
	// showAll makes RETURN show all variables.
	showAll bool
	// corrections names what the query has that 6e0b9c8 gets wrong.
	corrections []string
}

// What 6e0b9c8 refuses or gets wrong, although it answers the plain spelling.
const (
	repeatedAggregate = "WHERE repeats an aggregate"
	repeatedAfterSort = "WHERE repeats a grouping key after ORDER BY"
	starInExists      = "WITH * in EXISTS"
	inSingleValue     = "IN has a single value"
	redefinedName     = "a column redefines a name"
	nullGuard         = "a guard's condition is null"
	equalDurations    = ">= of equal durations"
	storedElementID   = "a stored element id is compared as text"
)

// spelled marks a part of a query whose plain spelling is another, and failing one that may raise an error.
func spelled(written, plain string) string {
	return "«" + written + "¦" + plain + "¦" + plain + "»"
}
func failing(written, total string) string {
	return "«" + written + "¦" + written + "¦" + total + "»"
}

// corrected is spelled for a template that may not be drawn: it names the correction only in a query that has it.
func corrected(name, written, plain string) string {
	return "‹" + name + "›" + spelled(written, plain)
}

var correctionMark = regexp.MustCompile(`‹([^›]*)›`)

var innermostMark = regexp.MustCompile(`«([^«»¦]*)¦([^«»¦]*)¦([^«»¦]*)»`)

func spelling(text, which string) string {
	text = correctionMark.ReplaceAllString(text, "")
	for strings.Contains(text, "«") {
		text = innermostMark.ReplaceAllString(text, which)
	}
	return text
}

// parameters are those of every query.
var parameters = map[string]any{
	"zero": 0, "one": 1, "two": 2, "ids": []any{1, 2, 2, 5}, "text": "p1", "label": "A", "type": "R",
	"none": nil, "labels": []any{"B", "C"}, "types": []any{"S", "R", "S"}, "filter": map[string]any{"x": 1},
}

type kind uint8

const (
	node kind = iota
	relationship
	path
	relationships // the list of a variable-length pattern
	integer
	row   // a map with an integer k
	nodes // a list in no particular order
	opaque
)

type variable struct {
	name string
	kind kind
}

// generator draws graphs and queries.
type generator struct {
	*rand.Rand
	// size is the number of nodes of the last graph.
	size int

	query
	scope []variable
	names int
	// depth is the number of subqueries around the current clause. Without risky, nothing is drawn that may fail.
	depth int
	risky bool
	// ordinary makes the unusual forms much rarer, since each of them rules out some rewrites.
	ordinary bool
}

func newGenerator(seed uint64) *generator { return &generator{Rand: rand.New(rand.NewPCG(seed, 67))} }

func (g *generator) of(choices ...string) string { return choices[g.IntN(len(choices))] }

func (g *generator) oneIn(n int) bool { return g.IntN(n) == 0 }

// unusual is oneIn for a form that an ordinary query seldom has.
func (g *generator) unusual(n int) bool { return g.oneIn(n) && (!g.ordinary || g.oneIn(8)) }

// large reports whether patterns must be connected and have selective starts, to end in time.
func (g *generator) large() bool { return g.size > 100 }

func (g *generator) name() string {
	g.names++
	return "v" + strconv.Itoa(g.names)
}

func (g *generator) declare(k kind) string {
	g.scope = append(slices.Clip(g.scope), variable{g.name(), k})
	return g.scope[len(g.scope)-1].name
}

// pick returns a variable of a kind, more often a late one, or "".
func (g *generator) pick(k kind) string {
	fitting := slices.DeleteFunc(slices.Clone(g.scope), func(v variable) bool { return v.kind != k })
	if len(fitting) == 0 {
		return ""
	}
	return fitting[max(g.IntN(len(fitting)), g.IntN(len(fitting)))].name
}

// inner draws a subquery, whose variables end with it.
func (g *generator) inner(draw func() string) string {
	defer func(outer []variable) { g.scope, g.depth = outer, g.depth-1 }(g.scope)
	g.depth++
	return draw()
}

var (
	placeholder = regexp.MustCompile(`@[a-zA-Z]`)
	kindsOf     = map[string]kind{"@a": node, "@b": node, "@r": relationship, "@p": path, "@l": relationships, "@i": integer, "@m": row, "@n": nodes}
)

// fill draws one of the templates whose variables are in scope (kindsOf). @E and @F stand for integers, @C and @D for conditions,
// @K for a small constant, @P for one that may be null, @I for the id of a node and @z for a new name.
// A placeholder means the same throughout a template.
func (g *generator) fill(templates ...string) string {
	template := g.of(templates...)
	for slices.ContainsFunc(placeholder.FindAllString(template, -1), g.lacks) {
		template = g.of(templates...)
	}
	drawn := map[string]string{}
	return placeholder.ReplaceAllStringFunc(template, func(key string) string {
		if drawn[key] == "" {
			drawn[key] = g.draw(key)
		}
		return drawn[key]
	})
}

func (g *generator) lacks(key string) bool {
	k, isVariable := kindsOf[key]
	return isVariable && g.pick(k) == ""
}

func (g *generator) draw(key string) string {
	switch key {
	case "@E", "@F":
		return g.inner(g.integer)
	case "@C", "@D":
		return "(" + g.inner(g.condition) + ")"
	case "@K":
		return g.of("0", "1", "1", "2", "$zero", "$one", "$two")
	case "@P":
		return g.of("$none", "$none", "$zero", "$one", "$two", "$filter.x", "$filter.y")
	case "@I":
		return strconv.Itoa(g.IntN(g.size))
	case "@z":
		return g.name()
	}
	return g.pick(kindsOf[key])
}
