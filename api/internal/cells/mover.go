package cells

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// lookEvery is how often a leader looks for moves to go on with.
	lookEvery = 250 * time.Millisecond
	// maxCopies bounds the tenants that a cell copies at once, and maxSettling the departed ones that it looks after at once.
	maxCopies, maxSettling = 2, 256
	// maxAttempts is the number of attempts after which a move is given up. The pause between two doubles up to maxBackoff.
	maxAttempts = 8
	maxBackoff  = 10 * time.Second
	// A departed tenant's copy is kept for purgeAfter, and while its reads run for at most purgeBy.
	purgeAfter, purgeBy = time.Second, 10 * time.Minute
	// drainAgainAfter is the pause before a drain returns to the tenants that did not move.
	drainAgainAfter = 10 * time.Second
)

// verdict asks the source what has become of an attempt.
var verdict = method[tenancy.Location, tenancy.Verdict]{name: "verdict"}

// mover runs the moves of a source, on its leader. All that it needs to go on is in the log.
type mover struct {
	*Config
	links  *links
	nodes  *nodes
	wakeup chan struct{}

	moves, rolledBack atomic.Uint64
}

func newMover(c *Config, l *links, h *holds) *mover {
	m := &mover{Config: c, links: l, nodes: newNodes(c, h), wakeup: make(chan struct{}, 1)}
	verdict.serve(l, func(_ context.Context, _ tenancy.CellID, attempt tenancy.Location) (tenancy.Verdict, error) {
		registry := c.Machine.Registry()
		if registry.Cells().Unconfirmed {
			return tenancy.VerdictOpen, nil
		}
		residence, _ := registry.Residence(attempt.Tenant)
		return residence.VerdictOn(attempt.Epoch), nil
	})
	return m
}

// tasks runs at most one goroutine for each tenant.
type tasks struct {
	sync.WaitGroup
	mu      sync.Mutex
	running map[tenancy.ID]bool // guarded by mu
}

// start runs a task, unless the tenant has one or most tasks run. done is signalled after it.
func (t *tasks) start(id tenancy.ID, most int, done chan<- struct{}, task func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.running[id] || len(t.running) >= most {
		return
	}
	if t.running == nil {
		t.running = map[tenancy.ID]bool{}
	}
	t.running[id] = true
	t.Go(func() {
		task()
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.running, id)
		signal(done)
	})
}

// run works until ctx ends, which must happen when this node's term ends.
func (m *mover) run(ctx context.Context) {
	var leaving, settling tasks
	defer leaving.Wait()
	defer settling.Wait()
	var drain drain
	for again := true; again; again = pause(ctx, lookEvery, m.wakeup) {
		registry := m.Machine.Registry()
		if cells := registry.Cells(); !cells.Member() || cells.Unconfirmed {
			continue
		}
		waiting := 0
		for _, id := range registry.Cells().Moving() {
			switch residence, _ := registry.Residence(id); {
			case residence.Phase == tenancy.PhaseDeparted:
				settling.start(id, maxSettling, m.wakeup, func() { m.settle(ctx, id) })
			case !residence.Phase.Owns():
			case residence.Target != 0: // its attempt runs, or ended with an earlier term, and then its tenant may be fenced
				waiting++
				leaving.start(id, maxSettling, m.wakeup, func() { m.abandon(ctx, id) })
			default:
				waiting++
				leaving.start(id, maxCopies, m.wakeup, func() { m.attempt(ctx, id) })
			}
		}
		if waiting < maxCopies {
			m.drainNext(ctx, &drain)
		}
	}
}

func (m *mover) abandon(ctx context.Context, id tenancy.ID) {
	if residence, _ := m.Machine.Registry().Residence(id); residence.Target != 0 {
		m.rollBack(ctx, id, residence.Move, refusal.New(refusal.NoLeader, "The source's leader changed"))
	}
}

// attempt tries once to move a tenant. It waits while the home cannot grant that.
func (m *mover) attempt(ctx context.Context, id tenancy.ID) {
	registry := m.Machine.Registry()
	residence, _ := registry.Residence(id)
	if residence.Phase != tenancy.PhaseLeaving {
		return
	}
	to, err := grant.callWithin(ctx, 2*callTimeout, m.links, tenancy.HomeCell, moveRequest{From: registry.Location(id), After: residence.Move, Label: residence.Wish})
	if err != nil && transient(err) {
		pause(ctx, beatEvery, nil)
		return
	} else if err != nil {
		m.rollBack(ctx, id, residence.Move, err)
		return
	}
	if _, err := m.step(ctx, id, tenancy.Step{Kind: tenancy.StepAttempt, Epoch: to.Epoch, Cell: to.Cell}); err != nil {
		pause(ctx, lookEvery, nil)
		return
	}
	a := &attempt{mover: m, from: registry.Location(id), to: to}
	a.logStep("begun")
	if err := a.run(ctx); err != nil {
		m.rollBack(ctx, id, to.Epoch, err)
		pause(ctx, min(maxBackoff, lookEvery<<residence.Attempts), nil)
	}
}

