package tx

import (
	"context"

	"github.com/hivellm/nexus/api/txn/running"
)

// sideWork is what a statement does beside its evaluation: comparing the transaction's reads with a later version, and moving there.
// It counts as work of the statement's query, so it takes time slices, stops with that query and is billed.
type sideWork struct {
	ctx   context.Context
	query *running.Query // nil if the statement has none
	paced bool
}

// pause is the checkpoint of the work.
func (w *sideWork) pause() error { return w.Reserve(0) }

// Reserve implements graph.Reserver. The memory counts until the next checkpoint of the evaluator.
func (w *sideWork) Reserve(bytes int64) error {
	if w.query == nil || w.ctx.Err() != nil {
		return w.ctx.Err()
	}
	w.paced = true
	return w.query.Adjust(bytes)
}

// end releases the time slice, since the statement may wait next.
func (w *sideWork) end() {
	if w.paced {
		w.paced = false
		w.query.Over()
	}
}
