package plan

import "github.com/hivellm/nexus/graph/cypher/bind"

// Copy gave a variable its value before its WITH.
//
// Deprecated: No plan has it, as a variable that is passed on keeps its slot.
type Copy struct {
	From *bind.Symbol
	To   []*bind.Symbol
}

func (o *Copy) line() string { return "Copy " + name(o.From) }

// Judge holds the conditions on a path.
//
// Deprecated: Use [PathConditions].
type Judge = PathConditions

// IndexSieve scans a text or point index.
//
// Deprecated: Use [TypedIndexScan].
type IndexSieve = TypedIndexScan

// SieveTest is what a scan asks of a text or point index.
//
// Deprecated: Use [TypedTest].
type SieveTest = TypedTest

// The tests of a text or point index.
//
// Deprecated: Use the constants of [TypedTest].
const (
	SieveSeek, SieveIn, SieveBox, SieveDistance = TypedSeek, TypedIn, TypedBox, TypedDistance
	SievePrefix, SieveSuffix, SieveContains     = TypedPrefix, TypedSuffix, TypedContains
)