// rollBack ends an attempt, unless the log has decided it. The move ends too if trying again is of no use.
func (m *mover) rollBack(ctx context.Context, id tenancy.ID, epoch uint64, cause error) {
	if ctx.Err() != nil {
		return
	}
	residence, _ := m.Machine.Registry().Residence(id)
	reason := cause.Error()
	if refused, ok := errors.AsType[*refusal.Error](cause); ok {
		reason = refused.Detail
	}
	step := tenancy.Step{Kind: tenancy.StepRetry, Epoch: epoch, Text: strings.ToValidUTF8(reason[:min(len(reason), command.MaxStepText)], "")}
	if residence.Attempts+1 >= maxAttempts || !transient(cause) && refusal.CodeOf(cause) != refusal.Conflict || residence.Target == 0 {
		step.Kind = tenancy.StepGiveUp
	}
	if _, err := m.step(ctx, id, step); err != nil {
		pause(ctx, lookEvery, nil)
		return
	}
	m.rolledBack.Add(1)
	m.Logger.Warn("an attempt to move a tenant was rolled back", "tenant", id, "epoch", epoch, "final", step.Kind == tenancy.StepGiveUp, "error", cause)
	m.nodes.release(ctx, id)
	if residence.Target != 0 { // otherwise the target asks for the verdict
		_, _ = discard.call(ctx, m.links, residence.Target, tenancy.Location{Tenant: id, Cell: residence.Target, Epoch: epoch})
	}
}

// settle deletes a departed tenant's copy once the target serves it, the home knows that, and its last reads have ended.
func (m *mover) settle(ctx context.Context, id tenancy.ID) {
	to, began := m.Machine.Registry().Location(id), time.Now()
	departed := func() bool {
		residence, _ := m.Machine.Registry().Residence(id)
		return residence.Phase == tenancy.PhaseDeparted && residence.Epoch == to.Epoch
	}
	for active := false; departed(); {
		if !active {
			_, err := activate.call(ctx, m.links, to.Cell, to)
			active = err == nil
		}
		if !pause(ctx, purgeAfter, nil) {
			return
		}
		if active && m.cells().IsPublished(id) && (time.Since(began) > purgeBy || m.nodes.idle(ctx, id)) {
			if _, err := m.step(ctx, id, tenancy.Step{Kind: tenancy.StepPurge, Epoch: to.Epoch}); err == nil {
				m.Logger.Info("a tenant moves", "tenant", id, "epoch", to.Epoch, "cell", m.nameOf(to.Cell), "step", "purged")
			}
		}
	}
}

// drain has the tenants that a draining cell has yet to send away.
type drain struct {
	queue  []tenancy.ID
	listed time.Time
}

// drainNext asks for the move of one more tenant, if the cell is draining.
func (m *mover) drainNext(ctx context.Context, d *drain) {
	registry := m.Machine.Registry()
	if self, _ := registry.Cells().Cell(registry.Cells().Self); self.State != tenancy.CellDraining {
		*d = drain{}
		return
	}
	if len(d.queue) == 0 && time.Since(d.listed) > drainAgainAfter {
		d.listed = time.Now()
		for account := range registry.AllTenants() {
			d.queue = append(d.queue, account.ID)
		}
	}
	if len(d.queue) == 0 {
		return
	}
	id := d.queue[0]
	d.queue = d.queue[1:]
	if _, err := m.step(ctx, id, tenancy.Step{Kind: tenancy.StepLeave}); err == nil || errors.Is(err, tenancy.ErrStep) || errors.Is(err, fsm.ErrTenantUnknown) {
		signal(m.wakeup)
	}
}

// checkMovable returns an error for a tenant that cannot be moved as it is.
func checkMovable(registry *fsm.Registry, id tenancy.ID) error {
	if _, exists := registry.Account(id); !exists {
		return refusal.New(refusal.NotFound, "There is no tenant %q", id)
	}
	if len(registry.DatabaseSets(id)) > 0 {
		return refusal.New(refusal.BadRequest, `Tenant %s has databases of a restore in place, which do not move: discard them with "nexus tenant restores discard"`, id)
	}
	return nil
}
