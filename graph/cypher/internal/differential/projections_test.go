package differential

import (
	"slices"
	"strconv"
	"strings"
)

// item is an item of WITH or RETURN.
type item struct {
	variable
	expr string
	// repeatable is true if ORDER BY and WHERE can repeat the expression.
	repeatable, aggregate bool
}

// projection is a WITH or RETURN while it is drawn.
type projection struct {
	items             []item
	distinct, grouped bool
	// ambiguous is true if a repeated item would mean something else as a part of an expression.
	ambiguous bool
}

func (p *projection) String() string {
	list := make([]string, len(p.items))
	for i, item := range p.items {
		list[i] = item.expr + " AS " + item.name
	}
	if p.distinct {
		return "DISTINCT " + strings.Join(list, ", ")
	}
	return strings.Join(list, ", ")
}

func (g *generator) integerItem() item {
	if g.oneIn(3) {
		return item{variable: variable{g.name(), integer}, expr: g.integer()}
	}
	return item{variable: variable{g.name(), integer}, expr: g.fill("@a.x", "@a.y", "@a.id", "@a.id", "@r.x", "@i + 1", "@m.k", "$one + 1"), repeatable: true}
}

func (g *generator) aggregateItem() item {
	if g.oneIn(6) {
		return item{variable: variable{g.name(), integer}, expr: g.fill("sum(@E)", "count(@E) + 1", "size(collect(@E))", "max(@E)"), aggregate: true}
	}
	return item{variable{g.name(), integer}, g.fill(
		"count(*)", "count(*)", "count(@a)", "count(@r)", "count(@a.x)", "count(DISTINCT @a)", "sum(@a.id)", "min(@a.x)", "max(@a.y)", "max(@r.x)",
		"min(length(@p))", "min(length(@p))", "max(length(@p))",
	), true, true}
}

// group adds aggregates or DISTINCT, if any, and may give a column the name of a node.
func (g *generator) group(p *projection) {
	switch {
	case g.oneIn(3) || len(p.items) == 0:
		p.items, p.grouped = append(p.items, g.aggregateItem()), true
		for g.oneIn(4) {
			p.items = append(p.items, g.aggregateItem())
		}
	case g.oneIn(3):
		p.distinct, p.grouped = true, true
	}
	old := g.pick(node)
	if old == "" || g.depth > 0 || !g.oneIn(4) || slices.ContainsFunc(p.items, func(i item) bool { return i.name == old }) {
		return
	}
	at := g.IntN(len(p.items))
	if g.oneIn(2) {
		at, p.items = len(p.items), append(p.items, item{variable: variable{kind: opaque}, expr: g.of(old+" {.s}", "{s: "+old+".s}", "toLower("+old+".s)")})
	}
	p.items[at].name, p.ambiguous = spelled(old, g.name()), p.items[at].kind != opaque
	g.corrections = append(g.corrections, redefinedName)
	for i := range p.items {
		p.items[i].repeatable = p.items[i].repeatable && p.grouped
	}
}

// orderBy draws ORDER BY, and returns its columns. With SKIP or LIMIT it has them all, so that there are no ties.
func (g *generator) orderBy(p *projection) (text string, columns []int) {
	columns = g.Perm(len(p.items))
	limit := g.of(" LIMIT "+strconv.Itoa(1+g.IntN(5)), " SKIP 1 LIMIT $two", " SKIP $one")
	if g.oneIn(2) || g.writes { // the ids of new nodes depend on the order of rows
		columns, limit = columns[:1+g.IntN(len(columns))], ""
	}
	var keys []string
	for _, at := range columns {
		item := p.items[at]
		key := item.name
		switch {
		case !item.repeatable || g.oneIn(3):
		case g.oneIn(4) && !p.ambiguous:
			key = "-(" + spelled(item.expr, key) + ")"
		default:
			key = spelled(item.expr, key)
		}
		keys = append(keys, key+g.of("", "", " DESC"))
	}
	return " ORDER BY " + strings.Join(keys, ", ") + limit, columns
}

// passOn draws the items that pass variables on, some under new names.
func (g *generator) passOn() *projection {
	p := &projection{}
	for _, v := range g.scope {
		switch {
		case v.kind == nodes || g.oneIn(4):
		case g.oneIn(4) || g.depth > 0:
			p.items = append(p.items, item{variable: variable{g.name(), v.kind}, expr: v.name})
		default:
			p.items = append(p.items, item{variable: v, expr: v.name})
		}
	}
	return p
}

func (g *generator) with() string {
	if g.oneIn(5) && len(g.scope) > 0 {
		return "WITH *" + g.where()
	}
	p, sorting := g.passOn(), ""
	if g.oneIn(4) || g.unusual(2) || len(p.items) == 0 {
		for g.oneIn(3) {
			p.items = append(p.items, g.integerItem())
		}
		if g.group(p); g.oneIn(3) {
			sorting, _ = g.orderBy(p)
		} else if name := g.pick(node); name != "" && g.oneIn(5) {
			p.items = append(p.items, item{variable: variable{g.name(), nodes}, expr: "collect(" + name + ")"})
		}
	}
	var conditions []string
	if item := p.items[g.IntN(len(p.items))]; item.repeatable && !p.ambiguous {
		if conditions = append(conditions, spelled(item.expr, item.name)+g.of(" > 0", " <> 1")); item.aggregate {
			g.corrections = append(g.corrections, repeatedAggregate)
		} else if p.grouped && sorting != "" {
			g.corrections = append(g.corrections, repeatedAfterSort)
		}
	}
	g.scope = p.columns()
	return "WITH " + p.String() + sorting + g.where(conditions...)
}

func (p *projection) columns() (list []variable) {
	for _, item := range p.items {
		list = append(list, item.variable)
	}
	return list
}

// returns draws the last clause. It shows entities by their property id, which is the same in every copy of a graph.
func (g *generator) returns() string {
	p, sorting := &projection{}, ""
	shown := map[kind]string{node: "#.id", relationship: "#.id", path: "[e IN nodes(#) | e.id]", relationships: "[e IN # | e.id]", nodes: "size(#)", integer: "#", row: "#", opaque: "#"}
	if g.oneIn(5) || g.showAll {
		for _, v := range g.scope {
			p.items = append(p.items, item{variable: variable{g.name(), integer}, expr: strings.ReplaceAll(shown[v.kind], "#", v.name)})
		}
	}
	for range g.IntN(3) {
		p.items = append(p.items, g.integerItem())
	}
	if g.group(p); g.oneIn(3) {
		sorting, g.sorted = g.orderBy(p)
	}
	return "RETURN " + p.String() + sorting
}
