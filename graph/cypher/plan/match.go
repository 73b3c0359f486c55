package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// ordering plans one query graph.
type ordering struct {
	*planner
	*queryGraph
	// owned holds the symbols that the pattern binds; known those of them, and of earlier clauses, that have a value.
	owned   map[*bind.Symbol]bool
	known   map[*bind.Symbol]bool
	filters []*condition
	ops     Pipeline
	done    map[*bind.Relationship]bool
	visited map[*bind.Node]bool
	taken   []*bind.Relationship
	// constrained holds the shortest paths with conditions on them.
	constrained []*bind.PathUse
	// writtenChecks are the conditions as the written order checks them. Only another order has them.
	writtenChecks []*condition
	// steps are the decisions so far. Only elements of the parts up to lastPart are chosen.
	steps    []step
	lastPart int
	// alternative is true for one look-up of a union.
	alternative bool
}

func (p *planner) ordering(pattern *bind.Pattern, where []ast.Expr) *ordering {
	return p.orderingOf(single(pattern, where))
}

func (p *planner) orderingOf(q *queryGraph) *ordering {
	o := &ordering{
		planner: p, queryGraph: q, owned: map[*bind.Symbol]bool{}, known: map[*bind.Symbol]bool{},
		done: map[*bind.Relationship]bool{}, visited: map[*bind.Node]bool{},
	}
	o.collectOwned()
	for i := range q.parts {
		o.gather(i)
	}
	return o
}

// asWritten plans clause after clause. Each begins at its cheapest node, and follows relationships in the order of the text.
func (o *ordering) asWritten() Pipeline {
	o.begin()
	o.obeyHints()
	if o.pattern.Selector != nil {
		return o.selected()
	}
	for o.lastPart = range o.parts {
		o.expandAll()
		for o.start() {
			o.expandAll()
		}
		if o.lastPart < len(o.parts)-1 {
			o.recheck(o.lastPart)
		}
	}
	return o.end()
}

// begin checks what is known before the pattern.
func (o *ordering) begin() {
	if len(o.pattern.Dynamic) > 0 {
		o.ops = append(o.ops, &NameLabels{o.pattern.Dynamic})
	}
	o.findConstrained()
	o.placeGuards()
	o.placeFilters(false)
	for _, node := range o.pattern.Nodes {
		if node.Bound {
			o.ops = append(o.ops, &CheckNode{node})
			o.bindNode(node)
		}
	}
}

// end builds the paths, and checks the remaining conditions. counts is the operator for the rest of the pattern, if there is one.
func (o *ordering) end(counts ...Op) Pipeline {
	for _, path := range o.pattern.Paths {
		if o.lacksPath(path) {
			o.buildPath(path)
		}
	}
	for _, path := range o.constrained {
		o.take(path.Relationships[0], o.pathConditions(path))
	}
	o.placeFilters(true)
	o.dropUnreadPaths()
	o.dropUnusedLists()
	o.ops = append(o.ops, counts...)
	o.recheck(len(o.parts))
	return o.ops
}

// dropUnusedLists marks the relationship lists that have no name, are in no path and are not compared with others, so
// that they need not be built.
func (o *ordering) dropUnusedLists() {
	needed := map[*bind.Relationship]bool{}
	for _, op := range o.ops {
		for _, r := range slices.Concat(uniqueOf(op), listsRead(op)) {
			needed[r] = true
		}
	}
	for _, op := range o.ops {
		if v, ok := op.(*VarExpand); ok {
			v.Unlisted = v.Relationship.Symbol.Name == "" && !needed[v.Relationship]
		}
	}
}

// listsRead returns the relationship patterns whose matches an operator goes through again.
func listsRead(op Op) []*bind.Relationship {
	switch o := op.(type) {
	case *BuildPath:
		return o.Path.Relationships
	case *ListGroups:
		return []*bind.Relationship{o.Relationship}
	case *CheckRepetitions:
		return []*bind.Relationship{o.Relationship}
	}
	return nil
}

// uniqueOf returns the relationships that an operator must not match again.
func uniqueOf(op Op) []*bind.Relationship {
	switch o := op.(type) {
	case *Expand:
		return o.Unique
	case *VarExpand:
		return o.Unique
	case *PrunedExpand:
		return o.Unique
	case *Repeat:
		return o.Unique
	case *TakeList:
		return o.Unique
	case *ShortestPath:
		return o.Unique
	case *TakeRelationship:
		return o.Unique
	}
	return nil
}

func (o *ordering) collectOwned() {
	for _, node := range o.pattern.Nodes {
		if !node.Bound {
			o.owned[node.Symbol] = true
		}
	}
	for _, relationship := range o.pattern.Relationships {
		if !relationship.Bound {
			o.owned[relationship.Symbol] = true
		}
		for _, group := range relationship.Groups {
			o.owned[group.List] = true
		}
	}
	for _, path := range o.pattern.Paths {
		if path.Symbol != nil {
			o.owned[path.Symbol] = true
		}
	}
}

// bindNode notes that a node has a value, and adds a check of its labels.
func (o *ordering) bindNode(node *bind.Node) { o.bindNodeBy(node, "") }

