package ast

// Match is MATCH or OPTIONAL MATCH with its WHERE.
type Match struct {
	Span
	Optional bool
	// Repeatable is REPEATABLE ELEMENTS: a match may have a relationship more than once.
	Repeatable bool
	Hints      []*Hint
	// Paths has at least one element.
	Paths []*PathPattern
	// Search is nil when absent.
	Search *Search
	// Where is nil when absent.
	Where Expr
}

func (*Match) clause() {}

// Search is SEARCH variable IN (VECTOR INDEX name FOR vector WHERE condition LIMIT n) SCORE AS name, a part of MATCH: the
// variable has only the values that the search finds. A full-text index is searched for a text.
type Search struct {
	Span
	Variable *Variable
	Kind     IndexKind
	// Index is the name as a text, or a parameter.
	Index Expr
	For   Expr
	// Where and Score are nil when absent.
	Where Expr
	Limit Expr
	Score *Variable
}

// Hint is USING INDEX, USING SCAN or USING JOIN.
type Hint struct {
	Span
	Kind HintKind
	// Index is the kind of index that is asked for; nil for any.
	Index *IndexKind
	// Variables has one element, except for a join.
	Variables  []*Variable
	Over       Name
	Properties []Name
}

// HintKind is what a hint asks for.
type HintKind uint8

// The kinds of hint.
const (
	HintIndex HintKind = iota
	HintSeek
	HintScan
	HintJoin
)
