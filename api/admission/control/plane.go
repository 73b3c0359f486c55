package control

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission/hubpoll"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// DefaultRetention is how long a deleted user's data is kept.
	DefaultRetention = 7 * 24 * time.Hour
	// sweepEvery is how often the leader checks whether such data is due for removal.
	sweepEvery = time.Minute
	// pullTimeout bounds a pull that an event triggers.
	pullTimeout = 20 * time.Second
)

// Settings are the operator's settings. Zero values stand for the defaults.
type Settings struct {
	// Client connects to the hub. It is required; the plane closes it.
	Client *hivehub.Client
	// Verifier checks pushed events; without one, all are refused.
	Verifier         *hivehub.Verifier
	Poll, UsageEvery time.Duration
	Windows          hivehub.Windows
	// Expired is what stays allowed when the state is expired.
	Expired Policies
	// Retention is how long a deleted user's data is kept.
	Retention time.Duration
	// Contract is hivehub.ContractPublished or hivehub.ContractExtended. With "", a cluster keeps the contract that its state came
	// from, and a new one has the published contract.
	Contract  string
	Published Published
}

// Node is what a plane needs from the group.
type Node interface {
	Self() network.Contact
	Leader() (network.Contact, bool)
	Call(ctx context.Context, nodeID, method string, request []byte) ([]byte, error)
	HandleCall(method string, permission tenancy.Permission, handler peer.CallHandler)
	WaitApplied(ctx context.Context, index uint64) error
}

// Config holds what a plane depends on.
type Config struct {
	Settings
	Machine *fsm.StateMachine
	Node    Node
	// Command proposes a system command in the term that this node leads, and waits for its outcome.
	Command func(ctx context.Context, make func(command.Header) command.Command) (fsm.Result, error)
	// DelayMove keeps a tenant from moving to another cell until end is called. It is false if a move has begun.
	DelayMove func(tenancy.ID) (end func(), ok bool)
	// Placer finds the cells of users; nil if all are this cluster's.
	Placer hivehub.Placer
	// Screen may correct a change before it is proposed; nil for none. After its error, the rest of the change is still proposed.
	Screen func(context.Context, *hivehub.Change) error
	Logger *slog.Logger
}

// Plane is a node's part of the control plane. It is safe for concurrent use.
type Plane struct {
	config     Config
	hub        fsm.Hub
	reconciler *hivehub.Reconciler
	learner    *hivehub.Learner
	logger     *slog.Logger
	life       context.Context // ends with Close
	end        context.CancelFunc
	work       sync.WaitGroup
	// questions bounds the lookups of UserOfKey.
	questions *hivehub.Questions
	refused   hubpoll.Refusals
	// lookupsFail is set while the last lookup of an unknown key has got no answer from the hub.
	lookupsFail atomic.Bool
	counts      counts
	state       atomic.Pointer[hivehub.State] // the one that was logged last
	leading     sync.Mutex                    // held while Lead runs, so that terms do not overlap

	// In the published contract the poller runs in place of the reconciler.
	poller  *hubpoll.Poller
	due     *dueList
	waiting chan struct{} // one element for each request that waits for the hub
}

type counts struct{ events, eventsRefused, learnQuestions, expiredRefusals, dropped atomic.Uint64 }

// Counts are metrics of this node since its start.
type Counts struct {
	// Events is the number of valid events, EventsRefused that of the others.
	Events, EventsRefused uint64
	// LearnQuestions is how often this node asked the leader about an unknown key.
	LearnQuestions uint64
	// ExpiredRefusals is the number of calls that were refused because the last pull is too old.
	ExpiredRefusals uint64
	// Dropped is the number of deleted users' tenants that this node dropped as the leader.
	Dropped uint64
}

// New returns a plane and registers its calls. It does not contact the hub before Lead.
func New(c Config) (*Plane, error) {
	if c.Retention == 0 {
		c.Retention = DefaultRetention
	}
	p := &Plane{config: c, hub: c.Machine.Hub(), logger: c.Logger, questions: hivehub.NewQuestions(hivehub.NodeQuestions)}
	p.due = newDueList()
	p.waiting = make(chan struct{}, maxWaiting)
	var err error
	p.reconciler, err = hivehub.NewReconciler(hivehub.ReconcilerConfig{Client: c.Client, Machine: p.hub, Proposer: p, Placer: c.Placer, Logger: c.Logger})
	if err != nil {
		return nil, err
	}
	if p.poller, err = newPoller(c); err != nil {
		return nil, err
	}
	if err := p.SetIntervals(hivehub.Intervals{Poll: c.Poll, UsageEvery: c.UsageEvery, Windows: c.Windows}); err != nil {
		return nil, err
	}
	p.life, p.end = context.WithCancel(context.Background())
	p.learner = hivehub.NewLearner(hivehub.NodeQuestions, p.askLeader)
	p.learner.Open(p.life)
	p.work.Go(p.tellDue)
	c.Node.HandleCall(methodAdmit, tenancy.PermissionPeerForward, p.serveAdmit)
	c.Node.HandleCall(methodRefresh, tenancy.PermissionPeerForward, p.serveRefresh)
	c.Node.HandleCall(methodLearn, tenancy.PermissionPeerForward, p.serveLearn)
	c.Node.HandleCall(methodPull, tenancy.PermissionPeerForward, p.servePull)
	c.Node.HandleCall(methodStatus, tenancy.PermissionPeerStatus, p.serveStatus)
	return p, nil
}

