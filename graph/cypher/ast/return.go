package ast

// Return is RETURN.
type Return struct {
	Span
	Projection
}

func (*Return) clause() {}

// Finish is FINISH, which ends a query without rows.
type Finish struct{ Span }

func (*Finish) clause() {}

// Next is NEXT, which passes the rows of the clauses before it to those after it. A union or conditional query beside it is a
// braced CallSubquery.
type Next struct{ Span }

func (*Next) clause() {}

// Projection is the part that WITH and RETURN have in common.
type Projection struct {
	Distinct bool
	// Star is true when the items begin with `*`.
	Star  bool
	Items []*ReturnItem
	// GroupBy is nil when absent.
	GroupBy *GroupBy
	// OrderBy is empty when absent.
	OrderBy []*SortItem
	// Skip and Limit are nil when absent.
	Skip  Expr
	Limit Expr
}

// GroupBy is `GROUP BY key, …`, `GROUP BY ()` or `GROUP BY ALL`.
type GroupBy struct {
	// All makes the items without aggregates the keys. Keys is then empty.
	All  bool
	Keys []Expr
}

// ReturnItem is `expr` or `expr AS alias`.
type ReturnItem struct {
	Span
	Expr Expr
	// Alias is nil when absent.
	Alias *Variable
	// Source is the span of the expression with its parentheses, which names the column if there is no alias.
	Source Span
}

// Named returns what names the item: its alias, the variable that it is, or the subject of a map projection; or nil.
func (i *ReturnItem) Named() *Variable {
	if i.Alias != nil {
		return i.Alias
	}
	if m, ok := i.Expr.(*MapProjection); ok {
		return m.Subject
	}
	v, _ := i.Expr.(*Variable)
	return v
}

// Column returns the name of the column: that of Named, or the exact source text.
func (i *ReturnItem) Column(text string) string {
	if v := i.Named(); v != nil {
		return v.Name
	}
	return i.Source.Text(text)
}

// SortItem is one key of ORDER BY.
type SortItem struct {
	Span
	Expr       Expr
	Descending bool
	// Source is the span of the expression with its parentheses.
	Source Span
}
