package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Search holds what a search for paths checks on its way, and how it may proceed.
type Search struct {
	// Step is set for a quantified path of one relationship.
	Step     *Step
	Elements []ElementTest
	// Lengths are upper bounds for the number of relationships, as literals or parameters.
	Lengths []Bound
	// BothEnds lets the search also begin at its known end. SharesTrees says that no condition depends on the row, so that
	// rows with a common end can share the search from there.
	BothEnds, SharesTrees bool

	// decided has the path or list of each condition that no filter checks again. rechecked is true if one of those
	// conditions may fail, so that a Recheck needs the path.
	decided   []*bind.Symbol
	rechecked bool
}

// Step is the body of a quantified path of one relationship. Before checks the node that a step leaves, and After the rest.
type Step struct {
	From, To      *bind.Symbol
	Over          *bind.Relationship
	Before, After Pipeline
}

// searchesInside reports whether conditions may move into searches for paths.
func (p *planner) searchesInside() bool {
	return p.rules.has(RulePrune) && p.rules.has(RulePushFilters)
}

// isStep reports whether the body of a relationship pattern can be a Step.
func isStep(r *bind.Relationship) bool {
	body := r.Body
	return r.Variable && !body.Repeatable && len(body.Relationships) == 1 && len(body.Nodes) == 2
}

// stepOf divides a planned body at its expansion, whose direction it gives to e.
func stepOf(body Repetition, e *Expand) *Step {
	at := slices.IndexFunc(body.Ops, func(op Op) bool { return patternOf(op) != nil })
	inner := body.Ops[at].(*Expand)
	e.Direction = inner.Direction
	return &Step{body.From, body.To, inner.Relationship, body.Ops[:at:at], body.Ops[at+1:]}
}

func (o *ordering) varExpand(e Expand, step *Step) *VarExpand {
	v := &VarExpand{Expand: e, Search: Search{Step: step}}
	o.moveInside(&v.Search, e.Relationship)
	o.chooseEnds(&v.Search, &e)
	return v
}

// moveInside gives a search the conditions on each of its elements, and on its length. Those that it decides alone need no
// filter; the others only cut it short.
func (o *ordering) moveInside(s *Search, r *bind.Relationship) {
	if !o.searchesInside() {
		return
	}
	path := &bind.PathUse{}
	longBody := r.Body != nil && s.Step == nil
	if at := slices.IndexFunc(o.pattern.Paths, func(p *bind.PathUse) bool { return slices.Contains(p.Relationships, r) }); at >= 0 {
		path = o.pattern.Paths[at]
	}
	for _, c := range o.filters {
		if c.placed || c.drawn || c.expr == nil || o.parts[c.part].copied || o.readsSlots(c.expr) {
			continue
		}
		test, list := o.testOfElements(c.expr, path, r)
		total := true
		if list.symbol != nil && o.computable(test.Expr.Where) && (!longBody || !test.Interior) {
			test.Moved, total = true, o.isTotalCondition(test.Expr.Where)
			s.Elements = append(s.Elements, test)
		} else if bound, of := o.lengthBound(c.expr, path, r); of.symbol != nil && !longBody {
			s.Lengths = append(s.Lengths, bound)
			list = of
		} else {
			continue
		}
		if list.exact && (total || !longBody) {
			c.placed = true
			c.undecided = !total
			s.decided = append(s.decided, list.symbol)
			s.rechecked = s.rechecked || !total
		}
	}
}

// chooseEnds lets a search between two known nodes use both.
func (o *ordering) chooseEnds(s *Search, e *Expand) {
	s.BothEnds = e.Into && o.searchesInside() && o.rules.has(RuleBothEnds) && !o.query.Volatile
	s.SharesTrees = s.BothEnds && !o.dependsOnRow(s, e)
}

