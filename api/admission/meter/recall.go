package meter

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// RecallTransport lets a leader recall local tokens and standby units from nodes. With the zero value, nodes are not
// allowed to keep either.
type RecallTransport struct {
	// Send sends a recall to the node that it names, possibly this one ([Meter.Recall]).
	Send func(ctx context.Context, r ledger.Recall) (ledger.RecallAnswer, error)
}

// RenewLocal handles a node's request for a lease on local tokens, and reports whether it is granted.
func (l *Leader) RenewLocal(from string, request ledger.LocalRequest) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.planner == nil {
		return false
	}
	return l.planner.RenewLocal(l.config.View().Cluster(), from, request, l.now())
}

// recallLoop sends the planner's recalls to the nodes until the term ends.
func (l *Leader) recallLoop(ctx context.Context, planner *ledger.Planner) {
	var calls sync.WaitGroup
	defer calls.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.recallWakeup:
		}
		l.mu.Lock()
		due := planner.Recalls()
		l.mu.Unlock()
		for _, r := range due {
			calls.Go(func() { l.recall(ctx, planner, r) })
		}
	}
}

func (l *Leader) recall(ctx context.Context, planner *ledger.Planner, r ledger.Recall) {
	ctx, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	sent := l.now()
	var answer *ledger.RecallAnswer
	if got, err := l.config.Recalls.Send(ctx, r); err == nil {
		answer = &got
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	planner.RecordRecall(l.config.View(), r, answer, sent, l.now())
	l.wakeRecalls(planner)
}

// wakeRecalls wakes recallLoop if the planner has recalls to send. The caller holds mu.
func (l *Leader) wakeRecalls(p *ledger.Planner) {
	if p.HasRecalls() {
		signal(l.recallWakeup)
	}
}
