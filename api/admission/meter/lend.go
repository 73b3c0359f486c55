package meter

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// ConsentTransport lets a leader ask the nodes for their consent, which it needs in order to lend rate tokens.
type ConsentTransport struct {
	// Self is this node's id.
	Self string
	// Voters and Members return the node ids in the latest Raft configuration, including this node's.
	Voters, Members func() []string
	// Ask asks a node, possibly this one, to consent to lending by to. former is a lender that is known to have stopped
	// lending.
	Ask func(ctx context.Context, node string, to, former ledger.Lender) (ledger.ConsentReply, error)
}

// consentRetryDelay is the pause between rounds of consent requests while too few nodes have consented.
const consentRetryDelay = 20 * time.Millisecond

// IsLeader reports whether this node is running the ledger's planner.
func (l *Leader) IsLeader() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.planner != nil
}

// Lend answers a node's requests for rate tokens. It returns ErrNotLeading if this node is not the leader, and
// ledger.ErrNotLending if too few nodes have consented.
func (l *Leader) Lend(from string, incarnation uint64, asks []ledger.TokenRequest) ([]ledger.Loan, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.planner == nil {
		return nil, ErrNotLeading
	}
	defer l.wakeRecalls(l.planner)
	return l.planner.Lend(l.config.View(), from, incarnation, asks, l.now())
}

// consentLoop obtains and renews all nodes' consent to lending until the term ends.
func (l *Leader) consentLoop(ctx context.Context, planner *ledger.Planner, term uint64) {
	to := ledger.Lender{Node: l.config.Words.Self, Term: term}
	held := map[string]ledger.Lender{}
	for ctx.Err() == nil {
		wait := time.Duration(ledger.ConsentRenewInterval)
		if !l.requestConsents(ctx, planner, to, held) {
			wait = consentRetryDelay
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
		}
	}
}

// requestConsents asks every node once for its consent, and reports whether this leader can now lend. held maps each
// node to the lender that it last named as holding its consent.
func (l *Leader) requestConsents(ctx context.Context, planner *ledger.Planner, to ledger.Lender, held map[string]ledger.Lender) (lends bool) {
	ctx, cancel := context.WithTimeout(ctx, ledger.ConsentRenewInterval)
	defer cancel()
	var asked sync.WaitGroup
	for _, node := range l.config.Words.Members() {
		l.mu.Lock()
		former := held[node]
		if !planner.HasConsent(former.Node, l.now()) {
			former = ledger.Lender{}
		}
		l.mu.Unlock()
		asked.Go(func() {
			sent := l.now()
			reply, err := l.config.Words.Ask(ctx, node, to, former)
			if err != nil {
				return
			}
			l.mu.Lock()
			defer l.mu.Unlock()
			held[node] = reply.To
			if !reply.Given {
				planner.DeferShares(l.now()) // another leader is lending, or was until a moment ago
				return
			}
			planner.RecordConsent(node, reply, sent)
			planner.UpdateLending(to.Node, l.config.Words.Voters(), l.config.Words.Members(), l.now())
		})
	}
	asked.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	return planner.CanLend(l.now())
}
