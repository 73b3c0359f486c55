package plan

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// start chooses the cheapest node or relationship to start from. It returns false if all nodes are known.
//
// The labels and conditions of later clauses may find that start faster, but do not choose it: that is left to the search for a join order.
func (o *ordering) start() bool {
	own := o.upTo(o.lastPart)
	nodes := o.pattern.Nodes
	if o.lastPart < len(o.parts)-1 && !o.parts[0].copied { // a semi-join is not written
		nodes = o.unknownAsWritten()
	}
	chosen, op, cost := own.cheapest(nodes)
	if chosen == nil {
		return false
	}
	if scan, r := own.relationshipStart(cost); scan != nil {
		if own != o {
			scan, _ = o.relationshipAccess(r)
		}
		o.startAtRelationship(r, scan)
		return true
	}
	node := o.pattern.Nodes[slices.IndexFunc(o.pattern.Nodes, func(n *bind.Node) bool { return n.Symbol == chosen.Symbol })]
	if own != o || node != chosen {
		op, _ = o.access(node)
	}
	o.startAt(node, op)
	return true
}

// unknownAsWritten returns the nodes that the current part has still to find, with only its own labels.
func (o *ordering) unknownAsWritten() []*bind.Node {
	pattern := o.parts[o.lastPart].pattern
	if pattern == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(pattern.Nodes), func(n *bind.Node) bool { return n.Bound || o.known[n.Symbol] })
}

// cheapest returns the unknown node with the fewest candidates and how to find them, or nil.
func (o *ordering) cheapest(nodes []*bind.Node) (best *bind.Node, bestOp Op, cost float64) {
	// From each candidate that passes its conditions a whole search begins, which costs more than finding them.
	searches := slices.ContainsFunc(o.pattern.Relationships, func(r *bind.Relationship) bool { return r.Body != nil || r.Max < 0 })
	for _, node := range nodes {
		if o.visited[node] || o.clause[node.Symbol] > o.lastPart {
			continue
		}
		op, c := o.access(node)
		if _, scans := op.(*LabelScan); searches && (scans || isAll(op)) && o.sought(node, "") != nil {
			c *= equalShare
		}
		if scan, ok := op.(*IndexScan); ok && !o.rejectsNull(node.Symbol, scan.Keys[0]) {
			c /= spanShare // a page's cursor only implies this range, which may hold everything
		}
		if best == nil || o.rules.has(RuleStartByCounts) && c < cost {
			best = node
			bestOp = op
			cost = c
		}
	}
	return best, bestOp, cost
}

func (o *ordering) startAt(node *bind.Node, op Op) {
	if scan, ok := op.(*LabelScan); ok {
		scan.Sought = o.sought(node, scan.Label)
	}
	label := scanned(op)
	if join := o.hashJoin(node, op); join != nil && (len(o.ops) > 0 || o.preceded || o.varies(join.Probe)) && !hinted(op) {
		op = join
	}
	op = o.guardedSeeks(node, op)
	if is[*Choose](op) {
		label = "" // its seeks may use another
	}
	o.ops = append(o.ops, op)
	o.steps = append(o.steps, step{node: node})
	o.bindNodeBy(node, label)
}

func hinted(op Op) bool {
	scan, ok := op.(*LabelScan)
	return ok && scan.Hinted
}

func (o *ordering) startAtRelationship(r *bind.Relationship, scan Op) {
	o.ops = append(o.ops, scan)
	o.steps = append(o.steps, step{relationship: r, starts: true})
	o.takeEnds(r, o.distinctFrom(r))
}

// relationshipFactor is the cost of starting at a relationship relative to a node.
const relationshipFactor = 1.5