// bindNodeBy is bindNode for a node that was found by one of its labels, or "".
func (o *ordering) bindNodeBy(node *bind.Node, label string) {
	o.visited[node] = true
	if !hasOnlyLabel(node, label) {
		o.ops = append(o.ops, &NodeFilter{node})
	}
	o.markKnown(node.Symbol)
}

// hasOnlyLabel reports whether a pattern requires no other label of a node.
func hasOnlyLabel(node *bind.Node, label string) bool {
	for _, e := range node.Labels {
		name, ok := e.(*ast.LabelName)
		if !ok || name.Text != label {
			return false
		}
	}
	return true
}

func (o *ordering) markKnown(symbol *bind.Symbol) {
	o.known[symbol] = true
	if o.rules.has(RulePushFilters) {
		o.placeFilters(false)
		o.buildFilteredPaths()
	}
}

// expandAll follows relationships as long as one has a known node.
func (o *ordering) expandAll() {
	for {
		next := o.nextRelationship()
		if next == nil {
			return
		}
		o.take(next, nil)
	}
}

func (o *ordering) nextRelationship() *bind.Relationship {
	var best *bind.Relationship
	rank := 100
	for _, r := range o.pattern.Relationships {
		if o.done[r] || o.isConstrained(r) || o.clause[r.Symbol] > o.lastPart {
			continue
		}
		at := o.rank(r)
		if at < rank {
			best, rank = r, at
		}
	}
	return best
}

// rank returns the priority of a relationship; lower ones are followed first, and 100 cannot be followed yet.
func (o *ordering) rank(r *bind.Relationship) int {
	left, right := o.visited[r.Left], o.visited[r.Right]
	switch {
	case r.Bound && !r.Variable:
		return 0
	case !left && !right:
		return 100
	case r.Shortest != ast.ShortestNone && !(left && right):
		if o.spreads(r) {
			return 6
		}
		return 100
	case !o.rules.has(RuleExpandInto):
		return 3
	case left && right && !r.Variable:
		return 1
	case !r.Variable:
		return 3
	case left && right:
		return 4
	}
	return 5
}

// take follows a relationship from a known node; conditions are those on a shortest path.
func (o *ordering) take(r *bind.Relationship, conditions *PathConditions) {
	if r.Body != nil {
		o.startAtMentioned(r, o.pattern.Nodes)
	}
	o.seekOtherEnd(r)
	unique := o.distinctFrom(r)
	o.steps = append(o.steps, step{relationship: r})
	if r.Bound && !r.Variable {
		o.takeEnds(r, unique)
		return
	}
	e := Expand{Relationship: r, From: r.Left, To: r.Right, Unique: unique}
	e.Into = o.visited[r.Left] && o.visited[r.Right]
	if !o.visited[r.Left] {
		e.From = r.Right
		e.To = r.Left
		e.Reversed = true
	}
	e.Direction = direction(r.Direction, e.Reversed)
	if r.Body != nil {
		o.repeat(e)
		return
	}
	o.ops = append(o.ops, o.expansion(e, conditions))
	o.bindRelationship(r)
	o.bindNodeOnce(e.To)
}

// distinctFrom notes that a relationship is matched now, and returns those that it must differ from.
func (o *ordering) distinctFrom(r *bind.Relationship) []*bind.Relationship {
	o.done[r] = true
	if r.Shortest != ast.ShortestNone { // it takes no part in the uniqueness of relationships
		return nil
	}
	unique := slices.DeleteFunc(slices.Clone(o.taken), func(other *bind.Relationship) bool { return o.clause[other.Symbol] != o.clause[r.Symbol] })
	if !o.pattern.Repeatable {
		o.taken = append(o.taken, r)
	}
	return unique
}

// takeEnds binds the nodes of a known relationship.
func (o *ordering) takeEnds(r *bind.Relationship, unique []*bind.Relationship) {
	o.ops = append(o.ops, &TakeRelationship{r, o.visited[r.Left], o.visited[r.Right], unique})
	o.bindRelationship(r)
	o.bindNodeOnce(r.Left)
	o.bindNodeOnce(r.Right)
}

func (o *ordering) expansion(e Expand, conditions *PathConditions) Op {
	switch {
	case e.Relationship.Shortest != ast.ShortestNone:
		return o.shortestPath(e, conditions, nil)
	case e.Relationship.Bound:
		return &TakeList{e}
	case e.Relationship.Variable:
		return o.varExpand(e, nil)
	}
	return &e
}

func (o *ordering) bindRelationship(r *bind.Relationship) {
	if !r.Bound {
		o.markKnown(r.Symbol)
	}
}

func (o *ordering) bindNodeOnce(node *bind.Node) {
	if !o.visited[node] {
		o.bindNode(node)
	}
}

func direction(d ast.Direction, reversed bool) graph.Direction {
	switch {
	case d == ast.DirectionBoth:
		return graph.Both
	case (d == ast.DirectionRight) != reversed:
		return graph.Outgoing
	}
	return graph.Incoming
}
