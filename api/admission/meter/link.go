package meter

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// The peer-to-peer methods for metering (docs/specs/ledger.md).
const (
	// methodReport sends a node's usage report to the leader.
	methodReport = "ledger.report"
	// methodBorrow asks the leader for rate tokens for a batch of tenants.
	methodBorrow = "ledger.borrow"
	// methodConsent asks a node to consent to lending by the leader, and to stop using its minimum shares meanwhile.
	methodConsent = "ledger.rest"
	// methodLocal asks the leader to grant or renew the node's lease on local tokens.
	methodLocal = "ledger.local"
	// methodRecall asks a node to give back its local tokens and standby units of some tenants.
	methodRecall = "ledger.recall"
)

type consentRequest struct{ To, Former ledger.Lender }

// LinkConfig holds the dependencies of a node's Meter and Leader. All fields are required.
type LinkConfig struct {
	// Dir is the directory of the spending files, and Cluster is the cluster's id.
	Dir, Cluster string
	Files        files.System
	Machine      *fsm.StateMachine
	Node         *raft.Node
	Leader       *leader.Leader
	// Resident returns the tenants whose data the leader holds in memory, which are sent along with a tick (R22). It
	// returns nil if the set has not changed.
	Resident func() []tenancy.ID
	Draining func() bool
	// MaxStaleness is the setting auth.max_staleness: how long a node that has lost contact with the leader keeps
	// admitting requests.
	MaxStaleness time.Duration
	Logger       *slog.Logger
}

// Link connects a node's Meter and Leader to the Raft log and to the other nodes.
type Link struct {
	// Meter counts tenants' usage on this node. The owner of the Link must close it.
	Meter *Meter
	// Ledger proposes the ledger's ticks while this node is the leader.
	Ledger  *Leader
	config  LinkConfig
	changed chan struct{}
}

// Connect opens the node's Meter, creates its Leader, and registers the handlers of their peer-to-peer methods.
func Connect(c LinkConfig) (l *Link, err error) {
	l = &Link{config: c, changed: make(chan struct{}, 1)}
	view := func() View { return c.Machine.Ledger() }
	l.Ledger = newLeader(LeaderConfig{
		View: view, Propose: l.propose, Words: l.consentTransport(), Recalls: RecallTransport{Send: l.recall},
		MaxStaleness: c.MaxStaleness, Logger: c.Logger,
	})
	l.Meter, err = open(Config{
		Dir: c.Dir, Files: c.Files, Node: c.Node.Self().ID, Cluster: c.Cluster, View: view, News: l.changed, Report: l.report, Borrow: l.borrow,
		Changes:   func() (View, []tenancy.ID, bool) { return c.Machine.LedgerFeed().Changes() },
		Standby:   StandbyConfig{Renew: l.renewLocal},
		HasLeader: c.Leader.Known, Draining: c.Draining, NowMs: c.Node.NowMs, Logger: c.Logger,
	})
	if err != nil {
		return nil, err
	}
	c.Node.HandleCall(methodReport, tenancy.PermissionPeerStatus, l.serveReport)
	c.Node.HandleCall(methodBorrow, tenancy.PermissionPeerStatus, l.serveBorrow)
	c.Node.HandleCall(methodConsent, tenancy.PermissionPeerStatus, l.serveConsent)
	c.Node.HandleCall(methodLocal, tenancy.PermissionPeerStatus, l.serveLocal)
	c.Node.HandleCall(methodRecall, tenancy.PermissionPeerStatus, l.serveRecall)
	return l, nil
}

// Follow wakes the Meter and the Leader whenever the ledger changes in the state machine, until ctx is done.
func (l *Link) Follow(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.config.Machine.LedgerFeed().Changed():
		}
		l.Ledger.Wake()
		signal(l.changed)
	}
}

// propose appends a tick to the Raft log and waits for the result.
func (l *Link) propose(ctx context.Context, tick *ledger.Tick) error {
	_, err := l.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.LedgerTick{Header: h, Tick: tick, Resident: l.config.Resident()}
	})
	return err
}

// report sends a usage report to the leader, which may be this node.
func (l *Link) report(ctx context.Context, encoded []byte) error {
	_, err := leader.Once(l.config.Leader, func(uint64) (struct{}, error) {
		return struct{}{}, l.Ledger.Report(l.config.Node.Self().ID, encoded)
	}, func(node string, _ uint64) (struct{}, error) {
		_, err := l.config.Node.Call(ctx, node, methodReport, encoded)
		return struct{}{}, err
	})
	return err
}