// relationshipStart returns the cheapest relationship pattern to start from, by its id, a scan of its types or an index, or nil
// if starting at a node costs less.
func (o *ordering) relationshipStart(nodeCost float64) (Op, *bind.Relationship) {
	var best Op
	var of *bind.Relationship
	try := func(r *bind.Relationship, op Op, count, against float64) {
		if cost := relationshipFactor * count; cost < against {
			best = op
			of = r
			nodeCost = cost
		}
	}
	for _, r := range o.pattern.Relationships {
		if o.done[r] || r.Bound || r.Variable || r.Shortest != ast.ShortestNone || o.visited[r.Left] || o.visited[r.Right] || o.clause[r.Symbol] > o.lastPart {
			continue
		}
		if id, element := o.knownID(r.Symbol); id != nil {
			return &RelationshipByID{Relationship: r, Value: id, Element: element}, r
		}
		if list, element := o.listedIDs(r.Symbol); list != nil {
			try(r, &RelationshipByID{Relationship: r, Value: list, Element: element, List: true}, lengthOf(list), nodeCost)
		}
		scan, count := o.typeScan(r)
		if scan == nil {
			continue
		}
		if o.rules.has(RuleTypeScan) {
			try(r, scan, count, nodeCost)
		}
		if op, rows := o.relationshipSeek(scan, count); op != nil {
			try(r, op, rows, nodeCost*(1+count/max(1, o.stats.nodes())))
		}
	}
	return best, of
}

// relationshipAccess returns the cheapest way to start at a relationship and the estimated number of candidates, or nil.
func (o *ordering) relationshipAccess(r *bind.Relationship) (Op, float64) {
	return o.cautiousAccess(r.Symbol, func(o *ordering) (Op, float64) { return o.cheapestRelationshipAccess(r) })
}

func (o *ordering) cheapestRelationshipAccess(r *bind.Relationship) (Op, float64) {
	if id, element := o.knownID(r.Symbol); id != nil {
		return &RelationshipByID{Relationship: r, Value: id, Element: element}, 1
	}
	if list, element := o.listedIDs(r.Symbol); list != nil {
		return &RelationshipByID{Relationship: r, Value: list, Element: element, List: true}, lengthOf(list)
	}
	scan, count := o.typeScan(r)
	if op, rows := o.relationshipSeek(scan, count); op != nil {
		return op, rows
	}
	if scan == nil || !o.rules.has(RuleTypeScan) {
		return nil, 0
	}
	return scan, count
}

// typeScan returns the scan of a relationship pattern's types and the number of relationships, or nil if the pattern
// does not have a plain list of types.
func (o *ordering) typeScan(r *bind.Relationship) (*TypeScan, float64) {
	names, plain := ast.Disjunction(r.Types)
	if !plain || len(names) == 0 {
		return nil, 0
	}
	scan := &TypeScan{Relationship: r}
	count := 0.0
	seen := map[string]bool{}
	for _, name := range names {
		if seen[name.Text] {
			continue
		}
		seen[name.Text] = true
		scan.Types = append(scan.Types, name.Text)
		count += o.stats.typ(name.Text)
	}
	return scan, count
}

// access returns the cheapest way to find the candidates for a node, and their estimated number.
func (o *ordering) access(node *bind.Node) (Op, float64) {
	return o.cautiousAccess(node.Symbol, func(o *ordering) (Op, float64) { return o.cheapestAccess(node) })
}

func (o *ordering) cheapestAccess(node *bind.Node) (Op, float64) {
	if id, element := o.knownID(node.Symbol); id != nil {
		return &NodeByID{Node: node, Value: id, Element: element, Start: startAt(o.pattern, node)}, byIDCost
	}
	cost := o.stats.nodes()
	var op Op = &AllNodes{Node: node, Start: startAt(o.pattern, node)}
	names := labels(node)
	for _, name := range names {
		count := o.stats.label(name)
		if o.rules.has(RuleLabelScan) && (count < cost || isAll(op)) {
			op = &LabelScan{Node: node, Label: name}
			cost = count
		}
		if index, c := o.index(ofNode(node), name, count); index != nil && c < cost {
			op, cost = index, c
		}
	}
	op = o.safestSeek(op, ofNode(node), names...)
	if list, element := o.listedIDs(node.Symbol); list != nil && (isScan(op) || lengthOf(list) < cost) {
		return &NodeByID{Node: node, Value: list, Element: element, List: true, Start: startAt(o.pattern, node)}, min(lengthOf(list), cost)
	}
	if union, c := o.unionSeek(node, cost); union != nil {
		return union, c
	}
	if o.rules.has(RuleLabelScan) && dynamicShare*o.stats.nodes() < cost {
		if scan := o.dynamicScan(node); scan != nil {
			return scan, dynamicShare * o.stats.nodes()
		}
	}
	return op, cost
}