// SetIntervals replaces the intervals of Settings, without interrupting calls to the hub. Errors are hivehub.ErrConfiguration.
func (p *Plane) SetIntervals(i hivehub.Intervals) error {
	i.Windows.Stale = cmp.Or(i.Windows.Stale, max(hivehub.DefaultStale, i.Windows.Fresh))
	if err := p.reconciler.Schedule().Set(i); err != nil {
		return err
	}
	i.Poll = cmp.Or(i.Poll, hivehub.DefaultUserPoll)
	return p.poller.Schedule.Set(i)
}

// windows returns the windows in use.
func (p *Plane) windows() hivehub.Windows { return p.reconciler.Schedule().Get().Windows }

// Close ends calls in progress and closes the client. Lead must have returned.
func (p *Plane) Close() {
	p.end()
	p.learner.Close()
	p.work.Wait()
	p.config.Client.Close()
}

// Propose implements hivehub.Proposer.
func (p *Plane) Propose(ctx context.Context, change hivehub.Change) (withheld error) {
	if p.config.Screen != nil {
		withheld = p.config.Screen(ctx, &change)
	}
	result, err := p.config.Command(ctx, func(h command.Header) command.Command { return &command.HubChange{Header: h, Change: change} })
	if err != nil {
		return err
	}
	if out, ok := result.Value.(*fsm.HubOutcome); ok && out.Refused > 0 {
		p.logger.Error("rows from the hub were rejected, keeping the previous state", "rows", out.Refused)
	}
	return withheld
}

// Lead runs the reconciler or the poller until the context ends, which must happen when this node's term ends.
func (p *Plane) Lead(ctx context.Context) {
	p.leading.Lock()
	defer p.leading.Unlock()
	var work sync.WaitGroup
	if p.Polls() {
		work.Go(func() { p.poller.Run(ctx) })
	} else {
		work.Go(func() { _ = p.reconciler.Run(ctx) }) // it fails only if it runs already, which leading prevents
	}
	work.Go(func() { p.sweep(ctx) })
	work.Wait()
}

// sweep drops the tenants of deleted users when their retention is over.
func (p *Plane) sweep(ctx context.Context) {
	look := time.NewTicker(sweepEvery)
	defer look.Stop()
	for {
		if err := p.drop(ctx); err != nil && ctx.Err() == nil {
			p.logger.Warn("dropping the data of deleted users failed, will retry", "error", err)
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return
		}
	}
}

func (p *Plane) drop(ctx context.Context) error {
	for {
		due := p.hub.Overdue(p.config.Retention)
		if len(due) == 0 {
			return nil
		}
		_, err := p.config.Command(ctx, func(h command.Header) command.Command {
			return &command.HubChange{Header: h, Drops: due, RetentionMs: p.config.Retention.Milliseconds()}
		})
		if err != nil {
			return err
		}
		p.counts.dropped.Add(uint64(len(due)))
		p.logger.Info("dropped the data of deleted users", "tenants", len(due))
	}
}

// ErrNotPulled means that an event is genuine, but the hub could not be asked. The hub should send the event again.
var ErrNotPulled = apierror.Sentinel(apierror.NotReady, "the pull from HiveHub failed")

// Event handles a pushed event. The leader pulls; when Event returns nil, this node has applied the result. Errors are those
// of hivehub.Verifier, or ErrNotPulled.
func (p *Plane) Event(ctx context.Context, event hivehub.SignedEvent) error {
	if p.config.Verifier == nil {
		p.counts.eventsRefused.Add(1)
		return hivehub.ErrEventSignature
	}
	now, err := p.config.Verifier.Verify(time.Now(), event)
	if err != nil {
		p.counts.eventsRefused.Add(1)
		return err
	}
	p.counts.events.Add(1)
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	if err := p.pull(ctx); err != nil {
		p.logger.Warn("the pull for a hub event failed", "event", now.Reason, "error", err)
		return errors.Join(ErrNotPulled, err)
	}
	return nil
}

// NewTenants reports whether tenants may be created now. They may not while the state is stale.
func (p *Plane) NewTenants() bool { return p.State().AllowsNewTenants() }

// Owns reports whether the hub decides about a tenant's plan, limits and status.
// In the published contract it does as soon as the tenant has a user's id, also before that user is read.
func (p *Plane) Owns(account *tenancy.Account) bool {
	return p.hub.Knows(account) || p.Polls() && hivehub.CheckPublishedUserID(account.UserID) == nil
}
