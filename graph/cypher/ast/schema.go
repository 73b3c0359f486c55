package ast

// Entity says whether an index or constraint is on nodes or relationships.
type Entity uint8

// The values of Entity.
const (
	EntityNode Entity = iota
	EntityRelationship
)

// ConstraintKind is what a constraint requires.
type ConstraintKind uint8

// The kinds of constraint.
const (
	ConstraintUnique  ConstraintKind = iota // IS UNIQUE
	ConstraintNotNull                       // IS NOT NULL
	ConstraintKey                           // IS NODE KEY, IS RELATIONSHIP KEY
	ConstraintTyped                         // IS :: type
)

// IndexKind is what an index finds.
type IndexKind uint8

// The kinds of index.
const (
	IndexRange    IndexKind = iota // CREATE [RANGE] INDEX
	IndexVector                    // CREATE VECTOR INDEX
	IndexFulltext                  // CREATE FULLTEXT INDEX
	IndexText                      // CREATE TEXT INDEX
	IndexPoint                     // CREATE POINT INDEX
	IndexLookup                    // CREATE LOOKUP INDEX, whose target has neither labels nor properties
)

// String returns the keyword.
func (k IndexKind) String() string { return indexText[k] }

// Target is what an index or constraint is on: `(n:Label)` or `()-[r:TYPE]-()`, and the properties in order.
type Target struct {
	Entity Entity
	// Variable is the entity's name in the command.
	Variable *Variable
	// Labels has the label or the relationship type. A vector or full-text index may have several.
	Labels []Name
	// Properties has at least one element. After the first one of a vector index come those that searches filter by.
	Properties []Name
}

// SchemaName is the name of an index or constraint, or the parameter that holds it.
type SchemaName struct {
	Name
	// Parameter is nil if the name is written out.
	Parameter *Parameter
}

// CreateIndex is CREATE INDEX of any kind.
type CreateIndex struct {
	Span
	// Name is nil when absent.
	Name        *SchemaName
	IfNotExists bool
	Kind        IndexKind
	Target      Target
	// Options is nil when absent.
	Options Expr
}

// DropIndex is DROP INDEX name.
type DropIndex struct {
	Span
	Name     SchemaName
	IfExists bool
}

// CreateConstraint is CREATE CONSTRAINT.
type CreateConstraint struct {
	Span
	// Name is nil when absent.
	Name        *SchemaName
	IfNotExists bool
	Target      Target
	Kind        ConstraintKind
	// Type is what ConstraintTyped allows, as TypesText writes it.
	Type string
	// Options is nil when absent.
	Options Expr
}

// DropConstraint is DROP CONSTRAINT name.
type DropConstraint struct {
	Span
	Name     SchemaName
	IfExists bool
}

func (*CreateIndex) statement()      {}
func (*DropIndex) statement()        {}
func (*CreateConstraint) statement() {}
func (*DropConstraint) statement()   {}
