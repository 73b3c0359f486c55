package hubpoll

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/internal/sleep"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
)

const (
	// lookupTimeout bounds a lookup that a request waits for, renewalTimeout one of a key that the hub has accepted before.
	lookupTimeout, renewalTimeout = 2*hivehub.DefaultTimeout + 5*time.Second, 3 * time.Minute
	// maxRenewals bounds the known keys that wait for the hub, maxUserRenewals those of one user.
	maxRenewals, maxUserRenewals = 4_096, 4
	// maxActiveUsers bounds the users that wait for a poll. One that finds no room is named again by its next request.
	maxActiveUsers = 1 << 14
	// maxWorkers bounds the concurrent polls of each class.
	maxWorkers = 8
	// probesPerWindow is how often the contact with the hub is confirmed within the fresh window.
	probesPerWindow = 4
	// retriedUsers is how many users with a fault are asked about again at each probe.
	retriedUsers = 100
)

// Config holds the settings and what a poller depends on. None has a default.
type Config struct {
	Client  *hivehub.Client
	Machine *fsm.Machine
	// Command proposes a system command in the term that this node leads, and waits for its outcome.
	Command func(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error)
	// Placer is nil if all users are this cluster's.
	Placer hivehub.Placer
	Logger *slog.Logger

	// Rate limits the calls per second.
	Rate int
	// Route is where limits are read; Plan fills in those that the hub omits.
	Route string
	Plan  string
	// Schedule has the intervals. Its Poll is the age from which an active user's limits are read again.
	Schedule *hivehub.Schedule
	// KeyLifetime is 0 if the hub's keys are not validated.
	KeyLifetime time.Duration
	// UsageFields is nil if no usage is sent.
	UsageFields hivehub.UsageFields
}

// idleAfter is the age from which the limits of a user without requests are read again. So an outage must last three quarters
// of the stale window before anybody expires.
func (c *Config) idleAfter() time.Duration { return c.Schedule.Get().Windows.Stale / 4 }

// RefreshAfter is the age from which a request should have its user's limits read again.
func (c *Config) RefreshAfter() time.Duration { return min(c.Schedule.Get().Poll, c.idleAfter()) }

