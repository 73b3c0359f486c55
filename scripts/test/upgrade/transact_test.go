//go:build system

package upgrade

import (
	"context"
	"fmt"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// transact transfers 1 between two accounts and creates the node in one transaction, with each step through another
// node. If the cluster aborts the transaction, it is retried within retryWindow.
func (l *load) transact(ctx context.Context, w *writer, sequence int) (cluster.Outcome, error) {
	began := time.Now()
	for attempt := 0; ; attempt++ {
		outcome, err := l.transactOnce(ctx, w, sequence, attempt)
		switch {
		case err != nil || outcome == cluster.Unknown:
			return outcome, err
		case outcome == cluster.Done:
			l.note(began, attempt)
			return outcome, nil
		case time.Since(began) > retryWindow || ctx.Err() != nil:
			return outcome, fmt.Errorf("no transaction was committed within %v", retryWindow)
		}
		pause(ctx)
	}
}

// transactOnce runs the transaction once. If the outcome is Refused, it had no effect and may be retried.
func (l *load) transactOnce(ctx context.Context, w *writer, sequence, attempt int) (cluster.Outcome, error) {
	// Every second attempt stays with one node: the others cannot succeed while a node is down.
	turn, stride := w.number+sequence+attempt, 1-attempt%2
	node := func(step int) *cluster.Node { return l.c.Nodes[(turn+step*stride)%len(l.c.Nodes)] }
	tx, answer, err := l.k.Begin(ctx, node(0), cluster.TxSpec{TimeoutMs: queryTimeoutMs})
	if tx == nil {
		return cluster.Refused, unexpected(answer, err)
	}
	moved := 0
	for side, text := range []string{
		"MATCH (a:Account {writer: $writer, side: 1}) SET a.n = a.n - 1 RETURN -a.n",
		"MATCH (a:Account {writer: $writer, side: 2}) SET a.n = a.n + 1, a.last = $sequence CREATE (:Written {writer: $writer, sequence: $sequence}) RETURN a.n",
	} {
		answer, outcome, err := tx.Run(ctx, node(1+side), cluster.Query{Text: text, Parameters: map[string]any{"writer": w.number, "sequence": sequence}})
		if outcome != cluster.Done {
			_, _, _ = tx.Rollback(ctx, node(0)) // best effort: otherwise it expires
			return cluster.Refused, unexpected(answer, err)
		}
		n, err := answer.Int()
		if err != nil || side == 1 && int(n) != moved {
			return outcome, fmt.Errorf("%s: the accounts moved by %d and %d, want the same (%v)", text, moved, n, err)
		}
		moved = int(n)
	}
	return l.commit(ctx, tx, turn)
}

// commit sends the commit to one node after another until the response is final.
func (l *load) commit(ctx context.Context, tx *cluster.Tx, turn int) (cluster.Outcome, error) {
	began := time.Now()
	for ; ; turn++ {
		answer, outcome, err := tx.Commit(ctx, l.c.Nodes[turn%len(l.c.Nodes)])
		switch {
		case outcome == cluster.Done:
			return outcome, nil
		case err == nil && answer.Problem.Code == "CONFLICT":
			return cluster.Refused, nil
		case !retryable(answer):
			return outcome, answer.Err()
		case time.Since(began) > retryWindow || ctx.Err() != nil:
			return outcome, fmt.Errorf("no final response to a commit within %v", retryWindow)
		}
		pause(ctx)
	}
}

// unexpected returns an error unless the response says that the cluster is unavailable, or that the transaction was
// lost with its leader. No other client writes these accounts, so there are no other conflicts.
func unexpected(answer *cluster.Answer, err error) error {
	if err != nil || retryable(answer) || answer.Problem.Code == "CONFLICT" {
		return nil
	}
	return answer.Err()
}
