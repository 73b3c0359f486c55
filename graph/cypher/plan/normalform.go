package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// The normal form gives the spellings of a condition one shape before anything is priced. All plans of a query share its bound
// form, so whatever changes is copied.

// normalizes reports whether conditions get their normal form.
func (p *planner) normalizes() bool { return p.rules.has(RuleMergeClauses) }

func (p *planner) normalClauses(clauses []bind.Clause) []bind.Clause {
	if !p.normalizes() {
		return clauses
	}
	clauses = slices.Clone(clauses)
	for i, clause := range clauses {
		switch c := clause.(type) {
		case *bind.Match:
			clauses[i] = p.normalMatch(c)
		case *bind.Project:
			if c.Where != nil || len(c.OrderBy) > 0 {
				normal := *c
				normal.Where, normal.OrderBy = conjunction(p.normalConjuncts(c.Where)), p.directKeys(c)
				clauses[i] = &normal
			}
		}
	}
	return clauses
}

// normalMatch returns a MATCH whose conditions are normal, with its labels and types in the pattern.
func (p *planner) normalMatch(m *bind.Match) *bind.Match {
	inline := slices.ContainsFunc(m.Pattern.Nodes, func(n *bind.Node) bool { return len(n.Wheres) > 0 }) ||
		slices.ContainsFunc(m.Pattern.Relationships, func(r *bind.Relationship) bool { return r.Where != nil })
	if !p.normalizes() || m.Search != nil || m.Where == nil && !inline {
		return m
	}
	normal := *m
	normal.Pattern = clonePattern(m.Pattern)
	remaining := func(e ast.Expr) []ast.Expr { return p.absorbLabels(normal.Pattern, p.normalConjuncts(e)) }
	for _, n := range normal.Pattern.Nodes {
		n.Wheres = remaining(conjunction(n.Wheres))
	}
	for _, r := range normal.Pattern.Relationships {
		r.Where = conjunction(remaining(r.Where))
	}
	normal.Where = conjunction(remaining(m.Where))
	return &normal
}

// clonePattern copies a pattern with its nodes and relationships. The bodies of quantified paths stay shared.
func clonePattern(pattern *bind.Pattern) *bind.Pattern {
	c := *pattern
	c.Nodes = nil
	c.Relationships = nil
	c.Paths = nil
	nodes := map[*bind.Node]*bind.Node{}
	relationships := map[*bind.Relationship]*bind.Relationship{}
	for _, n := range pattern.Nodes {
		nodes[n] = new(*n)
		c.Nodes = append(c.Nodes, nodes[n])
	}
	for _, r := range pattern.Relationships {
		own := new(*r)
		own.Left = nodes[r.Left]
		own.Right = nodes[r.Right]
		relationships[r] = own
		c.Relationships = append(c.Relationships, own)
	}
	for _, path := range pattern.Paths {
		own := &bind.PathUse{Symbol: path.Symbol, Nodes: path.Nodes}
		for _, r := range path.Relationships {
			own.Relationships = append(own.Relationships, relationships[r])
		}
		c.Paths = append(c.Paths, own)
	}
	return &c
}

// conjunction joins conditions with AND, in a balanced tree. It is nil for none.
func conjunction(list []ast.Expr) ast.Expr {
	switch len(list) {
	case 0:
		return nil
	case 1:
		return list[0]
	}
	half := (len(list) + 1) / 2
	return binary(list[0], ast.OpAnd, conjunction(list[:half]), conjunction(list[half:]))
}

// binary returns an operation whose errors are reported at a place of the text.
func binary(at ast.Node, operator ast.Operator, left, right ast.Expr) ast.Expr {
	return &ast.Binary{Span: at.Pos(), Operator: operator, Left: left, Right: right}
}

// maxNormalized bounds the parts of a condition that is rewritten, since each step looks at all below it.
const maxNormalized = 512

// normalConjuncts returns the conditions that must all hold for one, which may be nil.
func (p *planner) normalConjuncts(where ast.Expr) (list []ast.Expr) {
	if where == nil || !p.normalizes() {
		return conjuncts(where)
	}
	if p.readsSlots(where) { // such parts are known by their addresses
		return []ast.Expr{where}
	}
	for _, e := range conjuncts(where) {
		parts := 0
		ast.WalkExpr(e, func(ast.Expr) bool { parts++; return parts <= maxNormalized })
		if parts > maxNormalized || p.draws(e) || isConstant(e) {
			list = append(list, e)
		} else if simple := p.simplify(e); p.detachesGuard(e, simple) {
			list = append(append(list, p.beforeGuard(simple)...), e)
		} else if !isBoolean(simple, true) {
			list = append(list, p.comparisons(simple)...)
		}
	}
	return list
}

// beforeGuard returns the terms of a simplified condition before its first guard that cannot fail. They follow from the written
// condition, so they may choose an index beside it.
func (p *planner) beforeGuard(simple ast.Expr) []ast.Expr {
	terms := p.comparisons(simple)
	return terms[:slices.IndexFunc(terms, not(p.isTotalCondition))]
}

