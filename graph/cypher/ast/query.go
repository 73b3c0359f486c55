package ast

// Mode says whether a query is run, explained or profiled.
type Mode uint8

// The modes of a query.
const (
	ModeRun     Mode = iota // run it
	ModeExplain             // return its plan without running it
	ModeProfile             // run it and return its plan with row and hit counts
)

// Query is the whole text of a query.
type Query struct {
	Span
	// Text is the text that the spans of the tree refer to.
	Text string
	Mode Mode
	// Use is the database after USE, nil when absent.
	Use       *SchemaName
	Statement Statement
	// Unbatched is true if USING PERIODIC COMMIT is written, but could not become CALL { … } IN TRANSACTIONS.
	Unbatched bool
	// Cypher25 is true if the text has the prefix CYPHER 25.
	Cypher25 bool
}

// RegularQuery is one or more single queries joined by UNION. The parser rejects a mix of UNION and UNION ALL.
type RegularQuery struct {
	Span
	// Parts has at least one element.
	Parts []*SingleQuery
	// All is true for UNION ALL; it has no meaning with a single part.
	All bool
	// When has a condition for each part of WHEN … THEN … ELSE …, nil for ELSE. Only the first part that applies runs.
	When []Expr
}

func (*RegularQuery) statement() {}

// SingleQuery is a sequence of clauses in source order. The parser checks that a query ends with RETURN, an updating
// clause or CALL, and that RETURN comes last or before NEXT. Inside EXISTS { } and COUNT { }, it may end with any clause.
type SingleQuery struct {
	Span
	// Clauses has at least one element.
	Clauses []Clause
}
