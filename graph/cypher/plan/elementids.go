package plan

import "github.com/hivellm/nexus/graph/cypher/ast"

// withStoredElementIDs adds the storedElementIDs of some conditions to them.
func (p *planner) withStoredElementIDs(list []ast.Expr) []ast.Expr {
	for _, e := range list {
		if stored := p.storedElementIDs(e); stored != nil {
			list = append(list, stored)
		}
	}
	return list
}

// seeksOneID reports whether the first property of a scan has one value, but for the form of its element id.
func (p *planner) seeksOneID(op *IndexScan) bool {
	return len(op.Equal) == 0 && p.query.BothForms[op.In]
}

// storedElementIDs returns a condition that follows from `l.target = elementId(n)` or `l.target IN ids`, and that an index can answer:
// the property is one of the two forms of an id. It returns nil for any other condition.
func (p *planner) storedElementIDs(e ast.Expr) ast.Expr {
	x, ok := e.(*ast.Binary)
	if !ok || x.Operator != ast.OpEqual && x.Operator != ast.OpIn || p.draws(e) {
		return nil
	}
	for _, side := range [...]ast.Expr{x.Left, x.Right} {
		stored, ok := side.(*ast.Property)
		if forms := p.query.FormsOf[side]; ok && forms != nil && (side == x.Left || x.Operator == ast.OpEqual) {
			return binary(x, ast.OpIn, new(*stored), forms)
		}
	}
	return nil
}

// seekLaterKeys lets the properties after a stored element id restrict a scan, as they would if it had one form.
func (o *ordering) seekLaterKeys(op *IndexScan) {
	few := o.query.BothForms[op.In] // two long lists would need a seek for each pair
	for _, key := range op.Keys[op.fixed():] {
		value, list := o.equal(op.symbol(), key), o.in(op.symbol(), key)
		switch {
		case value != nil:
			list = &ast.ListLiteral{Span: value.Pos(), Items: []ast.Expr{value}}
		case o.query.BothForms[list]:
		case list != nil && few:
			few = false
		default:
			o.narrowRange(op, key)
			return
		}
		op.Then = append(op.Then, list)
	}
}
