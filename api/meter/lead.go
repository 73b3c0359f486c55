package meter

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// ErrNotLeading means that this node does not lead the ledger, so a report must go to another.
var ErrNotLeading = errors.New("this node does not lead the ledger")

// LeaderConfig holds what a Leader depends on. All fields are required but Words, Recalls and Logger.
type LeaderConfig struct {
	View func() View
	// Propose puts a tick into the log, in the current term, and returns once it is applied here or never will be.
	Propose func(ctx context.Context, tick *ledger.Tick) error
	// Words lets the leader get the nodes' consent to lend. Without Words.Ask it never lends.
	Words   Words
	Recalls Recalls
	// MaxStaleness is auth.max_staleness.
	MaxStaleness time.Duration
	Logger       *slog.Logger
}

// Leader plans the ledger's ticks while this node leads. It is safe for concurrent use.
type Leader struct {
	config LeaderConfig
	began  time.Time
	woken  chan struct{}
	// recalling signals that the planner has recalls to send.
	recalling chan struct{}

	mu      sync.Mutex
	planner *ledger.Planner // guarded by mu; nil while this node does not lead
}

// NewLeader returns a Leader, which does nothing before Lead.
func NewLeader(c LeaderConfig) *Leader {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return &Leader{config: c, began: time.Now(), woken: make(chan struct{}, 1), recalling: make(chan struct{}, 1)}
}

func (l *Leader) now() int64 { return int64(time.Since(l.began)) + 1 }

// Report accepts a report of the node from. It returns ErrNotLeading if this node does not lead, and ledger.ErrBusy if too
// many reports are waiting.
func (l *Leader) Report(from string, encoded []byte) error {
	r, err := ledger.DecodeReport(encoded)
	if err != nil {
		return err
	}
	if r.Node != from {
		return errors.New("the report names another node than its sender")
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

// Wake makes the leader check for work, because the machine has changed.
func (l *Leader) Wake() { signal(l.woken) }

// Lead plans ticks, and lends, until the context ends, which must happen when the term ends. Call it once the term's
// TermStart is applied here. One tick is in flight at a time, and none if there is nothing to report.
func (l *Leader) Lead(ctx context.Context, term uint64) {
	l.mu.Lock()
	own := ledger.NewPlanner(l.config.MaxStaleness, l.now())
	l.followLevel(own)
	l.planner = own
	var beside sync.WaitGroup
	defer beside.Wait()
	if l.config.Words.Ask != nil {
		own.Hope(l.now())
		beside.Go(func() { l.keepConsent(ctx, own, term) })
	}
	l.mu.Unlock()
	if l.config.Recalls.Send != nil {
		beside.Go(func() { l.keepRecalling(ctx, own) })
	}
	defer func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.planner == own { // otherwise the next term has begun
			l.planner = nil
		}
	}()
	for ctx.Err() == nil {
		tick, wait := l.next(own)
		if tick == nil {
			l.pause(ctx, wait)
			continue
		}
		if err := l.config.Propose(ctx, tick); err != nil && ctx.Err() == nil {
			l.config.Logger.Debug("a ledger tick was not applied", "error", err)
			l.pause(ctx, int64(ledger.TickEvery/20)) // nothing is lost: reports are cumulative and sent again
		}
	}
}

// next returns the tick that is due, or how long to wait for one.
func (l *Leader) next(p *ledger.Planner) (tick *ledger.Tick, wait int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	defer l.wakeRecalls(p)
	l.followLevel(p)
	view, now := l.config.View(), l.now()
	p.Observe(view.Cluster(), now)
	at, due := p.Due(view, now)
	switch {
	case !due:
		return nil, int64(time.Hour)
	case at > now:
		return nil, at - now
	}
	if tick = p.Plan(view, now); tick == nil {
		return nil, int64(ledger.TickEvery)
	}
	return tick, 0
}

// pause waits for a signal, or until wait nanoseconds have passed.
func (l *Leader) pause(ctx context.Context, wait int64) {
	timer := time.NewTimer(time.Duration(wait))
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-l.woken:
	case <-ctx.Done():
	}
}
