package cells

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// The calls of a source. An attempt is named by the location that the tenant is to have.
var (
	arrive   = method[packed[*command.BeginArrival], struct{}]{name: "arrive"}
	write    = method[piece, struct{}]{name: "write"}
	records  = method[packed[*command.AddArrivingRecords], struct{}]{name: "records"}
	seal     = method[packed[*command.SealArrival], struct{}]{name: "seal"}
	activate = method[tenancy.Location, struct{}]{name: "activate"}
	// discard answers with where the tenant is, as far as the target knows.
	discard = method[tenancy.Location, tenancy.Location]{name: "discard"}
)

// askEvery is how often a target asks about each of its attempts, in case the source's word was lost.
const askEvery = time.Second

// piece is changes that take a database from one digest to another.
type piece struct {
	Attempt tenancy.Location
	// Database is a position in the list of BeginArrival.
	Database      int
	Before, After graph.Digest
	Changes       []graph.Changes
	// Stream is where the database's change stream ends afterwards, if the piece moves that end. Digests do not show it.
	Stream *graph.Cursor `msgpack:",omitempty"`
}

// receiver takes tenants in, on the target's leader.
type receiver struct {
	*Config
	links  *links
	member *member
	intake *intake
	// arrived has HiveHub's changes read that were kept back for a tenant.
	arrived chan struct{}
}

func newReceiver(c *Config, l *links, m *member, n *nodes) *receiver {
	r := &receiver{Config: c, links: l, member: m, intake: newIntake(c, l, n), arrived: make(chan struct{}, 1)}
	serveCommand(r, arrive, r.checkArrival)
	serveCommand(r, records, func(from tenancy.CellID, c *command.AddArrivingRecords) error {
		return r.checkSource(from, c.Tenant, c.Epoch)
	})
	serveCommand(r, addHistory, func(from tenancy.CellID, c *command.AddArrivingHistory) error {
		return r.checkSource(from, c.Tenant, c.Epoch)
	})
	serveCommand(r, seal, r.verify)
	write.serve(l, r.write)
	activate.serve(l, func(ctx context.Context, from tenancy.CellID, attempt tenancy.Location) (none struct{}, err error) {
		if r.cells().Member() && r.cells().LostAt(attempt.Tenant) != 0 {
			return none, apierror.New(apierror.NotFound, "The target has lost tenant %s", attempt.Tenant)
		}
		if residence, _ := r.Machine.Registry().Residence(attempt.Tenant); residence.Epoch >= attempt.Epoch {
			return none, nil
		}
		if err := r.checkSource(from, attempt.Tenant, attempt.Epoch); err != nil {
			return none, err
		}
		return none, r.activate(ctx, attempt)
	})
	discard.serve(l, func(ctx context.Context, from tenancy.CellID, attempt tenancy.Location) (tenancy.Location, error) {
		if r.checkSource(from, attempt.Tenant, attempt.Epoch) == nil {
			if err := r.discard(ctx, attempt); err != nil {
				return tenancy.Location{}, err
			}
		}
		return r.Machine.Registry().Location(attempt.Tenant), nil
	})
	return r
}

// errDone says that a command was applied before.
var errDone = errors.New("done already")

// serveCommand serves a call whose command goes into the log if check lets it.
func serveCommand[C command.Command](r *receiver, m method[packed[C], struct{}], check func(tenancy.CellID, C) error) {
	m.serve(r.links, func(ctx context.Context, from tenancy.CellID, request packed[C]) (none struct{}, err error) {
		c, err := request.unpack()
		if err == nil {
			err = check(from, c)
		}
		if err == nil {
			_, err = r.propose(ctx, c)
		} else if err == errDone {
			err = nil
		}
		return none, err
	})
}

func (r *receiver) checkSource(from tenancy.CellID, id tenancy.ID, epoch uint64) error {
	if residence, _ := r.Machine.Registry().Residence(id); residence.Owner != from || residence.Move != epoch {
		return tenancy.ErrStep
	}
	return nil
}

func (r *receiver) checkArrival(from tenancy.CellID, c *command.BeginArrival) error {
	cells := r.cells()
	switch self, _ := cells.Cell(cells.Self); {
	case c.From.Cell != from:
		return tenancy.ErrStep
	case cells.Unconfirmed, self.State != tenancy.CellOpen:
		return apierror.New(apierror.NotReady, "Cell %s takes no tenants now", self.Name)
	}
	return nil
}

// write replays a piece in the database's write queue, so it is checked like any write.
func (r *receiver) write(ctx context.Context, from tenancy.CellID, p piece) (none struct{}, err error) {
	id := p.Attempt.Tenant
	numbers, err := r.Machine.Registry().ArrivingDatabases(id, p.Attempt.Epoch)
	if err != nil || r.checkSource(from, id, p.Attempt.Epoch) != nil || p.Database < 0 || p.Database >= len(numbers) {
		return none, tenancy.ErrStep
	}
	if err := r.intake.checkPiece(ctx, &p); err != nil {
		return none, err
	}
	job := &writequeue.Job{Request: leader.NewRequestID(), Draft: func(on *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
		return cypher.Summary{}, p.replay(on, draft)
	}}
	_, err = r.WriteQueues.Run(ctx, r.Leader.Term(), fsm.Place{Tenant: id, Database: numbers[p.Database]}, job)
	return none, err
}

