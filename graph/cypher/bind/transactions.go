package bind

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// Transactions says how a CALL { } IN TRANSACTIONS commits.
type Transactions struct {
	// Rows is the size of a batch, nil for the default.
	Rows    ast.Expr
	OnError ast.OnError
	// Status is nil if it is not reported.
	Status *Symbol
	At     ast.Node
	// Eager is true if later clauses may read what the subquery writes, so that its rows must wait for its last batch.
	Eager bool
}

// transactions binds what follows a subquery that commits by itself.
func (b callSubqueryBinder) transactions(t *ast.InTransactions, s *scope) (*Transactions, error) {
	if t == nil {
		return nil, nil
	}
	for _, e := range []ast.Expr{t.Workers, t.Rows} {
		if e == nil {
			continue
		}
		typ, err := b.expr(e, &scope{})
		if err != nil {
			return nil, err
		}
		if n, ok := e.(*ast.IntegerLiteral); ok && n.Value <= 0 {
			return nil, b.fail(e, ast.SyntaxError, "InvalidArgumentValue", "the numbers of IN TRANSACTIONS must be positive")
		}
		if err := b.requireType(e, typ, fn.Integer, "the numbers of IN TRANSACTIONS"); err != nil {
			return nil, err
		}
	}
	var keys []ast.Expr
	if t.DisjointBy != nil {
		keys = t.DisjointBy.Items
	}
	if err := cmp.Or(b.retryFor(t.RetryFor), b.exprs(s, keys...)); err != nil {
		return nil, err
	}
	bound := &Transactions{Rows: t.Rows, OnError: t.OnError, At: t}
	if t.Status == nil {
		return bound, nil
	}
	if t.OnError == ast.OnErrorFail {
		return nil, b.fail(t.Status, ast.SyntaxError, "InvalidClauseComposition", "REPORT STATUS needs ON ERROR CONTINUE or ON ERROR BREAK: otherwise an error ends the query")
	}
	if s.lookup(t.Status.Name) != nil {
		return nil, b.alreadyBound(t.Status)
	}
	bound.Status = b.declare(s, t.Status, kinds(fn.Map))
	return bound, nil
}

// retryFor binds the seconds of ON ERROR RETRY, which may be nil.
func (b callSubqueryBinder) retryFor(e ast.Expr) error {
	if e == nil {
		return nil
	}
	t, err := b.expr(e, &scope{})
	if err != nil {
		return err
	}
	if _, isNull := e.(*ast.NullLiteral); isNull {
		return b.fail(e, ast.SyntaxError, "InvalidArgumentValue", "the seconds of RETRY cannot be null")
	}
	whole, _ := e.(*ast.IntegerLiteral)
	if fraction, _ := e.(*ast.FloatLiteral); whole != nil && whole.Value < 0 || fraction != nil && fraction.Value < 0 {
		return b.fail(e, ast.SyntaxError, "InvalidArgumentValue", "the seconds of RETRY must not be negative")
	}
	return b.requireType(e, t, fn.Integer|fn.Float, "the seconds of RETRY")
}

// commits returns where a clause says that it commits by itself, or nil.
func commits(clause Clause) ast.Node {
	switch c := clause.(type) {
	case *CallSubquery:
		if c.Transactions != nil {
			return c.Transactions.At
		}
	case *Call:
		if c.Commits {
			return c.At
		}
	}
	return nil
}

// checkTransactions notes that the query commits in parts, which only its own clauses can do: nothing else may write.
func (b *binder) checkTransactions(union *Union) error {
	var call ast.Node
	name := "CALL { … } IN TRANSACTIONS"
	for _, part := range union.Parts {
		for _, clause := range part.Clauses {
			if at := commits(clause); at != nil {
				call = at
				_, subquery := clause.(*CallSubquery)
				b.query.BatchedSubquery = b.query.BatchedSubquery || subquery
			}
			if c, ok := clause.(*Call); ok && c.Commits {
				name = c.Name
			}
		}
	}
	if call == nil {
		return nil
	}
	if len(union.Parts) > 1 {
		return b.fail(call, ast.SyntaxError, "InvalidClauseComposition", "%s cannot be used with UNION", name)
	}
	for _, clause := range union.Parts[0].Clauses {
		if writes(clause) && commits(clause) == nil {
			return b.fail(call, ast.SyntaxError, "InvalidClauseComposition",
				"a query with %s cannot write outside of it: put all writing clauses into such subqueries", name)
		}
	}
	b.query.InTransactions = true
	b.query.Writes = true
	return nil
}