func (l *Link) serveReport(_ context.Context, from string, report []byte) ([]byte, error) {
	switch err := l.Ledger.Report(from, report); {
	case errors.Is(err, ErrNotLeading):
		return nil, leader.NotHere("this node is not the leader")
	case err != nil:
		return nil, peer.Refuse(peer.CodeRefused, "%v", err)
	}
	return nil, nil
}

// borrow requests rate tokens from the leader, which may be this node.
func (l *Link) borrow(ctx context.Context, incarnation uint64, asks []ledger.TokenRequest) ([]ledger.Loan, error) {
	return leader.Once(l.config.Leader, func(uint64) ([]ledger.Loan, error) {
		return l.Ledger.Lend(l.config.Node.Self().ID, incarnation, asks)
	}, func(node string, _ uint64) ([]ledger.Loan, error) {
		var answer borrowAnswer
		err := l.config.Leader.Ask(ctx, node, methodBorrow, newBorrowRequest(incarnation, asks), &answer)
		return answer.loans(), err
	})
}

func (l *Link) serveBorrow(_ context.Context, from string, encoded []byte) ([]byte, error) {
	var request borrowRequest
	if err := peer.Unmarshal(encoded, &request); err != nil || len(request.Asks) > ledger.MaxTenantsPerCall {
		return nil, peer.Refuse(peer.CodeRefused, "malformed token request for %d tenants: %v", len(request.Asks), err)
	}
	loans, err := l.Ledger.Lend(from, request.Incarnation, request.asks())
	switch {
	case errors.Is(err, ErrNotLeading), errors.Is(err, ledger.ErrNotLending):
		return nil, leader.NotHere("%v", err)
	case err != nil:
		return nil, err
	}
	return peer.Marshal(newBorrowAnswer(loans))
}

// consentTransport returns the transport over which this node, as leader, asks for consent to lend tokens.
func (l *Link) consentTransport() ConsentTransport {
	node := l.config.Node
	return ConsentTransport{
		Self: node.Self().ID, Voters: node.Membership().Voters, Ask: l.askConsent,
		Members: func() []string { return append(node.Membership().Voters(), node.Membership().Learners()...) },
	}
}

// askConsent asks a node, possibly this one, for its consent to lending.
func (l *Link) askConsent(ctx context.Context, node string, to, former ledger.Lender) (reply ledger.ConsentReply, err error) {
	if node == l.config.Node.Self().ID {
		return l.Meter.GiveConsent(to, former, l.Ledger.IsLeader), nil
	}
	return reply, l.config.Leader.Ask(ctx, node, methodConsent, &consentRequest{to, former}, &reply)
}

func (l *Link) serveConsent(_ context.Context, from string, encoded []byte) ([]byte, error) {
	var request consentRequest
	if err := peer.Unmarshal(encoded, &request); err != nil || request.To.Node != from {
		return nil, peer.Refuse(peer.CodeRefused, "malformed consent request for lender %q: %v", request.To.Node, err)
	}
	reply := l.Meter.GiveConsent(request.To, request.Former, l.Ledger.IsLeader)
	return peer.Marshal(&reply)
}

// renewLocal asks the leader to grant or renew this node's lease on local tokens.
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
	if err := peer.Unmarshal(encoded, &request); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request for local tokens: %v", err)
	}
	return peer.Marshal(l.Ledger.RenewLocal(from, request))
}

// recall asks a node, possibly this one, to give back local tokens or quota units.
func (l *Link) recall(ctx context.Context, r ledger.Recall) (answer ledger.RecallAnswer, err error) {
	if r.Node == l.config.Node.Self().ID {
		return l.Meter.Recall(r), nil
	}
	err = l.config.Leader.Ask(ctx, r.Node, methodRecall, &r, &answer)
	return answer, err
}

func (l *Link) serveRecall(_ context.Context, _ string, encoded []byte) ([]byte, error) {
	var r ledger.Recall
	if err := peer.Unmarshal(encoded, &r); err != nil || max(len(r.Tokens), len(r.Units)) > ledger.MaxTenantsPerCall {
		return nil, peer.Refuse(peer.CodeRefused, "malformed recall for %d and %d tenants: %v", len(r.Tokens), len(r.Units), err)
	}
	answer := l.Meter.Recall(r)
	return peer.Marshal(&answer)
}
