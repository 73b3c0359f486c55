package graph

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// ErrBase says that changes were made for another version than the one to which they are applied.
var ErrBase = errors.New("the changes were made for another version")

// ErrMalformed says that bytes are not a valid operation, record or meta of a known format.
var ErrMalformed = errors.New("malformed")

// ErrBuilding says that a constraint cannot be checked on this node yet, because its index is still being built. The
// write may succeed later.
var ErrBuilding = apierror.Overload("indexes", "its index is being built on this node")

// EntityKind distinguishes nodes and relationships.
type EntityKind uint8

// The kinds of entities.
const (
	NodeEntity EntityKind = iota
	RelationshipEntity
)

// String returns NODE or RELATIONSHIP.
func (k EntityKind) String() string {
	if k == RelationshipEntity {
		return "RELATIONSHIP"
	}
	return "NODE"
}

// LimitError says that a write would exceed a limit. Limit is one of: operations, command bytes, property bytes, record
// bytes, labels, relationship types, property keys, name bytes, indexes and constraints, id gap.
type LimitError struct {
	Limit string
	Max   uint64
	Found uint64
}

// LimitNameBytes is the Limit of a *LimitError about the length of a name.
const LimitNameBytes = "name bytes"

func (e *LimitError) Error() string {
	return fmt.Sprintf("the limit of %d %s is exceeded (%d)", e.Max, e.Limit, e.Found)
}

// APIError implements apierror.Coded. Splitting the write helps only with the limits of a write.
func (e *LimitError) APIError() *apierror.Error {
	remedy := "split the write, for example by passing fewer rows to UNWIND"
	switch e.Limit {
	case LimitNameBytes:
		return apierror.New(apierror.QueryLimitExceeded, "A name may have at most %d bytes, but one has %d", e.Max, e.Found)
	case LimitIndexBytes:
		remedy = "write less at once, or drop indexes that cover large values"
	case LimitIndexes:
		remedy = "drop an index or a uniqueness constraint, or use another database"
	case LimitConstraints:
		remedy = "drop a constraint, or use another database"
	case "property bytes":
		remedy = "store a shorter value, or divide it among several nodes"
	case "record bytes":
		remedy = "move some properties of the node or relationship to another node"
	case "labels", "relationship types", "property keys":
		remedy = "keep what varies in the values of properties instead of in names, or use another database"
	}
	return apierror.New(apierror.QueryLimitExceeded, "%s; %s", apierror.Sentence(e.Error()), remedy)
}

// NotFoundError says that the object to change does not exist. What is "node", "relationship", "index" or "constraint";
// Name is set for the last two.
type NotFoundError struct {
	What string
	ID   uint64
	Name string
}

func (e *NotFoundError) Error() string {
	if e.Name != "" {
		return fmt.Sprintf("no %s named `%s`", e.What, e.Name)
	}
	return fmt.Sprintf("no %s with id %d", e.What, e.ID)
}

// AlreadyExistsError says that there already is an index or constraint with that name or definition.
type AlreadyExistsError struct {
	What       string // "index" or "constraint": the existing object
	Name       string // name of the existing object
	SameSchema bool   // same label or type and properties; otherwise only the name is the same
	SameName   bool   // with SameSchema: the name is the same too
}

func (e *AlreadyExistsError) Error() string {
	if e.SameSchema {
		return fmt.Sprintf("an equivalent %s exists already: `%s`", e.What, e.Name)
	}
	article := "a"
	if e.What == "index" {
		article = "an"
	}
	return fmt.Sprintf("%s %s named `%s` exists already", article, e.What, e.Name)
}

// OwnedIndexError says that an index belongs to a constraint and can only be dropped with it.
type OwnedIndexError struct{ Index, Constraint string }

func (e *OwnedIndexError) Error() string {
	return fmt.Sprintf("index `%s` belongs to constraint `%s`: drop the constraint", e.Index, e.Constraint)
}

// ConnectedError says that a node still has relationships.
type ConnectedError struct {
	Node          NodeID
	Relationships uint64
}

func (e *ConnectedError) Error() string {
	return fmt.Sprintf("node %d still has %d relationships", e.Node, e.Relationships)
}

// names returns the kind of name of an entity's labels or types.
func (k EntityKind) names() nameKind {
	if k == RelationshipEntity {
		return typeNames
	}
	return labelNames
}

// entityWords are the words for an entity and for its label or type, in errors.
var entityWords = [2][2]string{{"node", "label"}, {"relationship", "type"}}

// UniqueViolation says that two entities would have equal values, because of a write or when a constraint is created.
type UniqueViolation struct {
	Constraint string
	Entity     EntityKind
	Label      string // or the relationship type
	Keys       []string
	Values     []value.Value
	Existing   NodeID // or the relationship's id
	Offending  NodeID // the other one of the pair
}

func (e *UniqueViolation) Error() string {
	words := entityWords[e.Entity]
	return fmt.Sprintf("%s %d already has %s `%s` with these values of `%s` (constraint `%s`)",
		words[0], e.Existing, words[1], e.Label, strings.Join(e.Keys, "`, `"), e.Constraint)
}

// MissingPropertyError says that an entity lacks a property that an existence or key constraint requires, at the end of
// a statement or when the constraint is created.
type MissingPropertyError struct {
	Constraint string
	Entity     EntityKind
	Over       string // the label or relationship type
	Key        string
	ID         uint64
	// Type is not 0 if the property exists, but lacks this type that a constraint requires.
	Type PropertyType
}

// Error implements error.
func (e *MissingPropertyError) Error() string {
	words := entityWords[e.Entity]
	if e.Type != 0 {
		return fmt.Sprintf("the property `%s` of %s %d with %s `%s` must be of type %s (constraint `%s`)",
			e.Key, words[0], e.ID, words[1], e.Over, e.Type, e.Constraint)
	}
	return fmt.Sprintf("%s %d with %s `%s` must have the property `%s` (constraint `%s`)",
		words[0], e.ID, words[1], e.Over, e.Key, e.Constraint)
}

// PropertyTypeError says that a value cannot be stored in a property.
type PropertyTypeError struct {
	Key string
	Err error
	// EmptyMap says that the value is a map without entries.
	EmptyMap bool
}

func (e *PropertyTypeError) Error() string {
	return fmt.Sprintf("property `%.200s`: %v", e.Key, e.Err) // the length of the key is checked later
}

// Unwrap returns the error of value.Storable.
func (e *PropertyTypeError) Unwrap() error { return e.Err }

// UnsupportedError names a feature that is not supported.
type UnsupportedError struct{ Feature string }

func (e *UnsupportedError) Error() string { return e.Feature + " is not supported" }

// MismatchError says that the records do not match the meta record.
type MismatchError struct {
	// Said is the digest in the meta record, Found that of the records.
	Said, Found Digest

	What             string
	Stored, Computed string
}

func (e *MismatchError) Error() string {
	return fmt.Sprintf("the stored %s is %s, but the records give %s", e.What, e.Stored, e.Computed)
}

func malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

// TooLargeError says that a version would take more memory than allowed. FoundBytes is the memory that it took when
// loading stopped, so it needs at least that much.
type TooLargeError struct{ MaxBytes, FoundBytes uint64 }

// Error implements error.
func (e *TooLargeError) Error() string {
	return fmt.Sprintf("it takes at least %d bytes of memory, but only %d are allowed", e.FoundBytes, e.MaxBytes)
}