func (o *ordering) dependsOnRow(s *Search, e *Expand) bool {
	r := e.Relationship
	var own []*bind.Symbol
	var read []ast.Expr
	for _, test := range s.Elements {
		own = append(own, test.Variable)
		read = append(read, test.Expr.Where)
	}
	for _, test := range r.Properties {
		read = append(read, test.Value)
	}
	if s.Step != nil {
		own = append(own, s.Step.From, s.Step.Over.Symbol, s.Step.To)
		for _, c := range o.ordering(r.Body, nil).filters {
			read = append(read, c.reads())
		}
	}
	return len(o.pattern.Dynamic) > 0 || slices.ContainsFunc(e.Unique, func(other *bind.Relationship) bool { return Overlap(r, other) }) ||
		slices.ContainsFunc(read, func(x ast.Expr) bool { return o.readsSlots(x) || len(o.used(x, own)) > 0 })
}

// A search begins at both ends if it may be longFrom relationships long, and a seek is expected to find at most oneNode for the other.
const longFrom, oneNode = 3, 1.05

// seekOtherEnd finds the unknown end of a long relationship pattern first, if that is a single node.
func (o *ordering) seekOtherEnd(r *bind.Relationship) {
	long := r.Variable && !r.Bound && (r.Max < 0 || r.Max >= longFrom) && (r.Body == nil || isStep(r))
	if !long || !o.searchesInside() || !o.rules.has(RuleBothEnds) || o.pattern.Hints != nil {
		return
	}
	for _, node := range [...]*bind.Node{r.Left, r.Right} {
		if o.visited[node] {
			continue
		}
		if op, rows := o.access(node); rows <= oneNode && !isScan(op) && !scansWhole(op) {
			o.startAt(node, op)
		}
	}
}

// searchOf returns the Search of an operator that lists or prunes paths, or nil.
func searchOf(op Op) (*Search, *bind.Relationship) {
	switch o := op.(type) {
	case *VarExpand:
		return &o.Search, o.Relationship
	case *PrunedExpand:
		return &o.Search, o.Relationship
	case *Repeat:
		return &o.Search, o.Relationship
	}
	return nil, nil
}

// usesBeyond is uses, without the conditions that a search has decided.
func (p *planner) usesBeyond(s *Search, symbol *bind.Symbol) int {
	n := p.uses(symbol)
	for _, decided := range s.decided {
		if decided == symbol {
			n--
		}
	}
	return n
}

// readsGroups reports whether anything but the search reads a variable of a quantified path as a list.
func (p *planner) readsGroups(s *Search, r *bind.Relationship) bool {
	return slices.ContainsFunc(r.Groups, func(g bind.Group) bool { return p.usesBeyond(s, g.List) >= 0 }) // nothing declares the list
}

// dropUnreadPaths removes the operators that build what only a search has read.
func (o *ordering) dropUnreadPaths() {
	for i := 0; i < len(o.ops) && o.searchesInside(); i++ {
		s, r := searchOf(o.ops[i])
		if s == nil || s.rechecked {
			continue
		}
		o.ops = slices.DeleteFunc(o.ops, func(op Op) bool {
			switch later := op.(type) {
			case *BuildPath:
				return slices.Contains(later.Path.Relationships, r) && o.usesBeyond(s, later.Path.Symbol) == 0 && slices.Contains(s.decided, later.Path.Symbol)
			case *ListGroups:
				return later.Relationship == r && !o.readsGroups(s, r)
			}
			return false
		})
	}
}

// conditions returns the conditions as they follow the operator in the text of a plan.
func (s *Search) conditions() string {
	text := (&PathConditions{Elements: s.Elements}).text()
	for _, bound := range s.Lengths {
		text += map[bool]string{true: ", length <= ", false: ", length < "}[bound.Inclusive] + ast.String(bound.Value)
	}
	return text
}

// inner returns the pipelines that check a step.
func (s *Search) inner() []*Union {
	if s.Step == nil {
		return nil
	}
	return nonEmpty(s.Step.Before, s.Step.After)
}

func nonEmpty(all ...Pipeline) (list []*Union) {
	for _, p := range all {
		if len(p) > 0 {
			list = append(list, &Union{Parts: []Pipeline{p}})
		}
	}
	return list
}
