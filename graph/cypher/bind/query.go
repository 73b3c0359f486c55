package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/show"
)

// Symbol is a variable of one scope, named or anonymous.
type Symbol struct {
	Name string
	// Slot is the place of its value in a row. A variable that WITH passes on has the slot of its source.
	Slot int
	Type Type
	// declaration is the variable that declares the symbol; nil if it takes its name from another one, as after WITH *.
	declaration *ast.Variable
	// source is a symbol that always has the same value, since a projection only passed it on; nil if there is none.
	source *Symbol
	// plain is true if the value comes only from literals, parameters, properties and files, and so has no node or relationship inside.
	plain bool
}

// Query is a bound query.
type Query struct {
	Text string
	// Cypher25 is true if the text has the prefix CYPHER 25.
	Cypher25 bool
	// Skips is true if a clause has SKIP.
	Skips bool
	Mode  ast.Mode
	// Use is the database that the query names, or nil.
	Use      *ast.SchemaName
	Warnings Warnings
	// Names holds the first labels, types and property keys of the text, each once.
	Names []NameUse
	// Root is nil for a schema command, which is in Schema.
	Root   *Union
	Schema ast.Statement
	// InlinedBytes is the length of the queries that stand in the place of calls of procedures.
	InlinedBytes int
	// Width is how many slots a row has.
	Width      int
	Columns    []string
	Parameters []string
	// Explained are the columns of the query after EXPLAIN.
	Explained []string
	// ParameterAt holds the byte offset of each parameter's first use.
	ParameterAt []int
	// Omissible holds the parameters that count as null if they are missing: optional arguments of an implicit call.
	Omissible []string
	Writes    bool
	// Updates is Writes, but also true for an EXPLAIN of a query that writes.
	Updates bool
	// ReadsGraph reports whether the query may use the nodes, relationships or schema of the graph.
	ReadsGraph bool
	// ReadsSchema reports whether the query shows the schema, which needs a permission of its own.
	ReadsSchema bool
	// Defines reports whether it calls a procedure that changes the schema, which makes it a schema command.
	Defines bool
	// FewerColumns reports whether it is a SHOW for which Neo4j returns more columns.
	FewerColumns bool
	// InTransactions reports whether the query has a CALL { … } IN TRANSACTIONS.
	InTransactions bool
	// BatchedSubquery is set if that is such a subquery, and not only a procedure that commits by itself.
	BatchedSubquery bool
	// LoadsFiles reports whether it may run LOAD CSV: its own, or that of a query in InnerLoads, which a procedure is given.
	LoadsFiles bool
	InnerLoads []string
	// Given are the variables that have a value before the first clause.
	Given []*Symbol
	// CrossProduct reports whether a MATCH combines every match of one part with every match of another.
	CrossProduct bool
	// Volatile reports whether the query has a SHOW or a function that is volatile.
	Volatile bool
	// Unbilled reports whether the query is only the call of a procedure with fn.Procedure.Unbilled.
	Unbilled bool
	// Projections reports whether the query uses projected graphs.
	Projections bool
	// Calls has the procedures, the listings and the functions with projections that the query uses, for fn.CheckCalls.
	Calls []string
	// Apart reports whether the query's nodes and relationships are those of a graph that a procedure makes up.
	Apart bool
	// Deletes reports whether nodes or relationships may be deleted while the query runs.
	Deletes bool
	// WritesByProcedure reports whether the query calls a procedure that writes.
	WritesByProcedure bool
	// Refs maps a variable, used or declared, to its symbol.
	Refs map[*ast.Variable]*Symbol
	// Starred holds the symbols that the * of a WITH or RETURN in a subquery reads: no variable in the tree names them.
	Starred map[ast.Node][]*Symbol
	// Slots holds expressions that are read from a slot instead of computed: aggregates, and expressions that ORDER BY
	// or an aggregating item shares with the projection.
	Slots map[ast.Expr]int
	// Repeated holds the parts of ORDER BY and WHERE that repeat an item with a redefined name. If the new value of that name has
	// the wrong type for such a part, it means the column of the item.
	Repeated map[ast.Expr]*Symbol
	// Overlaid holds the lookups `m[key]` in ORDER BY that read the map projection in Repeated if it has the key, and else its subject.
	Overlaid map[*ast.Index]bool
	// Patterns and Subqueries hold the bound form of patterns and subqueries in expressions.
	Patterns   map[ast.Expr]*PatternUse
	Subqueries map[*ast.Subquery]*Union
	// Dynamic holds the slot of each dynamic label: a list of the names in its value.
	Dynamic map[*ast.LabelDynamic]int
}

