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
