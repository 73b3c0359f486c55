package cells

import (
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// drainAgainAfter is the pause before a drain returns to the tenants that did not move. One whose move was given up or canceled
	// is left alone for restAfterFailure.
	drainAgainAfter, restAfterFailure = 10 * time.Second, time.Minute
	// maxDrainMoves bounds the open moves of a drain. All but maxCopies of them wait for something.
	maxDrainMoves = 16
)

// weigh asks a cell for the size of all its tenants.
var weigh = method[struct{}, uint64]{name: "weigh"}

func (c *Config) draining() bool {
	cells := c.cells()
	if !cells.Member() {
		return false
	}
	self, _ := cells.Cell(cells.Self)
	return self.State == tenancy.CellDraining
}

// holdings yields every tenant whose data the cell owns.
func (c *Config) holdings() iter.Seq[fsm.Holding] {
	return func(yield func(fsm.Holding) bool) {
		for id := range c.Machine.Registry().Residences() {
			if h, owned := c.Machine.Holding(id); owned && !yield(h) {
				return
			}
		}
	}
}

func (m *mover) weigh(context.Context, tenancy.CellID, struct{}) (sumBytes uint64, _ error) {
	for h := range m.holdings() {
		sumBytes += h.Bytes
	}
	return sumBytes, nil
}

// checkDrain returns an error if the reports at the home show that a cell's tenants have nowhere to go. What the reports do not
// show is left to the check of each move.
func (a *Admin) checkDrain(ctx context.Context, s *Status) error {
	if a.home.rooms.empty(s.ID) {
		return nil
	}
	w := wish{from: &s.Cell}
	targets := w.targets(a.home.statuses())
	if len(targets) == 0 {
		return apierror.New(apierror.Conflict, `No other open cell has the labels of %s and is as dedicated, so its tenants have nowhere to go: add one, or use "nexus tenant move --to"`, s.Name)
	}
	if s.State == tenancy.CellDraining || s.Silent() || slices.ContainsFunc(targets, (*Status).Silent) {
		return nil
	}
	first := targets[0]
	all := len(targets)
	targets = slices.DeleteFunc(targets, func(t *Status) bool { return t.Report.Level < s.Report.Level })
	if len(targets) == 0 {
		if o, err := askRoom.call(ctx, a.links, first.ID, claim{}); err == nil && o.Level >= s.Report.Level { // raised since its report
			return nil
		}
		return apierror.New(apierror.Conflict, "Of %d cells like %s, none can take its tenants. Cell %s: %s", all, s.Name, first.Name, lowerLevel(first.Report.Level, s.Report.Level))
	}
	var roomBytes uint64
	for _, t := range targets {
		if t.Capacity() == 0 {
			return nil
		}
		roomBytes = min(tenancy.MaxLimit, roomBytes+t.Capacity()-min(t.Capacity(), t.Report.StoredBytes))
	}
	if sizeBytes, err := weigh.call(ctx, a.links, s.ID, struct{}{}); err == nil && sizeBytes > roomBytes {
		return apierror.New(apierror.Conflict, `The tenants of %s have %s, and the cells like it have room for %s: add a cell, or raise a capacity with "nexus cell set"`,
			s.Name, mib(sizeBytes), mib(roomBytes))
	}
	return nil
}

// drain is the state of a draining cell's leader. One goroutine uses it.
type drain struct {
	*mover
	// queue has the rest of a round over the tenants, and visited is when the last one was taken from it.
	queue   []tenancy.ID
	visited time.Time
	open    []tenancy.ID
	failed  map[tenancy.ID]time.Time
	// known is the home's list of cells as of surveyed.
	known    []Status
	surveyed time.Time
}

// runDrain sends the cell's tenants away while it is draining, until ctx ends.
func (m *mover) runDrain(ctx context.Context) {
	d := &drain{mover: m, failed: map[tenancy.ID]time.Time{}}
	defer m.jobs.unblock(func(tenancy.ID) bool { return true })
	for pause(ctx, lookEvery, m.drainWakeup) {
		if active := d.review(); !m.draining() {
			d.undo(ctx)
		} else if active < maxCopies && len(d.open) < maxDrainMoves && !m.cells().Unconfirmed {
			d.next(ctx)
		}
	}
}

// review forgets the moves that have ended, and counts the others that have no obstacle.
func (d *drain) review() (active int) {
	d.open = slices.DeleteFunc(d.open, func(id tenancy.ID) bool {
		switch residence, _ := d.Machine.Registry().Residence(id); {
		case isLeaving(residence):
			if d.jobs.progress(id).Obstacle == "" {
				active++
			}
			return false
		case residence.Phase.Owns() && residence.Failure != "":
			d.failed[id] = time.Now()
			d.jobs.block(id, residence.Failure)
		}
		return true
	})
	return active
}

// undo cancels the moves of a drain that was called off.
func (d *drain) undo(ctx context.Context) {
	for _, id := range d.open {
		_ = d.cancel(ctx, id) // a move that is still open is canceled at the next look
	}
	d.queue = nil
	d.visited = time.Time{}
	clear(d.failed)
	d.jobs.unblock(func(tenancy.ID) bool { return true })
}

func (d *drain) beginRound() {
	d.visited = time.Now()
	maps.DeleteFunc(d.failed, func(_ tenancy.ID, at time.Time) bool { return time.Since(at) > restAfterFailure })
	d.jobs.unblock(func(id tenancy.ID) bool {
		_, owned := d.Machine.Holding(id)
		return !owned
	})
	for h := range d.holdings() {
		d.queue = append(d.queue, h.Account.ID)
	}
}

// next begins the move of one more tenant, or notes why that cannot be done.
func (d *drain) next(ctx context.Context) {
	if len(d.queue) == 0 && time.Since(d.visited) > drainAgainAfter {
		d.beginRound()
	}
	if len(d.queue) == 0 {
		return
	}
	id := d.queue[0]
	d.queue = d.queue[1:]
	d.visited = time.Now()
	err := d.begin(ctx, id)
	if _, owned := d.Machine.Holding(id); err != nil && owned {
		d.jobs.block(id, reasonOf(err))
	}
	if err == nil || !transient(err) {
		signal(d.drainWakeup)
	}
}

func (d *drain) begin(ctx context.Context, id tenancy.ID) (err error) {
	if residence, _ := d.Machine.Registry().Residence(id); residence.Phase != tenancy.PhaseResident || !d.failed[id].IsZero() {
		return nil
	}
	if time.Since(d.surveyed) > beatEvery {
		if d.known, err = d.listCells(ctx); err != nil {
			return err
		}
		d.surveyed = time.Now()
	}
	if _, err := d.findTarget(ctx, d.known, id, ""); err != nil {
		return err
	}
	if _, err := d.step(ctx, id, tenancy.Step{Kind: tenancy.StepLeave}); err != nil {
		return err
	}
	d.open = append(d.open, id)
	signal(d.wakeup)
	return nil
}