// PatternUse is a pattern in an expression: *ast.PatternExpr or *ast.PatternComprehension.
type PatternUse struct {
	Pattern *Pattern
	Where   ast.Expr
	// Path is the pattern's path symbol; nil when the path is not needed.
	Path *Symbol
}

// Union is one or more parts with the same columns.
type Union struct {
	All   bool
	Parts []*Part
	// When has a condition for each part, nil for ELSE, if only the first that applies runs.
	When []ast.Expr
	// Optional is true if a row of nulls stands in for no rows.
	Optional bool
	// Out holds the symbols of the columns. Each part writes them.
	Out []*Symbol
}

// Part is one sequence of clauses.
type Part struct {
	Clauses []Clause
	Columns []string
	// Out holds the symbols of the columns; nil if the part returns nothing.
	Out    []*Symbol
	Writes bool
}

// Clause is a bound clause.
type Clause interface{ clause() }

// Match is MATCH.
type Match struct {
	Optional bool
	Search   *Search // nil when absent
	Pattern  *Pattern
	Where    ast.Expr
}

// Unwind is UNWIND.
type Unwind struct {
	List ast.Expr
	Out  *Symbol
}

// Project is WITH or RETURN.
type Project struct {
	// Items are computed for each row; if the clause aggregates, they are the grouping keys.
	Items []Item
	// Aggregating is true when rows are grouped.
	Aggregating bool
	Aggregates  []Aggregate
	// After are computed for each group.
	After    []Item
	Distinct bool
	OrderBy  []SortKey
	Skip     ast.Expr
	Limit    ast.Expr
	Where    ast.Expr
	// Out holds the symbols of the new scope in column order.
	Out []*Symbol
	// Kept holds the symbols without names that rows keep besides Out.
	Kept []*Symbol
	// Returns is true for RETURN.
	Returns bool
	// FirstSlot is the first slot of what the clause declares, including the variables inside its expressions.
	FirstSlot int
}

// Item is an expression and the symbol that its value is assigned to.
type Item struct {
	Expr ast.Expr
	Out  *Symbol
}

// Aggregate is one call of an aggregate function.
type Aggregate struct {
	Function *fn.Aggregate
	Distinct bool
	Args     []ast.Expr
	Slot     int
	Call     ast.Expr
}

// SortKey is a key of ORDER BY.
type SortKey struct {
	Expr       ast.Expr
	Descending bool
}

// Create is CREATE.
type Create struct {
	Nodes         []CreateNode
	Relationships []CreateRelationship
	Paths         []*PathUse
	// ReadsOwn is true if a property may depend on something that the clause itself creates. Then each part is created
	// before the properties of the next are computed.
	ReadsOwn bool
	// Live holds the symbols in scope after the clause, as in all writing clauses. Its rows keep those that are read later.
	Live []*Symbol
}

// CreateNode is a node to create.
type CreateNode struct {
	// Path is the index of the path in which the node first occurs.
	Path       int
	Out        *Symbol
	Labels     Labels
	Properties ast.Expr
}

// Labels are the labels that a clause writes.
type Labels struct {
	Names   []string
	Dynamic []*ast.LabelDynamic
}

// CreateRelationship is a relationship to create.
type CreateRelationship struct {
	Path int
	Out  *Symbol
	// Type has a single name, or a dynamic one whose value must give a single name.
	Type       Labels
	From, To   *Symbol
	Properties ast.Expr
	At         ast.Node
}

// Merge is MERGE.
type Merge struct {
	// Pattern is what MERGE looks for, Create what it creates if it finds nothing.
	Pattern  *Pattern
	Create   *Create
	OnCreate []Write
	OnMatch  []Write
	Live     []*Symbol
	At       ast.Node
}

// Write is one item of SET or REMOVE.
type Write struct {
	Kind   WriteKind
	Target ast.Expr
	// Key is the property, unless KeyValue gives it.
	Key      string
	KeyValue ast.Expr
	Labels   Labels
	Value    ast.Expr
	At       ast.Node
	// SeesEarlier is true if the item is computed after those before it are written, and not together with them.
	SeesEarlier bool
}

// WriteKind says what a Write does.
type WriteKind uint8

// The kinds of Write.
const (
	SetProperty WriteKind = iota
	ReplaceProperties
	AddProperties
	SetLabels
	RemoveProperty
	RemoveLabels
)

// Update is SET or REMOVE.
type Update struct {
	Writes []Write
	Live   []*Symbol
}

// Delete is DELETE.
type Delete struct {
	Detach  bool
	Targets []ast.Expr
	Live    []*Symbol
	At      ast.Node
}

