package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// HashJoin is a scan that passes on only the nodes whose key may equal a value of the incoming row, in the order of the scan.
// The condition is checked again. It builds its table once a few rows have come.
type HashJoin struct {
	// Scan is a *LabelScan or *AllNodes.
	Scan Op
	Node *bind.Node
	// The key is the node's Property, or else Key, which reads nothing but the node.
	Property string
	Key      ast.Expr
	Probe    ast.Expr
	// Eager says that enough rows will come to build the table at the first.
	Eager bool
}

func (o *HashJoin) line() string {
	key := name(o.Node.Symbol) + "." + o.Property
	if o.Key != nil {
		key = ast.String(o.Key)
	}
	text := "HashJoin " + name(o.Node.Symbol)
	if label := scanned(o.Scan); label != "" {
		text += ":" + label
	}
	return text + " " + key + " = " + ast.String(o.Probe)
}

// minHashed is the number of nodes from which a table pays.
const minHashed = 64

// hashJoin returns the join that can replace the scan for a node, or nil. It prefers a value that differs between rows.
func (o *ordering) hashJoin(node *bind.Node, scan Op) (best *HashJoin) {
	if !o.rules.has(RuleHashJoin) || o.merging || !isScan(scan) {
		return nil
	}
	try := func(join HashJoin) {
		if o.computable(join.Probe) && !searches(join.Probe) && (best == nil || !o.varies(best.Probe) && o.varies(join.Probe)) {
			join.Scan = scan
			join.Node = node
			best = &join
		}
	}
	for _, c := range o.filters {
		if c.drawn || c.test != nil && o.draws(c.test.Test.Value) {
			continue
		}
		if c.test != nil && c.test.Symbol == node.Symbol {
			try(HashJoin{Property: c.test.Test.Key, Probe: c.test.Test.Value})
		}
		b, ok := c.expr.(*ast.Binary)
		if !ok || b.Operator != ast.OpEqual {
			continue
		}
		for _, sides := range [2][2]ast.Expr{{b.Left, b.Right}, {b.Right, b.Left}} {
			if of, key := o.propertyOf(sides[0]); of == node.Symbol {
				try(HashJoin{Property: key, Probe: sides[1]})
			} else if o.readsOnly(sides[0], node.Symbol) && !searches(sides[0]) {
				try(HashJoin{Key: sides[0], Probe: sides[1]})
			}
		}
	}
	if best == nil {
		return nil
	}
	count := o.stats.nodes()
	if label := scanned(scan); label != "" {
		count = o.stats.label(label)
	}
	if count < minHashed {
		return nil
	}
	best.Eager = o.followsWholeScan()
	return best
}

// minEagerRows is the number of rows for which a table is cheaper than a scan for each.
const minEagerRows = 3

// followsWholeScan reports whether the next operator gets a row for each of several nodes, and no LIMIT ends that.
func (o *ordering) followsWholeScan() bool {
	c := o.consumer
	if len(o.ops) == 0 || c == nil || c.Limit != nil && !c.Aggregating {
		return false
	}
	scan, ok := o.ops[len(o.ops)-1].(*LabelScan)
	return ok && o.stats.label(scan.Label) >= minEagerRows
}

// varies reports whether an expression may differ between rows.
func (p *planner) varies(e ast.Expr) bool { return len(p.used(e, nil)) > 0 || p.readsSlots(e) }

// readsOnly reports whether an expression reads a symbol, and nothing else that differs between rows.
func (p *planner) readsOnly(e ast.Expr, symbol *bind.Symbol) bool {
	return slices.Equal(p.used(e, nil), []*bind.Symbol{symbol}) && !p.readsSlots(e)
}
