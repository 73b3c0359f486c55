package ast

// With is WITH.
type With struct {
	Span
	Projection
	// Where is nil when absent.
	Where Expr
	// Short is the keyword of a clause that stands for WITH *: LET, FILTER, ORDER, SKIP, OFFSET or LIMIT; otherwise "".
	Short string
}

func (*With) clause() {}

// Unnamed returns the first item that has no name, or nil. The parser rejects such an item
// (NoExpressionAlias) unless ORDER BY follows: then the binder does, since AmbiguousAggregationExpression comes first.
func (w *With) Unnamed() *ReturnItem {
	for _, item := range w.Items {
		if item.Named() == nil {
			return item
		}
	}
	return nil
}
