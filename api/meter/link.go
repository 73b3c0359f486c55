package meter

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Calls between nodes about what tenants spend (docs/specs/ledger.md).
const (
	// methodSpent sends a node's report to the leader.
	methodSpent = "ledger.report"
	// methodBorrow borrows requests of many tenants' rates from the leader.
	methodBorrow = "ledger.borrow"
	// methodRest asks a node to suspend its floors and to consent to a single lender.
	methodRest = "ledger.rest"
	// methodLocal asks the lender for the right to use local tokens.
	methodLocal = "ledger.local"
	// methodRecall asks a node for its local tokens and standby units of some tenants.
	methodRecall = "ledger.recall"
)

type restRequest struct{ To, Over ledger.Lender }

// LinkConfig holds what a node's Meter and Leader depend on. All fields are required.
type LinkConfig struct {
	// Dir is the directory of the spending files, Cluster the cluster's id.
	Dir, Cluster string
	Machine      *fsm.Machine
	Node         *raft.Node
	Leader       *leader.Leader
	// Resident returns the tenants in this leader's memory, to be sent with a tick (R22); nil if they have not changed.
	Resident func() []tenancy.ID
	Draining func() bool
	// MaxStaleness is auth.max_staleness.
	MaxStaleness time.Duration
	Logger       *slog.Logger
}

// Link connects a node's Meter and Leader with the log and with other nodes.
type Link struct {
	// Meter counts what is spent here. The owner of the link must close it.
	Meter *Meter
	// Ledger plans the ledger's ticks while this node leads.
	Ledger *Leader
	config LinkConfig
	news   chan struct{}
}

// Connect opens the meter and prepares the leader's part, and registers their calls.
func Connect(c LinkConfig) (l *Link, err error) {
	l = &Link{config: c, news: make(chan struct{}, 1)}
	view := func() View { return c.Machine.Ledger() }
	l.Ledger = NewLeader(LeaderConfig{
		View: view, Propose: l.propose, Words: l.words(), Recalls: Recalls{Allowed: c.Machine.AllowsStandby, Send: l.recall},
		MaxStaleness: c.MaxStaleness, Logger: c.Logger,
	})
	l.Meter, err = Open(Config{
		Dir: c.Dir, Node: c.Node.Self().ID, Cluster: c.Cluster, View: view, News: l.news, Report: l.report, Borrow: l.borrow,
		Changes:   func() (View, []tenancy.ID, bool) { return c.Machine.LedgerChanges() },
		Standby:   Standby{Allowed: c.Machine.AllowsStandby, Renew: l.renewLocal},
		HasLeader: c.Leader.Known, Draining: c.Draining, NowMs: leader.NowMs, Logger: c.Logger,
	})
	if err != nil {
		return nil, err
	}
	c.Node.HandleCall(methodSpent, tenancy.FunctionPeerStatus, l.serveReport)
	c.Node.HandleCall(methodBorrow, tenancy.FunctionPeerStatus, l.serveBorrow)
	c.Node.HandleCall(methodRest, tenancy.FunctionPeerStatus, l.serveRest)
	c.Node.HandleCall(methodLocal, tenancy.FunctionPeerStatus, l.serveLocal)
	c.Node.HandleCall(methodRecall, tenancy.FunctionPeerStatus, l.serveRecall)
	return l, nil
}

// Follow passes on the machine's signals until the context ends.
func (l *Link) Follow(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.config.Machine.LedgerNews():
		}
		l.Ledger.Wake()
		signal(l.news)
	}
}

// propose puts a tick into the log.
func (l *Link) propose(ctx context.Context, tick *ledger.Tick) error {
	_, err := l.config.Leader.Command(ctx, func(h fsm.Header) fsm.Command {
		return &fsm.LedgerTick{Header: h, Tick: tick, Resident: l.config.Resident()}
	})
	return err
}

// report sends a report to the leader.
func (l *Link) report(ctx context.Context, encoded []byte) error {
	_, err := leader.Once(l.config.Leader, func(uint64) (struct{}, error) {
		return struct{}{}, l.Ledger.Report(l.config.Node.Self().ID, encoded)
	}, func(node string, _ uint64) (struct{}, error) {
		_, err := l.config.Node.Call(ctx, node, methodSpent, encoded)
		return struct{}{}, err
	})
	return err
}

