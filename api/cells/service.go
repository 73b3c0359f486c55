package cells

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Hub is what cells need of HiveHub.
type Hub interface {
	// Identity is equal for clusters that use the same hub in the same way.
	Identity() string
	// Polls reports whether the contract is the published one, in which the hub generates keys of its own form.
	Polls() bool
	// UserOfKey returns the user of a key that no cell knows; "" if the hub does not know it either.
	UserOfKey(ctx context.Context, credential string) (string, error)
	// PlanOf returns a user's plan.
	PlanOf(ctx context.Context, userID string) (string, error)
	// PullNow returns when the leader has applied all changes that the hub had at the call.
	PullNow(ctx context.Context) error
}

// Config holds what the components depend on. All fields but Tokens and AwaitJoin are required.
type Config struct {
	Machine     *fsm.StateMachine
	Node        *raft.Node
	Leader      *leader.Leader
	WriteQueues *writequeue.Set
	Meter       *meter.Meter
	Running     *running.Table
	Plans       *plans.Catalog
	// Hub returns nil if none is configured.
	Hub    func() Hub
	Tokens *oauth.Verifier
	// MaxStaleness is auth.max_staleness: how long a node that is cut off keeps admitting requests.
	MaxStaleness time.Duration
	// AwaitJoin is cell.await_join: the cluster creates no tenant until it is a cell.
	AwaitJoin bool
	Version   string
	Explainer *apierror.Explainer
	Logger    *slog.Logger

	jobs *jobs
}

// cells returns what the cluster knows of its service now.
func (c *Config) cells() *fsm.Cells { return c.Machine.Registry().Cells() }

// nameOf returns the name of a cell for messages.
func (c *Config) nameOf(id tenancy.CellID) string {
	if cell, known := c.cells().Cell(id); known {
		return cell.Name
	}
	return Host(id)
}

// propose proposes a command on the leader, and waits for its outcome.
func (c *Config) propose(ctx context.Context, cmd command.Command) (fsm.Result, error) {
	return c.Leader.Command(ctx, func(h command.Header) command.Command {
		*cmd.Head() = h
		return cmd
	})
}

// step takes a step of a tenant's move, and returns its log index.
func (c *Config) step(ctx context.Context, id tenancy.ID, step tenancy.Step) (uint64, error) {
	result, err := c.propose(ctx, &command.MoveTenant{Tenant: id, Step: step})
	return result.Index, err
}

// Service assembles a node's components. It is safe for concurrent use.
type Service struct {
	Router   *Router
	Placer   *Placer
	Admin    *Admin
	Importer *Importer
	Link     *Link

	home     *home
	member   *member
	mover    *mover
	receiver *receiver
}

// New returns the components, and registers their calls between nodes.
func New(config Config) *Service {
	c := &config
	c.jobs = newJobs()
	link := newLink(c.Node, c.cells)
	calls := newLinks(c, link)
	s := &Service{Link: link, home: newHome(c, calls), member: newMember(c, calls)}
	exchangePlans.serve(calls, c.servePlans)
	s.Placer = &Placer{Config: c, links: calls, member: s.member, directory: s.home.directory}
	s.Importer = newImporter(c, calls, s.home, s.Placer)
	s.Router = newRouter(c, calls, s.Placer)
	s.mover = newMover(c, calls, s.Router.holds)
	s.receiver = newReceiver(c, calls, s.member, s.mover.nodes)
	s.Admin = &Admin{Config: c, links: calls, home: s.home, member: s.member, mover: s.mover}
	return s
}

// Serve begins to serve the calls of other cells.
func (s *Service) Serve() { s.Link.Serve(s.Admin.links.serveCell, s.Admin.serveJoin) }

// Lead does a leader's work until ctx ends, which must happen when this node's term ends. The work begins when the cluster is a cell.
func (s *Service) Lead(ctx context.Context) {
	for !s.home.cells().Member() {
		select {
		case <-ctx.Done():
			return
		case <-s.member.wakeup:
		}
	}
	s.home.beginTerm()
	var work sync.WaitGroup
	for _, loop := range []func(context.Context){s.member.beat, s.member.publishChanges, s.member.reconcile, s.mover.run, s.receiver.run, s.Importer.run} {
		work.Go(func() { loop(ctx) })
	}
	work.Go(func() { s.home.remindSilent(ctx, s.member.links) })
	work.Wait()
}

// Follow closes the connections of nodes that are no longer trusted, until ctx ends.
func (s *Service) Follow(ctx context.Context) {
	for revision := uint64(0); pause(ctx, beatEvery, nil); {
		if now := s.home.cells().Revision; now != revision {
			revision = now
			s.Link.CloseDistrusted()
			s.Router.changed.Store(new(time.Now()))
		}
	}
}

// Close ends the calls of other cells and the look-ups in the background.
func (s *Service) Close() {
	s.Router.close()
	s.Link.Close()
}

// Counts are a node's figures since its start.
type Counts struct {
	// Lookups asked the home. Held requests have waited for a move, and Forwarded ones went to other cells.
	Lookups, Held, Forwarded uint64
	// Moves were decided by this node as the source's leader, and RolledBack attempts were not.
	Moves, RolledBack uint64
}

// Counts returns the figures.
func (s *Service) Counts() Counts {
	r := s.Router
	return Counts{r.lookups.Load(), r.held.Load(), r.forwarded.Load(), s.mover.moves.Load(), s.mover.rolledBack.Load()}
}

// pause waits for a time, or for a signal. It reports whether ctx is still alive.
func pause(ctx context.Context, d time.Duration, wakeup <-chan struct{}) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-wakeup:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// signal wakes the goroutine that waits on c, which has a buffer of one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// gate is a mutex that is held during calls, so the wait for it ends with a context.
type gate chan struct{}

func newGate() gate { return make(gate, 1) }

func (g gate) enter(ctx context.Context) error {
	select {
	case g <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (g gate) leave() { <-g }
