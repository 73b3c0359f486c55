package plan

import (
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// CountBranches pushes an aggregation below expansions. It counts the matches of the parts of a pattern that hang like trees on
// its known nodes, and of which the aggregation reads nothing. It passes on each row that has matches once, and the Aggregate
// that follows takes it that often.
type CountBranches struct {
	Branches []*Branch
	// Exists is true if only one match is needed.
	Exists bool
	// Marked are counted elements whose slots get some value, for an aggregate that only asks whether they are null.
	Marked []*bind.Symbol
}

// Branch is a relationship with everything beyond it. What it finds from a node does not depend on the row, and can be remembered.
type Branch struct {
	// Unique is empty unless From is known. Then it has the known relationships that the branch could match again.
	Expand
	// Node checks the far node, once for each. If a condition reads the relationship or the near node, Edge has all checks
	// instead, in the order in which an Expand's rows would meet them.
	Edge, Node Pipeline
	// Recheck has those of the checks whose errors count if the relationship is part of a whole match.
	Recheck Pipeline
	// Counted is a property of the far node that an aggregate counts, or "".
	Counted  string
	Branches []*Branch
	// Avoids are known nodes that the far node must not be. From is known then.
	Avoids []*bind.Node
	// Pair is set in the first of two branches that depend on each other.
	Pair *Pairing
	// Once says that each row has another From, so that its count is not worth remembering.
	Once bool
}

// Weight says how an aggregate takes a row that stands for several.
type Weight uint8

// The weights.
const (
	// WeightRepeat adds the arguments that often, and WeightOnce once.
	WeightRepeat Weight = iota
	WeightOnce
	// WeightCount counts the rows if the argument is not null, WeightRows in any case, and WeightCounted those whose branch has
	// its Counted property.
	WeightCount
	WeightRows
	WeightCounted
)

func (o *CountBranches) line() string {
	var parts []string
	eachBranch(o.Branches, func(b *Branch) {
		text := strings.TrimSpace(b.text(""))
		for _, op := range slices.Concat(b.Edge, b.Node) {
			if _, labels := op.(*NodeFilter); !labels {
				_, details, _ := strings.Cut(op.line(), " ")
				text += " {" + details + "}"
			}
		}
		parts = append(parts, text+b.exclusions())
	})
	if o.Exists {
		return "ExistsBranches " + strings.Join(parts, ", ")
	}
	return "CountBranches " + strings.Join(parts, ", ")
}

func eachBranch(list []*Branch, visit func(*Branch)) {
	for _, b := range list {
		visit(b)
		eachBranch(b.Branches, visit)
	}
}

// counting decides which elements of a query graph can be counted instead of listed.
type counting struct {
	*costModel
	// listed are the elements that the consumer reads, or that have what a branch cannot check; all if nothing can be counted.
	listed elements
	// counted is the property of the first aggregate count(node.key), which a branch may have.
	counted property
	// target is the projection that gets the counts.
	target *bind.Project
	// separations has an entry for each condition, or nil.
	separations []*separation
	// searching is set if another condition has a pattern or a loop. Its cost is a guess, so no pair may put a cheap condition behind it.
	searching bool
}

func (m *costModel) counting() counting {
	k := counting{costModel: m, listed: m.all}
	c := m.consumer
	if m.distant != nil {
		c = m.distant.Project
	}
	if !m.rules.has(RulePushAggregates) || m.query.Volatile || c == nil || !c.Aggregating && !c.Distinct {
		return k
	}
	k.listed, k.target = m.bound, c
	if m.distant != nil {
		k.listed |= m.readBetween()
	}
	read := func(e ast.Expr) { k.listed |= m.elementsOf(m.used(e, nil)) }
	for _, item := range c.Items {
		read(item.Expr)
	}
	for _, a := range c.Aggregates {
		switch of, key := k.countedBy(a); {
		case of != nil && key == "":
		case of != nil && m.distant == nil && (k.counted.symbol == nil || k.counted == property{of, key}):
			k.counted = property{of, key}
		default:
			for _, e := range a.Args {
				read(e)
			}
		}
	}
	for _, w := range m.weighed {
		s := m.separationOf(w.condition)
		k.separations = append(k.separations, s)
		k.searching = k.searching || s == nil && (searches(w.reads()) || loopsOverList(w.reads()))
		if e := w.reads(); m.readsSlots(e) || slices.ContainsFunc(m.used(e, nil), func(s *bind.Symbol) bool { return m.bits[s] == 0 }) {
			k.listed |= w.needs // it depends on the row
		}
	}
	for _, l := range m.links {
		if l.Variable {
			k.listed |= l.bit
		}
	}
	for _, path := range m.pattern.Paths {
		if path.Symbol != nil {
			k.listed |= m.elementsOf(symbolsOf(path))
		}
	}
	return k
}

// countedBy returns the element that an aggregate counts, with the property if that is of a node; else nil.
func (k *counting) countedBy(a bind.Aggregate) (*bind.Symbol, string) {
	if a.Function.Name != "count" || a.Distinct || len(a.Args) != 1 || k.readsSlots(a.Args[0]) {
		return nil, ""
	}
	if v, ok := a.Args[0].(*ast.Variable); ok && k.owned[k.ref(v)] && k.bits[k.ref(v)] != 0 {
		return k.ref(v), ""
	}
	of, key := k.propertyOf(a.Args[0])
	if k.owned[of] && slices.ContainsFunc(k.pattern.Nodes, func(n *bind.Node) bool { return n.Symbol == of }) {
		return of, key
	}
	return nil, ""
}

// limb is a branch while it is planned.
type limb struct {
	*link
	// from is the side of the link at which it begins, and parent the index of the limb that ends there, or -1.
	from, parent int
	// edge and node are indexes of conditions.
	edge, node []int
	unique     []*bind.Relationship
	// separated are the conditions that avoids and pair stand for.
	separated []int
	avoids    []*bind.Node
	pair      *limbPair
}

func (l *limb) direction() graph.Direction { return direction(l.Direction, l.from == 1) }

func (l *limb) nodes() (from, to *bind.Node) {
	if l.from == 0 {
		return l.Left, l.Right
	}
	return l.Right, l.Left
}

// limbs returns all that is not known as branches, parents first; nil if that is not possible.
func (k *counting) limbs(known elements) (list []limb) {
	if !known.has(k.listed) {
		return nil
	}
	reached := known
	for before := elements(0); before != reached; {
		before = reached
		for i := range k.links {
			l := &k.links[i]
			switch ends := l.ends[0] | l.ends[1]; {
			case reached.has(l.bit), reached&ends == 0:
			case reached.has(ends): // it closes a cycle
				return nil
			default:
				next := limb{link: l}
				if !reached.has(l.ends[0]) {
					next.from = 1
				}
				next.parent = slices.IndexFunc(list, func(p limb) bool { return p.ends[1-p.from] == l.ends[next.from] })
				list = append(list, next)
				reached = reached | l.bit | ends
			}
		}
	}
	if reached != k.all || !k.placeConditions(list, known) || !k.keepUnique(list, known) || !pairsFit(list) {
		return nil
	}
	return list
}

// placeConditions gives each remaining condition to a limb, and returns false if one spans several.
func (k *counting) placeConditions(list []limb, known elements) bool {
	for i, w := range k.weighed {
		if known.has(w.needs) {
			continue
		}
		needs := w.needs | k.elementsOf(k.used(w.reads(), nil)) // with the bound nodes
		if at := slices.IndexFunc(list, func(l limb) bool { return needs == l.ends[1-l.from] }); at >= 0 {
			list[at].node = append(list[at].node, i)
		} else if at := slices.IndexFunc(list, func(l limb) bool { return (l.bit | l.ends[0] | l.ends[1]).has(needs) }); at >= 0 {
			list[at].edge = append(list[at].edge, i)
		} else if k.searching || !k.separate(list, i) {
			return false
		}
	}
	for i := range list {
		if l := &list[i]; len(l.edge) > 0 {
			l.edge = slices.Sorted(slices.Values(append(l.edge, l.node...)))
			l.node = nil
		}
	}
	return true
}

// keepUnique notes the known relationships that the first one of a branch must not be, and pairs the branches that could begin
// with the same one. It returns false if relationships could coincide in any other way.
func (k *counting) keepUnique(list []limb, known elements) bool {
	for i := range list {
		l := &list[i]
		for _, other := range k.links {
			if other.bit == l.bit || k.clause[other.Symbol] != k.clause[l.Symbol] || !Overlap(other.Relationship, l.Relationship) {
				continue
			}
			rival := slices.IndexFunc(list, func(o limb) bool { return o.bit == other.bit })
			if rival >= 0 && !k.searching && k.refinements.has(RuleCountPairs) && pairUp(list, i, rival) != nil {
				continue
			}
			if l.parent >= 0 || !known.has(other.bit) || other.Variable {
				return false
			}
			l.unique = append(l.unique, other.Relationship)
		}
	}
	return true
}

// cost returns what it costs to count all that a partial order lacks; infinity if that is not possible.
func (k *counting) cost(p *partial) (cost float64) {
	list := k.limbs(p.known)
	if list == nil {
		return math.Inf(1)
	}
	passed := make([]float64, len(list)) // how many different far nodes pass their conditions
	sum := func(conditions []int) (share, cost float64) {
		share = 1
		for _, i := range conditions {
			share, cost = share*k.weighed[i].share, cost+share*k.weighed[i].cost
		}
		return share, cost
	}
	for i := range list {
		l := &list[i]
		from, to := l.nodes()
		calls := min(p.rows, k.population[from])
		perCall := float64(expandCost)
		switch {
		case l.parent >= 0:
			calls = passed[l.parent]
		case k.onlyStarts(p): // in the order of their ids, and without a table
			perCall /= 2
		default:
			cost += p.rows * float64(edgeCost*(1+len(l.unique)))
		}
		cost += p.rows * float64(len(l.avoids)) * l.searchCost()
		if l.pair != nil && l.pair.first == i {
			cost += l.pair.cost(list, p.rows, calls)
		}
		edges := calls * l.degree[l.from]
		perEdge := compareCost
		switch {
		case l.measured[l.from] > 0:
			edges = calls * l.measured[l.from]
		case calls < k.population[from]:
			edges = min(calls*l.cautious[l.from], k.population[from]*l.degree[l.from])
		}
		edgeShare, edgeChecks := sum(l.edge)
		nodeShare, nodeChecks := sum(l.node)
		if len(l.node) > 0 || k.counted.symbol == to.Symbol || slices.ContainsFunc(list, func(child limb) bool { return child.parent == i }) {
			perEdge = edgeCost
		}
		reached := min(edges*edgeShare*l.arriving[1-l.from], k.population[to])
		cost += calls*perCall + edges*(perEdge+edgeChecks) + reached*nodeChecks
		passed[i] = reached * nodeShare
	}
	return cost
}

// onlyStarts reports whether the rows of a partial order are the nodes of one scan.
func (k *counting) onlyStarts(p *partial) bool {
	return k.refinements.has(RuleCountPairs) && !k.preceded && k.bound == 0 && p == p.first() && p.last.node != nil && p.last.semi == nil && p.tried >= k.population[p.last.node]
}

// operator returns the operator that counts what an ordering has not found, and notes the weights of the aggregates.
func (k counting) operator(o *ordering, p *partial) *CountBranches {
	list := k.limbs(p.known)
	op := &CountBranches{Exists: ignoresDuplicates(k.target)}
	made := make([]*Branch, len(list))
	for i := range list {
		l := &list[i]
		from, to := l.nodes()
		b := &Branch{Expand: Expand{Relationship: l.Relationship, From: from, To: to, Direction: directionFrom(l.Relationship, from), Reversed: l.from == 1, Unique: l.unique}}
		b.Avoids = l.avoids
		b.Once = k.onlyStarts(p)
		for _, at := range l.separated {
			o.filters[at].placed = true
		}
		if l.pair != nil && l.pair.second == i {
			made[l.pair.first].Pair = l.pair.pairing(made[l.pair.first], b)
		}
		if len(l.edge) > 0 {
			b.Edge = k.checksOf(o, l, l.edge)
		} else {
			b.Node = k.checksOf(o, l, l.node)
		}
		for _, at := range slices.Concat(l.edge, l.node) {
			if c := o.filters[at]; c.undecided {
				c.markMoved()
				c.undecided, b.Recheck = false, append(b.Recheck, c.op())
			}
		}
		if k.counted.symbol == to.Symbol {
			b.Counted = k.counted.key
		}
		made[i] = b
		if l.parent < 0 {
			op.Branches = append(op.Branches, b)
		} else {
			made[l.parent].Branches = append(made[l.parent].Branches, b)
		}
	}
	if k.distant != nil {
		op.Marked = k.marked(p.known)
	} else if !op.Exists {
		o.weights[k.consumer] = k.weightsFor(p.known)
	}
	return op
}

// checksOf places some conditions of a limb: first those of its relationship, then the labels and the conditions of its far node.
func (k *counting) checksOf(o *ordering, l *limb, conditions []int) (ops Pipeline) {
	_, to := l.nodes()
	place := func(far bool) {
		for _, i := range conditions {
			if k.weighed[i].needs.has(l.ends[1-l.from]) == far {
				ops = append(ops, o.place(o.filters[i]))
			}
		}
	}
	place(false)
	if len(to.Labels) > 0 {
		ops = append(ops, &NodeFilter{to})
	}
	place(true)
	return ops
}

func (k *counting) weightsFor(known elements) (list []Weight) {
	for _, a := range k.consumer.Aggregates {
		w := weightOf(a)
		switch of, key := k.countedBy(a); {
		case of != nil && key == "":
			w = WeightRows
		case of != nil && !known.has(k.bits[of]):
			w = WeightCounted
		}
		list = append(list, w)
	}
	return list
}

// OnlyLabels reports whether a branch asks nothing of its far node but labels.
func (b *Branch) OnlyLabels() bool {
	return len(b.Branches) == 0 && b.Counted == "" && !slices.ContainsFunc(b.Node, func(op Op) bool { _, labels := op.(*NodeFilter); return !labels })
}

// Hop returns a branch as a hop, if it is no more than that.
func (b *Branch) Hop() (Hop, bool) {
	return hopOf(&b.Expand), b.OnlyLabels() && len(b.Edge) == 0 && plainLabels(b.To) && plainTypes(b.Relationship)
}
