package hubpoll

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// lookupTimeout bounds a lookup that a request waits for.
	lookupTimeout = 2*hivehub.DefaultTimeout + 5*time.Second
	// maxUserLookups bounds the keys of one user that wait for their first lookup.
	maxUserLookups = 8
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
	Machine *fsm.StateMachine
	// Command proposes a system command in the term that this node leads, and waits for its outcome.
	Command func(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error)
	// DelayMove keeps a tenant from moving to another cell until end is called. It is false if a move has begun.
	DelayMove func(tenancy.ID) (end func(), ok bool)
	// Placer is nil if all users are this cluster's.
	Placer hivehub.Placer
	Logger *slog.Logger

	// Rate limits the calls per second.
	Rate int
	// Plan has the limits that the hub does not send.
	Plan string
	// Schedule has the intervals. Its Poll is the age from which an active user's limits are read again.
	Schedule *hivehub.Schedule
	// ReportUsage is false if no usage is sent.
	ReportUsage bool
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

// CheckLevel returns a [*fsm.LevelError] until all members can store usage reports and the keys that the hub generates.
func (c *Config) CheckLevel(what string) error {
	if level := c.Machine.FeatureLevel(); level < command.LevelHubSDK {
		return &fsm.LevelError{What: what, Needs: command.LevelHubSDK, Has: level}
	}
	return nil
}

// storesUpdates reports whether all members can apply a hivehub.Update.
func (c *Config) storesUpdates() bool { return c.CheckLevel("") == nil }

// workers is the number of concurrent calls of one class.
func (c *Config) workers() int { return min(maxWorkers, 1+c.Rate/4) }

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
	failing    chan string // the same for users with a fault, whose calls may hang
	polled     holds       // users that wait for a poll, or were just polled
	absent     holds       // users whom the hub does not know
	noWitness  holds       // known users without a good answer, who cannot show that the route works
	newUsers   *flights
	userFaults hivehub.UserFaults

	newKeys  *flights
	rejected holds         // keys that the hub has refused, by its id
	unsent   idSet         // keys that were revoked here, by the hub's id, until the hub has been told
	revoked  chan struct{} // capacity 1; signals a new element of unsent

	// unlisted has the known keys that the last listing lacked, by the hub's id. Only followKeys uses it.
	unlisted map[string]ownAnswer

	planMissing sync.Once

	faultsMu sync.Mutex
	faults   Faults // guarded by faultsMu; without Limits
}

// Faults is what the leader could not get done.
type Faults struct {
	Limits  hivehub.LimitFaults
	Reports hivehub.ReportFaults
	// Keys is why the last listing of keys failed, or left a key unconfirmed; "" if it did not.
	Keys string
	// Revocations is why the hub has not been told of a revocation; "" if it has.
	Revocations string
}

// Run works until ctx ends, which must happen when this node's term ends. It waits for all that it started.
func (p *Poller) Run(ctx context.Context) {
	t := &term{
		Poller: p, pacer: newPacer(p.Rate), recorder: recorder{wake: make(chan struct{}, 1)},
		active: make(chan string, maxActiveUsers), failing: make(chan string, maxActiveUsers),
		newUsers: newFlights(ctx, lookupTimeout, 3*p.Rate, 3*p.Rate),
		newKeys:  newFlights(ctx, lookupTimeout, 3*p.Rate, maxUserLookups), revoked: make(chan struct{}, 1),
	}
	var work sync.WaitGroup
	idle := make(chan string)
	for range p.workers() {
		work.Go(func() { t.pollUsers(ctx, activeUser, t.active) })
		work.Go(func() { t.pollUsers(ctx, idleUser, idle) })
		work.Go(func() { t.pollUsers(ctx, idleUser, t.failing) })
	}
	work.Go(func() { t.findIdleUsers(ctx, idle) })
	for _, loop := range []func(context.Context){t.pacer.run, t.writeAnswers, t.beginMonths, t.findUnreadUsers, t.followKeys, t.passRevocations, t.reportUsage, t.keepContact} {
		work.Go(func() { loop(ctx) })
	}
	p.current.Store(t)
	work.Wait()
	p.current.Store(nil)
	for _, f := range []*flights{t.newKeys, t.newUsers} {
		f.close()
	}
	if _, waiting := t.recorder.take(); waiting != nil {
		waiting.settle(hivehub.ErrNotRunning)
	}
}

// keepContact shows that the hub answers even while nobody is polled, and does the term's housekeeping.
func (t *term) keepContact(ctx context.Context) {
	interval := func() time.Duration { return max(t.Schedule.Get().Windows.Fresh/probesPerWindow, time.Millisecond) }
	for failing := false; ; {
		every := interval()
		if time.Since(time.UnixMilli(t.contactMs.Load())).Abs() >= every { // the clock may have gone back
			err := t.probe(ctx)
			if err != nil && !failing && ctx.Err() == nil {
				t.Logger.Warn("the hub does not answer, or refuses the service key", "error", err)
			}
			failing = err != nil
		}
		if last := t.hub.LastPull(); t.contactMs.Load() > max(0, last.UnixMilli()) && time.Since(last) >= every {
			t.recorder.record(true, func(*answers) {})
		}
		for _, h := range []*holds{&t.polled, &t.absent, &t.noWitness, &t.rejected} {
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

// probe makes a call that shows the contact with the hub, which has no route for its health. A user's limits are far smaller
// than the listing of keys, so the listing is only asked for if no user is known to answer.
func (t *term) probe(ctx context.Context) error {
	if t.answersFor(ctx, idleUser, t.activeUsers()) {
		return nil
	}
	_, err := t.listKeys(ctx, idleUser)
	return err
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