func (p *piece) replay(on *graph.Graph, draft *graph.Draft) error {
	switch has := on.Meta().Digest; {
	case p.applied(on):
		return nil
	case has != p.Before:
		return apierror.New(apierror.Conflict, "The copy has the digest %s instead of %s", has, p.Before)
	}
	for _, changes := range p.Changes {
		if err := draft.ReplayCopy(changes); errors.Is(err, graph.ErrBuilding) || err != nil && draft.HandOutFailed() {
			return err
		} else if err != nil {
			return apierror.New(apierror.Conflict, "The target cannot apply a write: %s", err)
		}
	}
	if made := draft.Graph().Meta().Digest; made != p.After {
		return apierror.New(apierror.Conflict, "A write gives the copy the digest %s instead of %s", made, p.After)
	}
	if p.Stream != nil && draft.Graph().Meta().Capture.End != *p.Stream {
		return apierror.New(apierror.Conflict, "A write gives the copy other events than its source has")
	}
	return nil
}

func (p *piece) applied(on *graph.Graph) bool {
	if p.Stream == nil {
		return writequeue.HasCopyPiece(on, p.Before, p.After, p.Changes...)
	}
	has := on.Meta().Capture.End
	return has == *p.Stream || has.Number > p.Stream.Number
}

// verify compares the digests of a seal with those of the copy, and notes the versions that it has looked at.
func (r *receiver) verify(from tenancy.CellID, c *command.SealArrival) error {
	id, registry := c.Account.ID, r.Machine.Registry()
	if err := r.checkSource(from, id, c.Epoch); err != nil {
		return err
	}
	if residence, _ := registry.Residence(id); residence.Phase == tenancy.PhaseSealed {
		return errDone
	}
	numbers, err := registry.ArrivingDatabases(id, c.Epoch)
	if err != nil || len(numbers) != len(c.Databases) {
		return tenancy.ErrStep
	}
	for i, number := range numbers {
		meta, err := r.Machine.Meta(id, number)
		if err != nil {
			return err
		} else if meta.Digest != c.Databases[i].Digest {
			return apierror.New(apierror.Conflict, "The copy of a database has the digest %s, but the source has %s", meta.Digest, c.Databases[i].Digest)
		}
		c.Databases[i].Verified = meta.Stamp
	}
	return nil
}

func (r *receiver) activate(ctx context.Context, attempt tenancy.Location) error {
	_, err := r.step(ctx, attempt.Tenant, tenancy.Step{Kind: tenancy.StepActivate, Epoch: attempt.Epoch})
	if residence, _ := r.Machine.Registry().Residence(attempt.Tenant); residence.Epoch < attempt.Epoch {
		return err
	}
	signal(r.member.changed)
	signal(r.arrived)
	return nil
}

func (r *receiver) discard(ctx context.Context, attempt tenancy.Location) error {
	_, err := r.step(ctx, attempt.Tenant, tenancy.Step{Kind: tenancy.StepDiscard, Epoch: attempt.Epoch})
	if errors.Is(err, tenancy.ErrStep) { // it was decided before
		return nil
	}
	return err
}

// run ends the arrivals whose sources have decided, until ctx ends.
func (r *receiver) run(ctx context.Context) {
	var asking tasks
	var pulling sync.WaitGroup
	defer asking.Wait()
	defer pulling.Wait()
	if hub := r.Hub(); hub != nil {
		pulling.Go(func() {
			for pause(ctx, forever, r.arrived) {
				_ = hub.PullNow(ctx) // otherwise the next poll reads them
			}
		})
	}
	for pause(ctx, askEvery, nil) {
		registry := r.Machine.Registry()
		if cells := registry.Cells(); !cells.Member() || cells.Unconfirmed {
			continue
		}
		for _, id := range registry.Cells().Moving() {
			if residence, _ := registry.Residence(id); residence.Phase == tenancy.PhaseArriving || residence.Phase == tenancy.PhaseSealed {
				asking.start(id, maxSettling, nil, func() { r.ask(ctx, id, residence) })
			}
		}
	}
}

// ask applies the source's verdict on an attempt, if it has one. After an error it is asked again.
func (r *receiver) ask(ctx context.Context, id tenancy.ID, residence tenancy.Ownership) {
	attempt := tenancy.Location{Tenant: id, Cell: r.cells().Self, Epoch: residence.Move}
	var v tenancy.Verdict
	var err error
	if source, known := r.cells().Cell(residence.Owner); known && source.State == tenancy.CellRemoved {
		v, err = r.verdictWithoutSource(ctx, attempt, residence.Phase)
	} else {
		v, err = verdict.call(ctx, r.links, residence.Owner, attempt)
	}
	switch {
	case err != nil:
	case v == tenancy.VerdictDeparted:
		_ = r.activate(ctx, attempt)
	case v == tenancy.VerdictRolledBack:
		_ = r.discard(ctx, attempt)
	}
}

// verdictWithoutSource keeps a complete copy from a cell that was removed by force, unless a later attempt may have taken the tenant.
func (r *receiver) verdictWithoutSource(ctx context.Context, attempt tenancy.Location, phase tenancy.Phase) (tenancy.Verdict, error) {
	found, err := placements.call(ctx, r.links, tenancy.HomeCell, []tenancy.ID{attempt.Tenant})
	if err == nil && phase == tenancy.PhaseSealed && found[0].Attempt.Epoch == attempt.Epoch {
		return tenancy.VerdictDeparted, nil
	}
	return tenancy.VerdictRolledBack, err
}
