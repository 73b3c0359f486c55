package hivehub

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"
)

// Default intervals of the reconciler.
const (
	DefaultPoll       = 10 * time.Second
	DefaultUsageEvery = 60 * time.Second
)

// ErrNotRunning says that the reconciler does not run on this node, because it is not the leader.
var ErrNotRunning = errors.New("hivehub: the reconciler is not running on this node")

// ReconcilerConfig configures a Reconciler.
type ReconcilerConfig struct {
	Client   *Client
	Machine  Machine
	Proposer Proposer
	// Placer is nil if all users are this cluster's.
	Placer Placer
	// Poll and UsageEvery are the intervals for pulling users and keys and for reporting usage, with a jitter of ±20 %.
	// 0 means the default.
	Poll, UsageEvery time.Duration
	// Windows determine the state; zeros mean the defaults.
	Windows Windows
	// Logger gets state changes, invalid rows and failures; it may be nil.
	Logger *slog.Logger
}

// Reconciler synchronizes the cluster with the hub while [Reconciler.Run] runs on the leader. Safe for concurrent use.
type Reconciler struct {
	client     *Client
	machine    Machine
	proposer   Proposer
	placer     Placer
	schedule   Schedule
	logger     *slog.Logger
	counts     counts
	wakePull   chan struct{} // capacity 1
	wakeSend   chan struct{} // capacity 1
	learner    *Learner
	userFaults *UserFaults
	// lastPeriodUser is the user after which the next pull looks for ended periods. Only pulls use it.
	lastPeriodUser string
	// undecided is set once the running pull has met a user whose cell is not known. Its cursors move no further.
	undecided bool
	// noFeeds is set if the hub has answered the last request for a feed with 404.
	noFeeds atomic.Bool

	mu      sync.Mutex
	running context.Context // guarded by mu; nil while Run is not running
	next    *pullRound      // guarded by mu; the next pull, if somebody waits for it
	state   State           // guarded by mu; the last one logged
	faults  ReportFaults    // guarded by mu
}

// pullRound is a pull that callers wait for.
type pullRound struct {
	done chan struct{}
	err  error // set before done is closed
}

// counts are the counters behind Counts.
type counts struct {
	pulls, pullFailures, users, keys, refused, reports, reportFailures, learned, unknown atomic.Uint64
}

// Counts are counters since the reconciler was created, for metrics.
type Counts struct {
	// Pulls that were complete, and those that failed.
	Pulls, PullFailures uint64
	// Users and Keys that changed, and Refused rows that were invalid.
	Users, Keys, Refused uint64
	// Reports that the hub accepted, and failed ones.
	Reports, ReportFailures uint64
	// Learned keys by lookups, and lookups of keys that do not exist.
	Learned, Unknown uint64
}

// Status describes the connection to the hub.
type Status struct {
	State    State
	LastPull time.Time
	Breaker  BreakerState
	Counts   Counts
}

// NewReconciler returns a reconciler that does not run yet. Errors are ErrConfiguration.
func NewReconciler(config ReconcilerConfig) (*Reconciler, error) {
	if config.Client == nil || config.Machine == nil || config.Proposer == nil {
		return nil, fmt.Errorf("%w: a reconciler needs a client, a machine and a proposer", ErrConfiguration)
	}
	if config.Logger == nil {
		config.Logger = slog.New(slog.DiscardHandler)
	}
	r := &Reconciler{
		client: config.Client, machine: config.Machine, proposer: config.Proposer, placer: config.Placer,
		logger: config.Logger, wakePull: make(chan struct{}, 1), wakeSend: make(chan struct{}, 1),
		userFaults: &UserFaults{},
	}
	if err := r.schedule.Set(Intervals{config.Poll, config.UsageEvery, config.Windows}); err != nil {
		return nil, err
	}
	r.learner = NewLearner(ClusterQuestions, r.learn)
	return r, nil
}

// Schedule returns the intervals in use. A change of them causes a pull and a usage report at once.
func (r *Reconciler) Schedule() *Schedule { return &r.schedule }

