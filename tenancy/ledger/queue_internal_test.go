package ledger

import (
	"strings"
	"testing"
	"time"
)

// queueRig is a pool of ten tokens a second that starts empty, and nodes that ask after each new token.
type queueRig struct {
	state  rateState
	now    int64
	queued map[string]Turns
	served []string
}

func newQueueRig() *queueRig {
	r := &queueRig{now: 1, queued: map[string]Turns{}}
	r.state.pace = PaceOf(Rate{PerSecond: 10 * Micro, Burst: 3})
	r.state.pool = r.state.pace.Empty(r.now)
	return r
}

func (r *queueRig) ask(node string, direct uint64) (admitted uint64) {
	var loan Loan
	queued := r.queued[node]
	ask := TokenRequest{Waiting: queued.Total() + direct, Queued: queued}
	r.state.pool, loan.Now = r.state.pace.Take(r.state.pool, r.now, r.state.divide(node, ask, &loan, r.now))
	for turn, tokens := range loan.Served {
		if queued[turn] -= tokens; tokens > 0 {
			r.served = append(r.served, strings.Repeat(node, int(tokens)))
		}
	}
	r.queued[node] = queued
	return loan.Now - loan.Served.Total()
}

func (r *queueRig) add(node string, turn TurnKind, count uint64) {
	queued := r.queued[node]
	queued[turn] += count
	r.queued[node] = queued
	r.ask(node, 0)
}

// pass lets tokens arrive, and returns the nodes that got them.
func (r *queueRig) pass(tokens int, asking ...string) string {
	r.served = nil
	for range tokens {
		r.now += int64(100 * time.Millisecond)
		for _, node := range asking {
			r.ask(node, 0)
		}
	}
	return strings.Join(r.served, "")
}

func TestQueue_ServesNodesInTheOrderOfArrival(t *testing.T) {
	r := newQueueRig()
	r.add("b", TurnAlone, 2)
	r.add("a", TurnBegin, 1)
	r.add("b", TurnInTransaction, 1)
	r.add("a", TurnAlone, 2)
	if got := r.pass(6, "a", "b"); got != "bbabaa" {
		t.Errorf("got %s", got)
	}
}

func TestQueue_WritersGoFirstAndOthersKeepAShare(t *testing.T) {
	r := newQueueRig()
	r.add("r", TurnAlone, 5)
	r.add("w", TurnAfterWrite, 7)
	if got := r.pass(12, "r", "w"); got != "wwwrwwwrwrrr" {
		t.Errorf("got %s", got)
	}
}

func TestQueue_HoldsNewTransactionsBackWhileManyWait(t *testing.T) {
	r := newQueueRig()
	r.add("b", TurnBegin, 1)
	r.add("r", TurnBeginReadOnly, 1)
	r.add("w", TurnAfterWrite, 27)
	if got := r.pass(10, "b", "r", "w"); got != "wwwrwwwwwb" {
		t.Errorf("got %s", got)
	}
}

func TestQueue_ForgetsANodeThatIsSilent(t *testing.T) {
	r := newQueueRig()
	r.add("gone", TurnAlone, 100)
	r.add("a", TurnAlone, 1)
	if got := r.pass(9, "a") + "|" + r.pass(1, "a"); got != "|a" {
		t.Errorf("got %s", got)
	}
}

func TestQueue_LeavesAQuarterToOtherRequests(t *testing.T) {
	r := newQueueRig()
	r.state.pace = PaceOf(Rate{PerSecond: 10 * Micro, Burst: 20})
	r.state.pool = r.state.pace.Empty(r.now)
	r.add("a", TurnAlone, 1000)
	direct := uint64(0)
	for range 100 {
		r.pass(1)
		direct += r.ask("flood", 50)
		r.ask("a", 0)
	}
	if left := r.queued["a"].Total(); direct != 25 || left != 925 {
		t.Errorf("other requests got %d of 100 tokens, and the queue %d", direct, 1000-left)
	}
}

func TestQueue_NodesAlternateAtTransactionsThatArriveTogether(t *testing.T) {
	for _, begin := range []TurnKind{TurnBegin, TurnBeginReadOnly} {
		r := newQueueRig()
		r.add("x", TurnAlone, 6)
		r.add("a", begin, 4)
		r.pass(1, "x", "a")
		r.add("b", begin, 2)
		r.add("c", begin, 1)
		r.pass(5, "x", "a", "b", "c")
		r.add("c", begin, 1) // too late to overtake a's
		if got := r.pass(8, "a", "b", "c"); got != "abcabaac" {
			t.Errorf("kind %d: got %s", begin, got)
		}
	}
}
