package tx

import (
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher"
)

var (
	// ErrTooMany means that a tenant has too many open transactions.
	ErrTooMany = apierror.Define(fmt.Errorf("the tenant has %d open transactions on this node, which is the limit: commit some or roll them back", MaxOpen), overloaded)
	// ErrNodeFull means that a node holds too many transactions, or that they take too much memory.
	ErrNodeFull = apierror.Define(errors.New("this node has reached its limit for open transactions: try again in a moment"), overloaded)
	// ErrBusy means that too many steps of one transaction are waiting.
	ErrBusy = apierror.Define(fmt.Errorf("%d requests for this transaction are running or waiting: send one at a time", maxSteps), overloaded)
	// ErrGone means that a transaction is not open on this node. Table.Ended may know why.
	ErrGone = errors.New("the transaction is not open on this node")
	// ErrEnded means that a transaction was ended by its client, or because its commit was refused.
	ErrEnded = apierror.Sentinel(apierror.NotFound, "the transaction has ended")
	// ErrSchemaAfterData and ErrDataAfterSchema mean that a transaction would change both data and the schema.
	ErrSchemaAfterData = apierror.ConditionSentinel(apierror.BadRequest, apierror.NewCondition(apierror.ConditionSchemaAndData, "Schema modification", "Write query"),
		"cannot change the schema in a transaction that has changed data: commit it, and use another one")
	ErrDataAfterSchema = apierror.ConditionSentinel(apierror.BadRequest, apierror.NewCondition(apierror.ConditionSchemaAndData, "Write query", "Schema modification"),
		"cannot change data in a transaction that has changed the schema: commit it, and use another one")
	// ErrEvicted means that a transaction was rolled back because other tenants needed its memory.
	ErrEvicted = apierror.Sentinel(apierror.Conflict, "the transaction was rolled back because the node is short of memory and its tenant held more than its share: begin again")
	// ErrLost means that a transaction ended with its leader's term, and that nothing was applied.
	ErrLost = apierror.Sentinel(apierror.Conflict, "the transaction was lost because leadership moved, and nothing was applied: begin again")
)

// ExpiredError means that a transaction was rolled back because it was idle or open for too long.
type ExpiredError struct {
	After time.Duration
	// Idle means that it waited too long for its next step; otherwise it was open for too long.
	Idle bool
}

// Error implements error.
func (e *ExpiredError) Error() string {
	what := "was open for longer than"
	if e.Idle {
		what = "was idle for longer than"
	}
	return fmt.Sprintf("the transaction %s %v and was rolled back: begin again", what, e.After)
}

// APIError implements apierror.Coded.
func (e *ExpiredError) APIError() *apierror.Error {
	return apierror.New(apierror.Conflict, "%s", apierror.Sentence(e.Error()))
}

// EndKind is how a transaction ended.
type EndKind uint8

// The kinds of ends.
const (
	// RolledBack: by its client.
	RolledBack EndKind = iota + 1
	// Committed: its changes are applied, or it had none.
	Committed
	// Refused: its commit was refused, and nothing was applied.
	Refused
	// Lost: it expired, had a conflict, or ended with its term, and nothing was applied.
	Lost
	// Uncertain: it expired before the outcome of its commit was known.
	Uncertain
)

// End records how a transaction ended.
type End struct {
	Kind EndKind
	// Err is the error that a Refused or Lost transaction is answered with.
	Err error
	// Index and Stats belong to a Committed transaction that only read.
	Index uint64
	Stats cypher.Stats
}

// Bounds of the records of ended transactions. Losing one does no harm: the machine records the outcome of a commit, and a
// transaction whose commit has an unknown outcome stays open until it expires.
const (
	maxRemembered     = 256 // per tenant; the oldest are dropped
	maxRememberedNode = 1 << 16
)

// remember records the end of a transaction. The caller holds mu. The client of a held one knows its own ends, so only those
// that it did not cause are recorded.
func (t *Table) remember(mine *holding, id ID, end End) {
	text := id.Text
	if id.Held && end.Kind != Lost {
		return
	}
	if len(mine.ended) >= maxRemembered || len(t.ended) >= maxRememberedNode {
		if len(mine.ended) == 0 {
			return
		}
		delete(t.ended, mine.ended[0])
		mine.ended = mine.ended[1:]
	}
	t.ended[text] = end
	mine.ended = append(mine.ended, text)
}

// Ended returns how a transaction of the current term ended, if that is still recorded.
func (t *Table) Ended(id ID) (End, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	end, ok := t.ended[id.Text]
	return end, ok
}

// overloaded is what clients see of a limit on transactions.
func overloaded(_, whole error) *apierror.Error {
	return apierror.New(apierror.Overloaded, "transactions: %s", whole.Error())
}