// Run synchronizes until the context ends, which must happen when the node stops leading. It waits for everything that
// it started. It may be called again afterwards, but not concurrently.
func (r *Reconciler) Run(ctx context.Context) error {
	r.mu.Lock()
	if r.running != nil {
		r.mu.Unlock()
		return fmt.Errorf("%w: the reconciler is already running", ErrConfiguration)
	}
	r.running = ctx
	r.mu.Unlock()
	r.learner.Open(ctx)

	var work sync.WaitGroup
	work.Go(func() { r.loop(ctx, func(i Intervals) time.Duration { return i.Poll }, r.wakePull, r.pullRound) })
	work.Go(func() { r.loop(ctx, func(i Intervals) time.Duration { return i.UsageEvery }, r.wakeSend, r.report) })
	work.Wait()

	r.mu.Lock()
	r.running = nil
	r.faults = ReportFaults{}
	left := r.next
	r.next = nil
	r.mu.Unlock()
	if left != nil {
		left.err = ErrNotRunning
		close(left.done)
	}
	r.learner.Close()
	r.userFaults.Clear()
	return nil
}

// loop calls work immediately, then at each interval or wake-up.
func (r *Reconciler) loop(ctx context.Context, interval func(Intervals) time.Duration, wake <-chan struct{}, work func(context.Context)) {
	for {
		intervals, changed := r.schedule.Watch()
		every := interval(intervals)
		work(ctx)
		timer := time.NewTimer(every*4/5 + rand.N(every*2/5+1))
		select {
		case <-timer.C:
		case <-wake:
		case <-changed:
		case <-ctx.Done():
		}
		timer.Stop()
		if ctx.Err() != nil {
			return
		}
	}
}

// PullNow waits for a pull that starts after the call. Concurrent callers share one.
func (r *Reconciler) PullNow(ctx context.Context) error {
	r.mu.Lock()
	if r.running == nil || r.running.Err() != nil {
		r.mu.Unlock()
		return ErrNotRunning
	}
	if r.next == nil {
		r.next = &pullRound{done: make(chan struct{})}
	}
	round := r.next
	r.mu.Unlock()
	wake(r.wakePull)
	select {
	case <-round.done:
		return round.err
	case <-ctx.Done():
		return fmt.Errorf("pull from the hub: %w", context.Cause(ctx))
	}
}

// ReportNow triggers a usage report without waiting for it.
func (r *Reconciler) ReportNow() { wake(r.wakeSend) }

func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// pullRound pulls and notifies the callers of PullNow.
func (r *Reconciler) pullRound(ctx context.Context) {
	r.mu.Lock()
	round := r.next
	r.next = nil
	r.mu.Unlock()
	err := r.pull(ctx)
	switch {
	case err == nil:
		r.counts.pulls.Add(1)
	case ctx.Err() != nil:
		err = ErrNotRunning
	default:
		r.counts.pullFailures.Add(1)
		if r.LacksFeeds() {
			r.logger.Error(NoFeeds, "error", err)
			break
		}
		r.logger.Warn("pull from the hub failed", "error", err, "breaker", r.client.Breaker())
	}
	r.logState()
	if round != nil {
		round.err = err
		close(round.done)
	}
}

// NoFeeds says what LacksFeeds means, and what to do.
const NoFeeds = `the hub does not serve the feeds of the extended contract: set hivehub.contract = "published"`

// LacksFeeds reports whether the last pull has failed because the hub has no feed of users or keys.
func (r *Reconciler) LacksFeeds() bool { return r.noFeeds.Load() }

// logState logs a change of the state.
func (r *Reconciler) logState() {
	last := r.machine.LastPull()
	state := r.schedule.Get().Windows.State(time.Now(), last)
	r.mu.Lock()
	before := r.state
	r.state = state
	r.mu.Unlock()
	if state == before {
		return
	}
	level := slog.LevelWarn
	if state == StateFresh {
		level = slog.LevelInfo
	}
	r.logger.Log(context.Background(), level, "hub state changed", "from", before, "to", state, "last_pull", last)
}

// Status returns the current status. It is valid on every node, whether the reconciler runs or not.
func (r *Reconciler) Status() Status {
	last := r.machine.LastPull()
	return Status{State: r.schedule.Get().Windows.State(time.Now(), last), LastPull: last, Breaker: r.client.Breaker(), Counts: Counts{
		Pulls: r.counts.pulls.Load(), PullFailures: r.counts.pullFailures.Load(), Users: r.counts.users.Load(), Keys: r.counts.keys.Load(),
		Refused: r.counts.refused.Load(), Reports: r.counts.reports.Load(), ReportFailures: r.counts.reportFailures.Load(),
		Learned: r.counts.learned.Load(), Unknown: r.counts.unknown.Load(),
	}}
}
