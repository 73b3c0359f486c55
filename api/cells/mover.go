package cells

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// lookEvery is how often a leader looks for moves to go on with.
	lookEvery = 250 * time.Millisecond
	// maxCopies bounds the tenants that a cell copies at once, and maxSettling the departed ones that it looks after at once.
	maxCopies, maxSettling = 2, 256
	// maxJobs bounds the moves that are worked on, or wait for something. Others wait for their turn.
	maxJobs = 128
	// maxAttempts is the number of attempts after which a move is given up. The pause between two doubles up to maxBackoff.
	maxAttempts = 8
	maxBackoff  = 10 * time.Second
	// A departed tenant's copy is kept for purgeAfter, and while its reads run for at most purgeBy.
	purgeAfter, purgeBy = time.Second, 10 * time.Minute
)

// verdict asks the source what has become of an attempt.
var verdict = method[tenancy.Location, tenancy.Verdict]{name: "verdict"}

// mover runs the moves of a source, on its leader. All that it needs to go on is in the log.
type mover struct {
	*Config
	links               *links
	nodes               *nodes
	wakeup, drainWakeup chan struct{}
	// slots has an element for each copy. A move that waits for something has none.
	slots gate

	moves, rolledBack atomic.Uint64
}

func newMover(c *Config, l *links, h *holds) *mover {
	m := &mover{Config: c, links: l, nodes: newNodes(c, h), wakeup: make(chan struct{}, 1), drainWakeup: make(chan struct{}, 1)}
	m.slots = make(gate, maxCopies)
	listMoves.serve(l, m.list)
	weigh.serve(l, m.weigh)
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
	leaving.Go(func() { m.runDrain(ctx) })
	for again := true; again; again = pause(ctx, lookEvery, m.wakeup) {
		registry := m.Machine.Registry()
		if cells := registry.Cells(); !cells.Member() || cells.Unconfirmed {
			continue
		}
		for _, id := range registry.Cells().Moving() {
			switch residence, _ := registry.Residence(id); {
			case residence.Phase == tenancy.PhaseDeparted:
				settling.start(id, maxSettling, m.wakeup, func() { m.settle(ctx, id) })
			case !residence.Phase.Owns():
			case residence.Target != 0: // its attempt runs, or ended with an earlier term, and then its tenant may be fenced
				leaving.start(id, maxSettling, m.wakeup, func() { m.abandon(ctx, id) })
			default:
				leaving.start(id, maxJobs, m.wakeup, func() { m.attempt(ctx, id) })
			}
		}
	}
}

func (m *mover) abandon(ctx context.Context, id tenancy.ID) {
	if residence, _ := m.Machine.Registry().Residence(id); residence.Target != 0 {
		m.rollBack(ctx, id, residence.Move, apierror.New(apierror.NoLeader, "The source's leader changed"))
	}
}

// attempt tries once to move a tenant, and pauses after a failure.
func (m *mover) attempt(ctx context.Context, id tenancy.ID) {
	defer signal(m.drainWakeup)
	ctx, j := m.jobs.begin(ctx, id)
	defer j.end()
	residence, _ := m.Machine.Registry().Residence(id)
	if residence.Phase != tenancy.PhaseLeaving {
		return
	}
	j.enter(stageWaiting, residence.Failure)
	epoch := residence.Move
	a, err := m.prepare(ctx, j, residence)
	if err == nil {
		if _, err := m.step(ctx, id, tenancy.Step{Kind: tenancy.StepAttempt, Epoch: a.to.Epoch, Cell: a.to.Cell}); err != nil {
			pause(ctx, lookEvery, nil)
			return
		}
		a.logStep("begun")
		epoch, err = a.to.Epoch, a.run(ctx)
		if err == nil {
			return
		}
	}
	j.freeSlot()
	j.update(func(p *Progress) { *p = Progress{Stage: stageWaiting, Obstacle: reasonOf(err)} })
	m.rollBack(ctx, id, epoch, err)
	if now, _ := m.Machine.Registry().Residence(id); isLeaving(now) {
		pause(ctx, min(maxBackoff, lookEvery<<residence.Attempts), nil)
	}
}

// prepare finds a target, and gets a slot and an epoch for an attempt. It waits while the home cannot grant one.
func (m *mover) prepare(ctx context.Context, j *job, residence tenancy.Ownership) (*attempt, error) {
	a := &attempt{mover: m, job: j, from: m.Machine.Registry().Location(j.tenant)}
	for {
		cells, err := m.listCells(ctx)
		if err == nil {
			if a.target, err = m.findTarget(ctx, cells, j.tenant, residence.Wish); err != nil {
				return nil, err
			}
			if waited, err := j.takeSlot(ctx, m.slots); err != nil {
				return nil, err
			} else if waited > beatEvery { // the cells have reported since
				continue
			}
			request := moveRequest{From: a.from, After: residence.Move, Label: a.target.Name, Target: a.target.ID}
			a.to, err = grant.callWithin(ctx, 2*callTimeout, m.links, tenancy.HomeCell, request)
		}
		switch {
		case err == nil && a.to.Cell != a.target.ID:
			return nil, apierror.New(apierror.Conflict, "Cell %s has the name of cell %s as a label: remove that, or upgrade the home", m.nameOf(a.to.Cell), a.target.Name)
		case err == nil, !transient(err):
			return a, err
		}
		j.freeSlot()
		j.enter(stageWaiting, reasonOf(err))
		if !pause(ctx, beatEvery, nil) {
			return nil, ctx.Err()
		}
	}
}

// rollBack ends an attempt, unless the log has decided it. The move ends too if trying again is of no use.
func (m *mover) rollBack(ctx context.Context, id tenancy.ID, epoch uint64, cause error) {
	if ctx.Err() != nil {
		return
	}
	residence, _ := m.Machine.Registry().Residence(id)
	reason := reasonOf(cause)
	step := tenancy.Step{Kind: tenancy.StepRetry, Epoch: epoch, Text: strings.ToValidUTF8(reason[:min(len(reason), command.MaxStepText)], "")}
	if residence.Attempts+1 >= maxAttempts || !transient(cause) && (apierror.CodeOf(cause) != apierror.Conflict || residence.Target == 0) {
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
	to := m.Machine.Registry().Location(id)
	began := time.Now()
	departed := func() bool {
		residence, _ := m.Machine.Registry().Residence(id)
		return residence.Phase == tenancy.PhaseDeparted && residence.Epoch == to.Epoch
	}
	for active := false; departed(); {
		if !active {
			_, err := activate.call(ctx, m.links, to.Cell, to)
			active = err == nil
			if !active && m.cells().IsPublished(id) && (apierror.CodeOf(err) == apierror.NotFound || isRemoved(m.cells(), to.Cell)) {
				// This is the last copy. It stays departed if the step fails.
				_ = m.newStep(ctx, id, tenancy.Step{Kind: tenancy.StepDiverge, Epoch: to.Epoch, Cell: to.Cell})
			}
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
