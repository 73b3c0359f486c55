package meter

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// Recalls is how a leader lets nodes keep local tokens and standby units. With the zero value they keep none.
type Recalls struct {
	// Allowed reports whether the cluster's feature level allows them.
	Allowed func() bool
	// Send sends a recall to its node, possibly this one ([Meter.Recall]).
	Send func(ctx context.Context, r ledger.Recall) (ledger.RecallAnswer, error)
}

// RenewLocal reports whether a node may use local tokens.
func (l *Leader) RenewLocal(from string, request ledger.LocalRequest) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.planner == nil {
		return false
	}
	l.followLevel(l.planner)
	return l.planner.RenewLocal(l.config.View().Cluster(), from, request, l.now())
}

// followLevel tells a planner when the feature level allows standby. The caller holds mu.
func (l *Leader) followLevel(p *ledger.Planner) {
	if allowed := l.config.Recalls.Allowed; allowed != nil && allowed() {
		p.EnableStandby(l.now())
	}
}

// keepRecalling sends the recalls that the planner wants until the term ends.
func (l *Leader) keepRecalling(ctx context.Context, own *ledger.Planner) {
	var calls sync.WaitGroup
	defer calls.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.recalling:
		}
		l.mu.Lock()
		due := own.Recalls()
		l.mu.Unlock()
		for _, r := range due {
			calls.Go(func() { l.recall(ctx, own, r) })
		}
	}
}

func (l *Leader) recall(ctx context.Context, own *ledger.Planner, r ledger.Recall) {
	ctx, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	sent := l.now()
	var answer *ledger.RecallAnswer
	if got, err := l.config.Recalls.Send(ctx, r); err == nil {
		answer = &got
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	own.Recalled(l.config.View(), r, answer, sent, l.now())
	l.wakeRecalls(own)
}

// wakeRecalls has the planner's recalls sent. The caller holds mu.
func (l *Leader) wakeRecalls(p *ledger.Planner) {
	if p.HasRecalls() {
		signal(l.recalling)
	}
}
