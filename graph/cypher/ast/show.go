package ast

// Terminate is the Listing of TERMINATE TRANSACTIONS, which is written like SHOW.
const Terminate = "TERMINATE TRANSACTIONS"

// Show is SHOW. Beside other clauses it has YIELD.
type Show struct {
	Span
	// Listing is what it lists, in upper case and in the plural: "RANGE INDEXES".
	Listing string
	// Names is a name or a list of names that rows must have; nil for all rows.
	Names Expr
	// HasYield is true when YIELD is written. The items of the projection are columns.
	HasYield bool
	// AsNeo4j asks for the columns that Neo4j returns without YIELD. No text sets it.
	AsNeo4j bool
	Projection
	// Where is nil when absent.
	Where Expr
}

func (*Show) clause() {}
