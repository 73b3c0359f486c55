package lane

import (
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Held is the former name of RowBuffer.
//
// Deprecated: use RowBuffer.
type Held = RowBuffer

// NewHeld is the former name of NewRowBuffer.
//
// Deprecated: use NewRowBuffer.
func NewHeld(encode func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error), limit uint64) *RowBuffer {
	return NewRowBuffer(encode, limit)
}

// Told is the former name of ResultFromApply.
//
// Deprecated: use ResultFromApply.
func Told(machine *fsm.Machine, place fsm.Place, key *fsm.IdempotencyKey, applied fsm.Result) (Result, error) {
	return ResultFromApply(machine, place, key, applied)
}

// GiveBack is the former name of ReleaseIDs.
//
// Deprecated: use ReleaseIDs.
func (l *Lanes) GiveBack(term uint64, place fsm.Place, unused [2]graph.Block) {
	l.ReleaseIDs(term, place, unused)
}
