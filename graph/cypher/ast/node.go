package ast

// Span is a half-open range of byte offsets in the query text.
type Span struct {
	Start int
	End   int
}

// Pos returns the span itself; embedding Span makes a struct a Node.
func (s Span) Pos() Span { return s }

// Text returns the part of text that the span covers.
func (s Span) Text(text string) string { return text[s.Start:s.End] }

// Node is any part of the tree with a position in the query text.
type Node interface {
	Pos() Span
}

// Statement is what a Query holds: *RegularQuery, *CreateIndex, *DropIndex, *CreateConstraint,
// *DropConstraint, *CreateDatabase, *AlterDatabase, *DropDatabase, *CreateRole, *DropRole or *Privilege.
type Statement interface {
	Node
	statement()
}

// Clause is one step of a SingleQuery or the body of a Foreach.
type Clause interface {
	Node
	clause()
}

// Expr is an expression.
type Expr interface {
	Node
	expr()
}

// Name is the name of a label, relationship type, property key, index, function or procedure, with its position. Text
// is unescaped.
type Name struct {
	Span
	Text string
}

// Variable is a variable. It is an Expr where it is used, and a plain field where it is declared.
type Variable struct {
	Span
	Name string
}

func (*Variable) expr() {}
