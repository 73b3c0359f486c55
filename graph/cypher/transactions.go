package cypher

import (
	"context"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
)

// Transactions commits the batches of a query with CALL { … } IN TRANSACTIONS.
type Transactions = exec.Transactions

// BatchError is the error of a batch that was not committed, and that may be followed by others.
type BatchError = exec.BatchError

// Transact runs a query with CALL { … } IN TRANSACTIONS, which writes in transactions of its own. The part before the
// subquery reads g. After an error, what was committed stays. Errors are *Error, *LimitError, or come from the sink or the
// transactions.
func Transact(ctx context.Context, q *Query, g *graph.Graph, opts Options, transactions Transactions, sink Sink) (Summary, error) {
	in := opts.inputs()
	in.Transactions = converting{transactions}
	return runWith(ctx, q, g, nil, in, sink)
}

// converting gives the errors of a batch their form outside of this package before the transactions see them.
type converting struct{ to Transactions }

// Commit implements Transactions.
func (c converting) Commit(write func(d *graph.Draft) error) (string, *graph.Graph, error) {
	return c.to.Commit(func(d *graph.Draft) error { return convertError(write(d)) })
}