// Foreach is FOREACH.
type Foreach struct {
	List ast.Expr
	Out  *Symbol
	Body []Clause
	Live []*Symbol
}

// Arguments are what a CALL passes to a procedure.
type Arguments struct {
	Name  string
	Exprs []ast.Expr
	At    ast.Node
}

// Call is CALL of a procedure that is not written in Cypher.
type Call struct {
	Arguments
	// Commits: the procedure writes in transactions of its own.
	Commits bool
	// Live holds the symbols in scope after a call that commits.
	Live []*Symbol
	// Fields holds the indexes of the procedure's columns that are used, Out their symbols.
	Fields []int
	Out    []*Symbol
	Where  ast.Expr
	// Ranked: the condition belongs to the procedure's search.
	Ranked bool
	// search: the call stands for SEARCH.
	search bool
}

// IsSearch reports whether the call stands for SEARCH.
func (c *Call) IsSearch() bool { return c.search }

// CallSubquery is CALL { }, or CALL of a procedure that is written in Cypher or writes.
type CallSubquery struct {
	Query *Union
	// Returns is true if the subquery has columns; otherwise each row passes once.
	Returns bool
	Writes  bool
	Live    []*Symbol
	// Transactions is nil unless the subquery commits by itself.
	Transactions *Transactions
	// Given are the variables that a procedure's query sees; nil for CALL { }.
	Given *Given
	// Yields and Where are the columns of a procedure's CALL and the condition after them.
	Yields []*Symbol
	Where  ast.Expr
}

// Given assigns the arguments of a procedure to the variables of its query.
type Given struct {
	Arguments
	Out []*Symbol
}

// Show is SHOW. It assigns the columns of a listing to symbols, and projects those that YIELD names.
type Show struct {
	Listing *show.Listing
	// Names evaluates to a name or a list of names that rows must have; nil for all rows.
	Names ast.Expr
	Out   []*Symbol
	Yield *Project
}

func (*Match) clause()        {}
func (*Unwind) clause()       {}
func (*Project) clause()      {}
func (*Create) clause()       {}
func (*Merge) clause()        {}
func (*Update) clause()       {}
func (*Delete) clause()       {}
func (*Foreach) clause()      {}
func (*Call) clause()         {}
func (*CallSubquery) clause() {}
func (*Show) clause()         {}

// Pattern is a graph pattern: nodes, the relationships between them, and paths over both.
type Pattern struct {
	Nodes         []*Node
	Relationships []*Relationship
	Paths         []*PathUse
	// Selector is not nil if only some matches of the single path are wanted.
	Selector *ast.Selector
	// Repeatable is true if a match may have a relationship more than once.
	Repeatable bool
	Hints      []*ast.Hint
	// Dynamic holds the dynamic labels and types in the pattern.
	Dynamic []*ast.LabelDynamic
}

// Node is a node of a pattern.
type Node struct {
	Symbol *Symbol
	// Bound is true if the symbol has a value before the clause.
	Bound bool
	// Labels, Properties and Wheres combine the conditions from all places where the node occurs in the pattern.
	Labels     []ast.LabelExpr
	Properties []PropertyTest
	Wheres     []ast.Expr
}

// PropertyTest requires that a property equals a value.
type PropertyTest struct {
	Key   string
	Value ast.Expr
}

// Relationship is a relationship of a pattern, from left to right as written.
type Relationship struct {
	Symbol    *Symbol
	Bound     bool
	Left      *Node
	Right     *Node
	Direction ast.Direction
	Types     ast.LabelExpr
	// Variable is true for a variable-length relationship; Max is -1 if it has no upper bound.
	Variable   bool
	Min, Max   int64
	Properties []PropertyTest
	Where      ast.Expr
	// Shortest is the shortest-path function around the relationship, if any.
	Shortest ast.Shortest
	// Body is one repetition of a quantified path, as a pattern of one path; Min and Max then count repetitions, and Symbol
	// lists the relationships of them all. Under a selector every relationship has a body.
	Body *Pattern
	// Acyclic says that its path repeats no node. A condition of the path ensures that, and a search may leave such paths out early.
	Acyclic bool
	// Groups are the variables of the body, as they are seen from outside.
	Groups []Group
}

// PathUse is a path of a pattern, with its symbols from left to right.
type PathUse struct {
	// Symbol is nil if the path has no name.
	Symbol        *Symbol
	Nodes         []*Symbol
	Relationships []*Relationship
	// Created holds the symbols of the relationships if the path is created rather than matched.
	Created []*Symbol
}
