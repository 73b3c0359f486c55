package ast

// Shortest is the shortest-path function that a path pattern is wrapped in, if any.
type Shortest uint8

// The values of Shortest.
const (
	ShortestNone Shortest = iota // a plain pattern
	ShortestOne                  // shortestPath(…)
	ShortestAll                  // allShortestPaths(…)
)

// PathPattern is a chain of nodes and relationships, with an optional name.
type PathPattern struct {
	Span
	// Variable is the name of the path, nil when anonymous.
	Variable *Variable
	Shortest Shortest
	// Selector is nil if all paths are wanted.
	Selector *Selector
	// Mode is the path mode as it is written.
	Mode PathMode
	// Where is the condition in the parentheses around the path, nil when absent.
	Where Expr
	// Nodes has one element more than Relationships; Relationships[i] connects Nodes[i] and Nodes[i+1].
	Nodes         []*NodePattern
	Relationships []*RelationshipPattern
}

// PathMode says what a path may repeat, within what the mode of its MATCH allows.
type PathMode string

// The path modes. The zero value says that none is written, and means PathWalk.
const (
	PathWalk    PathMode = "WALK"    // anything
	PathTrail   PathMode = "TRAIL"   // no relationship
	PathAcyclic PathMode = "ACYCLIC" // no node
)

// Selector keeps the shortest paths between each pair of end nodes. ANY k is read as SHORTEST k, and ALL SHORTEST as
// SHORTEST 1 GROUP.
type Selector struct {
	// Count is an *IntegerLiteral or a *Parameter: the number of paths or, with Groups, of different lengths.
	Count  Expr
	Groups bool
}

// NodePattern is `(variable:Labels {properties} WHERE where)`.
type NodePattern struct {
	Span
	// Variable is nil when anonymous.
	Variable *Variable
	// Labels is nil when absent.
	Labels LabelExpr
	// Properties is nil, a *MapLiteral or a *Parameter.
	Properties Expr
	// Where is nil when absent.
	Where Expr
}

// Direction is the direction of a relationship pattern's arrow, read from left to right.
type Direction uint8

// The directions of a relationship pattern.
const (
	DirectionBoth  Direction = iota // -[]- and <-[]->
	DirectionRight                  // -[]->
	DirectionLeft                   // <-[]-
)

// RelationshipPattern is `-[variable:TYPES *range {properties} WHERE where]->`.
type RelationshipPattern struct {
	Span
	Direction Direction
	// Variable is nil when anonymous.
	Variable *Variable
	// Types is nil for any type.
	Types LabelExpr
	// Length is nil for exactly one relationship.
	Length *Length
	// Repeated is the path of a quantified pattern, `((a)-->(b)){1,3}`, which stands between two nodes like a relationship.
	// Only Length is set besides, and counts repetitions.
	Repeated *PathPattern
	// Properties is nil, a *MapLiteral or a *Parameter.
	Properties Expr
	// Where is nil when absent.
	Where Expr
}

// Length is the range of a variable-length relationship: `*`, `*2` (Min = Max = 2), `*1..3`, `*..3`, `*2..`.
type Length struct {
	Span
	// Min and Max are nil when absent, and never negative.
	Min *int64
	Max *int64
}