// pause waits for an interval that depends on the schedule, or until the schedule changes. It reports whether ctx is still alive.
func (c *Config) pause(ctx context.Context, interval func() time.Duration) bool {
	_, changed := c.Schedule.Watch()
	timer := time.NewTimer(interval())
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-changed:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// CheckLevel returns a [*fsm.LevelError] until all members can apply what the published contract writes.
func (c *Config) CheckLevel() error {
	if level := c.Machine.FeatureLevel(); level < command.LevelPublishedHub {
		return &fsm.LevelError{What: `users of hivehub.contract = "published"`, Needs: command.LevelPublishedHub, Has: level}
	}
	return nil
}

// Poller talks to the hub while Run runs. Otherwise its lookups return hivehub.ErrNotRunning. Safe for concurrent use.
type Poller struct {
	Config
	hub     fsm.Hub
	current atomic.Pointer[term]

	countsMu sync.Mutex
	counts   hivehub.Counts // guarded by countsMu
}

// New returns a poller that does not run yet.
func New(c Config) *Poller { return &Poller{Config: c, hub: c.Machine.Hub()} }

// term is the poller's work and memory for one term of leadership.
type term struct {
	*Poller
	pacer     *pacer
	recorder  recorder
	contactMs atomic.Int64 // when the last call that succeeded was made

	active     chan string // of users that have claimed their place in polled
	polled     holds       // users that wait for a poll, or were just polled
	absent     holds       // users whom the hub does not know
	notFound   holds       // known users without a good answer, who cannot show that the route works
	newUsers   *flights
	userFaults hivehub.UserFaults

	knownKeys, unknownKeys *flights
	unknownBudget          *hivehub.Questions
	renewed, rejected      holds // by the id of a key

	planMissing sync.Once

	faultsMu sync.Mutex
	faults   Faults // guarded by faultsMu; without Limits
}

// Faults is what the leader could not get done.
type Faults struct {
	Limits  hivehub.LimitFaults
	Reports hivehub.ReportFaults
	// Validation is why the last answer about a key could not be understood; "" if it could.
	Validation string
}

// Run works until ctx ends, which must happen when this node's term ends. It waits for all that it started.
func (p *Poller) Run(ctx context.Context) {
	if !p.awaitLevel(ctx) {
		return
	}
	t := &term{
		Poller: p, pacer: newPacer(p.Rate), recorder: recorder{wake: make(chan struct{}, 1)}, active: make(chan string, maxActiveUsers),
		newUsers:    newFlights(ctx, lookupTimeout, 3*p.Rate, 3*p.Rate),
		knownKeys:   newFlights(ctx, renewalTimeout, maxRenewals, maxUserRenewals),
		unknownKeys: newFlights(ctx, lookupTimeout, p.Rate, p.Rate), unknownBudget: hivehub.NewQuestions(max(1, p.Rate/2)),
	}
	var work sync.WaitGroup
	idle := make(chan string)
	for range min(maxWorkers, 1+p.Rate/4) {
		work.Go(func() { t.pollUsers(ctx, activeUser, t.active) })
		work.Go(func() { t.pollUsers(ctx, idleUser, idle) })
	}
	work.Go(func() { t.findIdleUsers(ctx, idle) })
	for _, loop := range []func(context.Context){t.pacer.run, t.writeAnswers, t.beginMonths, t.reportUsage, t.keepContact} {
		work.Go(func() { loop(ctx) })
	}
	p.current.Store(t)
	work.Wait()
	p.current.Store(nil)
	for _, f := range []*flights{t.knownKeys, t.unknownKeys, t.newUsers} {
		f.close()
	}
	if _, waiting := t.recorder.take(); waiting != nil {
		waiting.settle(hivehub.ErrNotRunning)
	}
}

func (p *Poller) awaitLevel(ctx context.Context) bool {
	if err := p.CheckLevel(); err != nil {
		p.Logger.Error("the hub is not asked", "error", err)
	}
	for p.CheckLevel() != nil {
		if !sleep.For(ctx, time.Second) {
			return false
		}
	}
	return true
}

// keepContact shows that the hub answers even while nobody is polled, and does the term's housekeeping.
func (t *term) keepContact(ctx context.Context) {
	interval := func() time.Duration { return max(t.Schedule.Get().Windows.Fresh/probesPerWindow, time.Millisecond) }
	for failing := false; ; {
		every := interval()
		if asked := time.Now(); asked.Sub(time.UnixMilli(t.contactMs.Load())).Abs() >= every { // the clock may have gone back
			err := t.Client.Health(t.pacer.paced(ctx, idleUser))
			if err == nil {
				err = t.Client.CheckServiceKey(t.pacer.paced(ctx, idleUser))
			}
			if err == nil {
				t.contactMs.Store(asked.UnixMilli())
			} else if !failing && ctx.Err() == nil {
				t.Logger.Warn("the hub does not answer, or refuses the service key", "error", err)
			}
			failing = err != nil
		}
		if last := t.hub.LastPull(); t.contactMs.Load() > max(0, last.UnixMilli()) && time.Since(last) >= every {
			t.recorder.record(true, func(*hivehub.Poll) {})
		}
		for _, h := range []*holds{&t.polled, &t.absent, &t.notFound, &t.renewed, &t.rejected} {
			h.sweep()
		}
		for _, id := range t.userFaults.Users(retriedUsers) {
			t.enqueue(id)
		}
		if !t.pause(ctx, interval) {
			return
		}
	}
}

// await waits for a lookup of the running term.
func (p *Poller) await(ctx context.Context, lookUp func(*term) *outcome) error {
	t := p.current.Load()
	if t == nil {
		return hivehub.ErrNotRunning
	}
	return lookUp(t).wait(ctx)
}

// Faults returns those of the running term; none if there is none.
func (p *Poller) Faults() Faults {
	t := p.current.Load()
	if t == nil {
		return Faults{}
	}
	t.faultsMu.Lock()
	faults := t.faults
	t.faultsMu.Unlock()
	faults.Limits = t.userFaults.Summary()
	return faults
}

func (t *term) setFaults(change func(*Faults)) {
	t.faultsMu.Lock()
	defer t.faultsMu.Unlock()
	change(&t.faults)
}

// Counts returns what was counted since New. A pull is the reading of one user's limits.
func (p *Poller) Counts() hivehub.Counts {
	p.countsMu.Lock()
	defer p.countsMu.Unlock()
	return p.counts
}

func (p *Poller) count(add func(*hivehub.Counts)) {
	p.countsMu.Lock()
	defer p.countsMu.Unlock()
	add(&p.counts)
}

// notSent reports whether a call failed without the hub being asked.
func notSent(ctx context.Context, err error) bool {
	failed, ok := errors.AsType[*hivehub.CallError](err)
	return ok && (errors.Is(err, hivehub.ErrBreakerOpen) && failed.Tries == 0 || ctx.Err() != nil)
}