func (l *Link) serveReport(_ context.Context, from string, report []byte) ([]byte, error) {
	switch err := l.Ledger.Report(from, report); {
	case errors.Is(err, ErrNotLeading):
		return nil, leader.NotHere("this node does not lead")
	case err != nil:
		return nil, peer.Refuse(peer.CodeRefused, "%v", err)
	}
	return nil, nil
}

// borrow sends a request for tokens to the leader.
func (l *Link) borrow(ctx context.Context, incarnation uint64, asks []ledger.Ask) ([]ledger.Loan, error) {
	return leader.Once(l.config.Leader, func(uint64) ([]ledger.Loan, error) {
		return l.Ledger.Lend(l.config.Node.Self().ID, incarnation, asks)
	}, func(node string, _ uint64) ([]ledger.Loan, error) {
		var answer borrowAnswer
		err := l.config.Leader.Ask(ctx, node, methodBorrow, newBorrowRequest(incarnation, asks), &answer)
		if peer.CodeOf(err) == peer.CodeUnknownMethod {
			return nil, ErrForeignLeader
		}
		return answer.loans(), err
	})
}

func (l *Link) serveBorrow(_ context.Context, from string, encoded []byte) ([]byte, error) {
	var request borrowRequest
	if err := wire.Unmarshal(encoded, &request); err != nil || len(request.Asks) > ledger.MaxAsks {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for the rates of %d tenants: %v", len(request.Asks), err)
	}
	loans, err := l.Ledger.Lend(from, request.Incarnation, request.asks())
	switch {
	case errors.Is(err, ErrNotLeading), errors.Is(err, ledger.ErrNotLending):
		return nil, leader.NotHere("%v", err)
	case err != nil:
		return nil, err
	}
	return wire.Marshal(newBorrowAnswer(loans))
}

// words returns how this node gets the consent to lend.
func (l *Link) words() Words {
	node := l.config.Node
	return Words{
		Self: node.Self().ID, Voters: node.Membership().Voters, Ask: l.askRest,
		Members: func() []string { return append(node.Membership().Voters(), node.Membership().Learners()...) },
	}
}

// askRest asks a node, possibly this one, for its consent.
func (l *Link) askRest(ctx context.Context, node string, to, over ledger.Lender) (word ledger.Word, err error) {
	if node == l.config.Node.Self().ID {
		return l.Meter.Rest(to, over, l.Ledger.Leads), nil
	}
	return word, l.config.Leader.Ask(ctx, node, methodRest, &restRequest{to, over}, &word)
}

func (l *Link) serveRest(_ context.Context, from string, encoded []byte) ([]byte, error) {
	var request restRequest
	if err := wire.Unmarshal(encoded, &request); err != nil || request.To.Node != from {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for consent, in the name of %q: %v", request.To.Node, err)
	}
	word := l.Meter.Rest(request.To, request.Over, l.Ledger.Leads)
	return wire.Marshal(&word)
}

// renewLocal asks the leader for the right to use local tokens.
func (l *Link) renewLocal(ctx context.Context, request ledger.LocalRequest) (bool, error) {
	return leader.Once(l.config.Leader, func(uint64) (bool, error) {
		return l.Ledger.RenewLocal(l.config.Node.Self().ID, request), nil
	}, func(node string, _ uint64) (granted bool, err error) {
		err = l.config.Leader.Ask(ctx, node, methodLocal, &request, &granted)
		return granted, err
	})
}

func (l *Link) serveLocal(_ context.Context, from string, encoded []byte) ([]byte, error) {
	var request ledger.LocalRequest
	if err := wire.Unmarshal(encoded, &request); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for local tokens: %v", err)
	}
	return wire.Marshal(l.Ledger.RenewLocal(from, request))
}

// recall sends a recall to a node, possibly this one.
func (l *Link) recall(ctx context.Context, r ledger.Recall) (answer ledger.RecallAnswer, err error) {
	if r.Node == l.config.Node.Self().ID {
		return l.Meter.Recall(r), nil
	}
	err = l.config.Leader.Ask(ctx, r.Node, methodRecall, &r, &answer)
	return answer, err
}

func (l *Link) serveRecall(_ context.Context, _ string, encoded []byte) ([]byte, error) {
	var r ledger.Recall
	if err := wire.Unmarshal(encoded, &r); err != nil || max(len(r.Tokens), len(r.Units)) > ledger.MaxAsks {
		return nil, peer.Refuse(peer.CodeRefused, "malformed recall for %d and %d tenants: %v", len(r.Tokens), len(r.Units), err)
	}
	answer := l.Meter.Recall(r)
	return wire.Marshal(&answer)
}
