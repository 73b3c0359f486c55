package meter

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// Words is how a leader gets the nodes' consent, without which it may not lend.
type Words struct {
	// Self is this node's id.
	Self string
	// Voters and Members return the ids in the latest configuration, including this node's.
	Voters, Members func() []string
	// Ask asks a node, possibly this one, for its consent. over is a lender that is known not to lend any more.
	Ask func(ctx context.Context, node string, to, over ledger.Lender) (ledger.Word, error)
}

// soon is the pause between attempts of a leader that cannot lend yet.
const soon = 20 * time.Millisecond

// Leads reports whether this node leads the ledger.
func (l *Leader) Leads() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.planner != nil
}

// Lend lends requests of tenants' rates to a node. It returns ErrNotLeading or ledger.ErrNotLending if it cannot.
func (l *Leader) Lend(from string, incarnation uint64, asks []ledger.Ask) ([]ledger.Loan, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.planner == nil {
		return nil, ErrNotLeading
	}
	defer l.wakeRecalls(l.planner)
	return l.planner.Lend(l.config.View(), from, incarnation, asks, l.now())
}

// keepConsent keeps asking all nodes for their consent until the term ends.
func (l *Leader) keepConsent(ctx context.Context, own *ledger.Planner, term uint64) {
	to, held := ledger.Lender{Node: l.config.Words.Self, Term: term}, map[string]ledger.Lender{}
	for ctx.Err() == nil {
		wait := time.Duration(ledger.RestEvery)
		if !l.round(ctx, own, to, held) {
			wait = soon
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
		}
	}
}

// round asks each node once, and reports whether this node can lend. held are the lenders that have the nodes' consent.
func (l *Leader) round(ctx context.Context, own *ledger.Planner, to ledger.Lender, held map[string]ledger.Lender) (lends bool) {
	ctx, cancel := context.WithTimeout(ctx, ledger.RestEvery)
	defer cancel()
	var asked sync.WaitGroup
	for _, node := range l.config.Words.Members() {
		l.mu.Lock()
		over := held[node]
		if !own.Has(over.Node, l.now()) {
			over = ledger.Lender{}
		}
		l.mu.Unlock()
		asked.Go(func() {
			sent := l.now()
			word, err := l.config.Words.Ask(ctx, node, to, over)
			if err != nil {
				return
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			if held[node] = word.To; !word.Given {
				own.Hope(l.now()) // another node lends, or did a moment ago
				return
			}
			own.Heard(node, word, sent)
			own.Entrust(to.Node, l.config.Words.Voters(), l.config.Words.Members(), l.now())
		})
	}
	asked.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	return own.Lends(l.now())
}
