package meter

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// ErrNotLeading means that this node is not the leader, so the call must be sent to another node.
var ErrNotLeading = errors.New("this node is not the leader of the ledger")

// LeaderConfig holds the dependencies of a Leader. All fields are required except Words, Recalls and Logger.
type LeaderConfig struct {
	View func() View
	// Propose appends a tick to the Raft log in the current term. It returns once the tick is applied on this node or
	// has definitely failed.
	Propose func(ctx context.Context, tick *ledger.Tick) error
	// Words is the transport for asking nodes for their consent to lending. If Words.Ask is nil, the leader never lends
	// tokens, and divides each rate into shares.
	Words   ConsentTransport
	Recalls RecallTransport
	// MaxStaleness is the setting auth.max_staleness: how long a node that has lost contact with the leader keeps
	// admitting requests.
	MaxStaleness time.Duration
	Logger       *slog.Logger
}

// Leader runs the ledger's planner while this node is the Raft leader: it receives usage reports, proposes ticks and
// lends rate tokens. It is safe for concurrent use.
type Leader struct {
	config LeaderConfig
	began  time.Time
	wakeup chan struct{}
	// recallWakeup signals that the planner has recalls to send to nodes.
	recallWakeup chan struct{}

	mu      sync.Mutex
	planner *ledger.Planner // guarded by mu; nil while this node is not the leader
}

// newLeader returns a Leader, which is inactive until Lead is called.
func newLeader(c LeaderConfig) *Leader {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return &Leader{config: c, began: time.Now(), wakeup: make(chan struct{}, 1), recallWakeup: make(chan struct{}, 1)}
}

func (l *Leader) now() int64 { return int64(time.Since(l.began)) + 1 }

// Report accepts an encoded usage report sent by the node from. It returns ErrNotLeading if this node is not the
// leader, and ledger.ErrBusy if too many reports are queued.
func (l *Leader) Report(from string, encoded []byte) error {
	r, err := ledger.DecodeReport(encoded)
	if err != nil {
		return err
	}
	if r.Node != from {
		return errors.New("the node id in the usage report does not match its sender")
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.planner == nil {
		return ErrNotLeading
	}
	err = l.planner.Report(r, l.now())
	l.Wake()
	return err
}

// Wake tells the leader that the state machine has changed, so that it checks whether a tick is due.
func (l *Leader) Wake() { signal(l.wakeup) }

// Lead proposes ticks and lends tokens until ctx is done. Call it after the term's TermStart command has been applied
// on this node, and cancel ctx when the term ends. At most one tick is in flight, and none is proposed if there is
// nothing to record.
func (l *Leader) Lead(ctx context.Context, term uint64) {
	l.mu.Lock()
	planner := ledger.NewPlanner(l.config.MaxStaleness, l.now())
	if l.config.Recalls.Send != nil {
		planner.EnableStandby(l.now())
	}
	l.planner = planner
	var loops sync.WaitGroup
	defer loops.Wait()
	if l.config.Words.Ask != nil {
		planner.DeferShares(l.now())
		loops.Go(func() { l.consentLoop(ctx, planner, term) })
	}
	l.mu.Unlock()
	if l.config.Recalls.Send != nil {
		loops.Go(func() { l.recallLoop(ctx, planner) })
	}
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.planner == planner { // otherwise a later term has already installed its own planner
			l.planner = nil
		}
	}()
	for ctx.Err() == nil {
		tick, wait := l.next(planner)
		if tick == nil {
			l.pause(ctx, wait)
			continue
		}
		if err := l.config.Propose(ctx, tick); err != nil && ctx.Err() == nil {
			l.config.Logger.Debug("a ledger tick was not applied", "error", err)
			l.pause(ctx, int64(ledger.TickInterval/20)) // no usage is lost: reports are cumulative and are sent again
		}
	}
}

// next returns the tick to propose now or, if none is due, the nanoseconds to wait.
func (l *Leader) next(p *ledger.Planner) (tick *ledger.Tick, wait int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.wakeRecalls(p)
	view := l.config.View()
	now := l.now()
	p.Observe(view.Cluster(), now)
	at, due := p.Due(view, now)
	switch {
	case !due:
		return nil, int64(time.Hour)
	case at > now:
		return nil, at - now
	}
	if tick = p.Plan(view, now); tick == nil {
		return nil, int64(ledger.TickInterval)
	}
	return tick, 0
}

// pause blocks until Wake is called, wait nanoseconds have elapsed or ctx is done.
func (l *Leader) pause(ctx context.Context, wait int64) {
	timer := time.NewTimer(time.Duration(wait))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-l.wakeup:
	case <-ctx.Done():
	}
}