// detachesGuard reports whether simplifying a condition leaves a guard without a variable that the condition reads. placeGuards might
// then run it before the pattern, and fail a query that passes as it is written.
func (p *planner) detachesGuard(written, simple ast.Expr) bool {
	if !bind.HasGuard(written) {
		return false
	}
	all := p.used(written, nil)
	return slices.ContainsFunc(p.comparisons(simple), func(term ast.Expr) bool {
		read := p.used(term, nil)
		return bind.HasGuard(term) && slices.ContainsFunc(all, func(s *bind.Symbol) bool { return !slices.Contains(read, s) })
	})
}

// comparisons is conjuncts that also splits `a < b < c`, if b is cheap enough to be computed twice.
func (p *planner) comparisons(e ast.Expr) (list []ast.Expr) {
	costly := func(e ast.Expr) bool { of, _ := p.propertyOf(e); return of == nil && !isVariable(e) && !isConstant(e) }
	for _, term := range conjuncts(e) {
		chain, ok := term.(*ast.Chain)
		if !ok || !p.normalizes() || slices.ContainsFunc(chain.Operands[1:len(chain.Operators)], costly) {
			list = append(list, term)
			continue
		}
		for i, operator := range chain.Operators {
			list = append(list, binary(chain, operator, chain.Operands[i], chain.Operands[i+1]))
		}
	}
	return list
}

func isBoolean(e ast.Expr, want bool) bool {
	b, ok := e.(*ast.BooleanLiteral)
	return ok && b.Value == want
}

// simplify returns a condition with the same value, null included, that fails for the same rows.
func (p *planner) simplify(e ast.Expr) ast.Expr {
	if isConstant(e) {
		if holds, known := p.truthOf(e); known {
			return &ast.BooleanLiteral{Span: e.Pos(), Value: holds}
		}
		return e
	}
	switch x := e.(type) {
	case *ast.Unary:
		if x.Operator == ast.OpNot {
			return negation(p.simplify(x.Operand))
		}
	case *ast.Case:
		if chosen := p.chosenOperand(x); chosen != e {
			return p.simplify(chosen)
		}
	case *ast.FunctionCall:
		if args := argumentsOf(x, "exists"); len(args) == 1 && !searches(x) {
			return &ast.IsNull{Span: x.Span, Operand: args[0], Negated: true}
		}
	case *ast.Binary:
		return p.simplifyBinary(x)
	}
	return e
}

func (p *planner) simplifyBinary(x *ast.Binary) ast.Expr {
	switch list, _ := x.Right.(*ast.ListLiteral); {
	case x.Operator == ast.OpIn && list != nil && len(list.Items) == 1:
		return binary(x, ast.OpEqual, x.Left, list.Items[0])
	case x.Operator == ast.OpIn || x.Operator.Compares():
		return binary(x, x.Operator, p.chosenOperand(x.Left), p.chosenOperand(x.Right))
	case x.Operator != ast.OpAnd && x.Operator != ast.OpOr:
		return x
	}
	left := p.simplify(x.Left)
	right := p.simplify(x.Right)
	decisive := x.Operator == ast.OpOr
	switch {
	case isBoolean(left, decisive), isBoolean(right, !decisive):
		return left
	case isBoolean(left, !decisive), isBoolean(right, decisive) && p.isTotalCondition(left):
		return right
	}
	return binary(x, x.Operator, left, right)
}

// negation moves NOT inwards. It stops at an inequality, which is false for NaN either way.
func negation(e ast.Expr) ast.Expr {
	switch x := e.(type) {
	case *ast.BooleanLiteral:
		return &ast.BooleanLiteral{Span: x.Span, Value: !x.Value}
	case *ast.IsNull:
		return &ast.IsNull{Span: x.Span, Operand: x.Operand, Negated: !x.Negated}
	case *ast.Unary:
		if x.Operator == ast.OpNot {
			return x.Operand
		}
	case *ast.Binary:
		switch x.Operator {
		case ast.OpNotEqual:
			return binary(x, ast.OpEqual, x.Left, x.Right)
		case ast.OpOr:
			return binary(x, ast.OpAnd, negation(x.Left), negation(x.Right))
		}
	}
	return &ast.Unary{Span: e.Pos(), Operator: ast.OpNot, Operand: e}
}

// chosenOperand returns the part of a CASE or a coalesce() that the parameters choose, or else the expression itself.
func (p *planner) chosenOperand(e ast.Expr) ast.Expr {
	var tests, results []ast.Expr // with one more result, for ELSE
	if args := argumentsOf(e, "coalesce"); len(args) > 1 {
		for _, arg := range args[:len(args)-1] {
			tests = append(tests, &ast.IsNull{Span: arg.Pos(), Operand: arg, Negated: true})
		}
		results = args
	} else if x, ok := e.(*ast.Case); ok && x.Subject == nil && x.Else != nil {
		for _, a := range x.Alternatives {
			tests = append(tests, a.When)
			results = append(results, a.Then)
		}
		results = append(results, x.Else)
	}
	if tests == nil || isConstant(e) || slices.ContainsFunc(tests, not(isConstant)) {
		return e
	}
	chosen := results[len(tests)]
	for i, test := range slices.Backward(tests) { // backwards, so that all are asked
		if holds, known := p.truthOf(test); !known {
			chosen = e
		} else if holds {
			chosen = results[i]
		}
	}
	return chosen
}