// sought returns how an index on one property would be scanned for a node, preferably for an equal value, or nil. A volatile
// condition has no fixed value to look for.
func (o *ordering) sought(node *bind.Node, label string) (best *IndexScan) {
	if o.query.Volatile {
		return nil
	}
	for _, c := range o.filters {
		for _, of := range o.requires(c) {
			if of.symbol != node.Symbol {
				continue
			}
			op := &IndexScan{Node: node, Over: label, Keys: []string{of.key}}
			if value := o.equal(node.Symbol, of.key); value != nil {
				op.Equal = []ast.Expr{value}
				return op
			}
			o.narrow(op, of.key)
			if best == nil && op.In == nil && len(op.used()) > 0 {
				best = op
			}
		}
	}
	return best
}

// dynamicScan returns the scan of a node's first dynamic label, with the properties whose values are known, or nil.
func (o *ordering) dynamicScan(node *bind.Node) Op {
	for _, e := range node.Labels {
		for _, term := range ast.Terms(e) {
			label, ok := term.(*ast.LabelDynamic)
			if !ok || label.Any {
				continue
			}
			scan := &DynamicScan{Node: node, Label: label, Start: startAt(o.pattern, node)}
			for _, c := range o.filters {
				for _, of := range o.requires(c) {
					if value := o.equal(node.Symbol, of.key); of.symbol == node.Symbol && value != nil && o.rules.has(RuleIndexSeek) {
						scan.Keys = append(scan.Keys, of.key)
						scan.Values = append(scan.Values, value)
					}
				}
			}
			return scan
		}
	}
	return nil
}

// byIDCost makes a lookup by id win over everything else.
const byIDCost = -2

// knownID returns the known value that a condition wants for id(x) or elementId(x), or nil.
func (o *ordering) knownID(x *bind.Symbol) (id ast.Expr, element bool) {
	if !o.rules.has(RuleNodeByID) {
		return nil, false
	}
	for _, c := range o.filters {
		b, ok := c.expr.(*ast.Binary)
		if !ok || b.Operator != ast.OpEqual {
			continue
		}
		for _, side := range [2][2]ast.Expr{{b.Left, b.Right}, {b.Right, b.Left}} {
			if element, ok := o.isID(side[0], x); ok && o.computable(side[1]) {
				return side[1], element
			}
		}
	}
	return nil, false
}

// isID reports whether an expression is id(x) or elementId(x).
func (p *planner) isID(e ast.Expr, x *bind.Symbol) (element, ok bool) {
	call, isCall := e.(*ast.FunctionCall)
	if !isCall || len(call.Args) != 1 {
		return false, false
	}
	v, isVariable := call.Args[0].(*ast.Variable)
	if !isVariable || p.ref(v) != x {
		return false, false
	}
	switch name := call.FullName(); {
	case strings.EqualFold(name, "id"):
		return false, true
	case strings.EqualFold(name, "elementId"):
		return true, true
	}
	return false, false
}

// scanned returns the label by which an operator finds nodes.
func scanned(op Op) string {
	switch o := op.(type) {
	case *LabelScan:
		return o.Label
	case *TypedIndexScan:
		return o.Scan.Over
	case *IndexScan:
		return o.Over
	}
	return ""
}

func startAt(pattern *bind.Pattern, node *bind.Node) Start {
	return Start{Joined: slices.ContainsFunc(pattern.Relationships, func(r *bind.Relationship) bool { return r.Left == node || r.Right == node })}
}

func isAll(op Op) bool { _, ok := op.(*AllNodes); return ok }

// labels returns the labels that a node must have.
func labels(node *bind.Node) []string {
	var list []string
	for _, e := range node.Labels {
		for _, term := range ast.Terms(e) {
			if name, ok := term.(*ast.LabelName); ok {
				list = append(list, name.Text)
			}
		}
	}
	return list
}

// computable reports whether an expression can be evaluated before the next node is found.
func (o *ordering) computable(e ast.Expr) bool {
	for _, symbol := range o.needs(e) {
		if !o.known[symbol] {
			return false
		}
	}
	return true
}
