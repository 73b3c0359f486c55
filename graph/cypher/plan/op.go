package plan

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Plan is a query's plan.
type Plan struct {
	Query *bind.Query
	Rules Rules
	Root  *Union
	// Patterns and Subqueries hold the plans of patterns and subqueries in expressions.
	Patterns   map[ast.Expr]Pipeline
	Subqueries map[*ast.Subquery]*Union
	// Warnings tell of the hints that the plan does not follow.
	Warnings bind.Warnings
	// Probes are what a run should measure, to see whether another plan is cheaper.
	Probes []Probe
	// Switches are what a run should evaluate, to get a plan for its parameters.
	Switches []Switch
	// MissingIndexes are the statements that create indexes which would replace large scans.
	MissingIndexes []string
	// facts are the statistics that the plan is based on.
	facts []fact
	basis Basis
}

// Union is one or more pipelines whose rows are combined.
type Union struct {
	Bound *bind.Union
	Parts []Pipeline
}

// Pipeline is a sequence of operators in the direction of the rows.
type Pipeline []Op

// Op is an operator.
type Op interface{ line() string }

// AllNodes finds every node.
type AllNodes struct {
	Node *bind.Node
	Start
}

// Start is a part of each operator that can find a node without a label, as one that the statement has deleted is.
type Start struct {
	// Joined says that the pattern gives the node a relationship. The operator then also finds a deleted node that still has some.
	Joined bool
}

// LabelScan finds the nodes with a label.
type LabelScan struct {
	Node  *bind.Node
	Label string
	// Sought is how an index on one property would be scanned instead; nil if the conditions do not restrict one. Without
	// the index it is no faster, but a transaction reads less.
	Sought *IndexScan
	// Hinted is true if the query asks for this scan.
	Hinted bool
	// Hashed lets the run keep a hash table of the nodes by the properties in their pattern. The scan is that of a MERGE.
	Hashed bool
}

// NameLabels computes the dynamic labels and types of a pattern.
type NameLabels struct{ Labels []*ast.LabelDynamic }

// DynamicScan finds the nodes with a dynamic label. If the label turns out to have an index on one of the keys, it looks up
// the value.
type DynamicScan struct {
	Node   *bind.Node
	Label  *ast.LabelDynamic
	Keys   []string
	Values []ast.Expr
	Start
}

// NodeByID finds the node with an id or, with Element, an element id. With List it finds those of a list, in the order of their ids.
type NodeByID struct {
	Node    *bind.Node
	Value   ast.Expr
	Element bool
	List    bool
	Start
}

// RelationshipByID is NodeByID for a relationship. A TakeRelationship follows.
type RelationshipByID struct {
	Relationship *bind.Relationship
	Value        ast.Expr
	Element      bool
	List         bool
}

// TypeScan finds the relationships of the given types. A TakeRelationship follows, which binds their nodes.
type TypeScan struct {
	Relationship *bind.Relationship
	Types        []string
	Hinted       bool
}

// CheckNode passes on rows in which the symbol is a node, even a deleted one.
type CheckNode struct{ Node *bind.Node }

// NodeFilter checks the labels in the pattern of a node.
type NodeFilter struct{ Node *bind.Node }

// TakeRelationship binds the nodes of a known relationship.
type TakeRelationship struct {
	Relationship *bind.Relationship
	// LeftKnown and RightKnown are true for nodes that already have a value.
	LeftKnown, RightKnown bool
	Unique                []*bind.Relationship
}

// Expand follows relationships from a known node. With Into, the other node is known too.
type Expand struct {
	Relationship *bind.Relationship
	From, To     *bind.Node
	Direction    graph.Direction
	Into         bool
	// Reversed is true if From is the right node of the pattern as written.
	Reversed bool
	// Unique holds the relationships of the same pattern that must not be matched again.
	Unique []*bind.Relationship
}

// VarExpand follows a variable number of relationships. With Unlisted, it does not build the list of them.
type VarExpand struct {
	Expand
	Unlisted bool
	Search   Search
}

// TakeList follows a known list of relationships.
type TakeList struct{ Expand }

// ShortestPath finds shortest paths from a known node: to another if Into, or else to each node within reach.
// Judge is nil if the MATCH has no conditions on the path.
type ShortestPath struct {
	Expand
	Judge *PathConditions
	// Search has the Elements of Judge too. Selector is nil for shortestPath() and allShortestPaths().
	Search   Search
	Selector *ast.Selector
}

// BuildPath builds a path from its nodes and relationships.
type BuildPath struct{ Path *bind.PathUse }

// Filter passes on rows for which an expression is true.
type Filter struct {
	Expr ast.Expr
	// Moved is true if a row also passes where the expression fails: see Recheck.
	Moved bool
}

// Optional passes on the rows of its pipeline or, if there are none, one row with nulls.
type Optional struct {
	Inner Pipeline
	Nulls []*bind.Symbol
}

// Unwind passes on one row for each element of a list.
type Unwind struct{ Clause *bind.Unwind }

// LoadCSV passes on one row for each record of a file.
type LoadCSV struct{ Clause *bind.LoadCSV }

// Project computes new columns.
type Project struct {
	Items []bind.Item
	// partial is true if these are only some items of their clause, and late if they wait until rows are grouped or dropped.
	partial, late bool
}

// Aggregate groups rows.
type Aggregate struct {
	Keys       []bind.Item
	Aggregates []bind.Aggregate
	// Weights has one for each aggregate if a row may stand for several, and is nil otherwise.
	Weights []Weight
}

// CountStore returns a count from the graph's statistics.
type CountStore struct {
	Label, Type string
	// Relationships is true to count relationships, false to count nodes.
	Relationships bool
	Slot          int
}

// Distinct drops duplicate rows.
type Distinct struct{ Out []*bind.Symbol }

// Sort sorts rows. Limit, if not nil, and Skip limit how many are needed.
type Sort struct {
	Keys        []bind.SortKey
	Out         []*bind.Symbol
	Skip, Limit ast.Expr
}

// Skip drops the first rows.
type Skip struct{ Count ast.Expr }

// Limit passes on the first rows only.
type Limit struct{ Count ast.Expr }

// Create, Merge, Update, Delete, Foreach, Call and CallSubquery run the clauses of those names. Last is true if no
// clause follows, so that rows need not be kept.
type Create struct {
	Clause *bind.Create
	Last   bool
}

// Merge is MERGE; Match finds existing matches.
type Merge struct {
	Clause *bind.Merge
	Match  Pipeline
	Last   bool
}

// Update is SET and REMOVE.
type Update struct {
	Clause *bind.Update
	Last   bool
}

// Delete is DELETE.
type Delete struct {
	Clause *bind.Delete
	Last   bool
}

// Foreach is FOREACH.
type Foreach struct {
	Clause *bind.Foreach
	Body   Pipeline
	Last   bool
}

// Call is CALL of a procedure. Conditions and Floors are set for a ranked one: if a row fails one of the floors, so do all
// that follow.
type Call struct {
	Clause             *bind.Call
	Conditions, Floors []ast.Expr
	// Prefilter is nil unless the call is a vector search that may begin with its conditions.
	Prefilter *Prefilter
}

// Given assigns the arguments of a procedure to the variables of its query, which follows as CallSubquery.
type Given struct{ Clause *bind.Given }

// CallSubquery is CALL { }.
type CallSubquery struct {
	Clause *bind.CallSubquery
	Inner  *Union
	Last   bool
}

// Show passes on one row for each row of a listing.
type Show struct{ Clause *bind.Show }
