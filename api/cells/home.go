package cells

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// beatEvery is how often each cell's leader reports to the home. A cell that was silent for silentAfter gets no tenants.
	beatEvery, silentAfter = time.Second, 5 * time.Second
	// homeName is the name of the first cell.
	homeName = "home"
)

// Report is what a cell says about itself. The home's leader keeps the last one in memory.
type Report struct {
	// Revision, Operators and Generation say what the cell has of the home's state.
	Revision   uint64
	Operators  [sha256.Size]byte
	Generation string
	// OwnKeys are its operator keys that work, and that the home lacks.
	OwnKeys []backedKey `msgpack:",omitempty"`
	// OAuth has the settings by which tokens are accepted.
	OAuth string
	// Lost and Diverged have up to namedTenants ids.
	Lost, Diverged           []tenancy.ID
	LostCount, DivergedCount int
	// Stranded has, at the home, the first tenants that were lost with removed cells.
	Stranded      []tenancy.ID `msgpack:",omitempty"`
	StrandedCount int          `msgpack:",omitempty"`
	// Imports has those that have begun, so that a repeated command finds its cell.
	Imports []OpenImport `msgpack:",omitempty"`
	// Unnamed has tenants that a restore has left without their names, and Namesakes, from release 0.23.0, pairs of tenants with one name.
	Unnamed   []tenancy.ID
	Namesakes [][2]tenancy.ID
	// Disagreement says what keeps the cell from agreeing with the home until an operator acts.
	Disagreement string
	ActiveUsers  []string

	Addresses, RemovedNodes []string
	Tenants                 int
	StoredBytes, DiskBytes  uint64
	// Retained counts the deleted users with data, and Blocked the tenants that cannot leave now. Obstacle says why for one of them.
	Retained, Blocked int
	Obstacle          string
	// Moving counts the tenants that arrive or leave, Unreported the months whose usage HiveHub lacks.
	Moving, Unreported int
	Unconfirmed        bool
	Version            string
	Level              uint32
}

// news is the home's answer to a report.
type news struct {
	Generation   string
	Unconfirmed  bool
	Operators    [sha256.Size]byte
	PlanRevision uint64
	Level        uint32
	Update       packed[*command.SetCells] // nil if the cell has everything
	// Ended has the positions of the report's own keys that another cell has revoked or rotated.
	Ended []int `msgpack:",omitempty"`
}

var (
	heartbeat   = method[Report, news]{name: "heartbeat"}
	surveyCells = method[struct{}, []Status]{name: "survey"}
)

// Status is a cell's record with its last report.
type Status struct {
	tenancy.Cell
	// Report is nil if the home's leader has not heard of the cell, and Silence says for how long otherwise.
	Report  *Report
	Silence time.Duration
}

// home is the work of the home's leader. It is safe for concurrent use.
type home struct {
	*Config
	// changing is held while a record of a cell is read and replaced.
	changing  gate
	rooms     rooms
	directory *directory

	mu          sync.Mutex
	invitations map[[sha256.Size]byte]invitation // guarded by mu; by the hash of their tickets
}

func newHome(c *Config, l *links) *home {
	h := &home{Config: c, changing: newGate(), invitations: map[[sha256.Size]byte]invitation{}}
	heartbeat.serve(l, h.serveHeartbeat)
	surveyCells.serve(l, func(context.Context, tenancy.CellID, struct{}) ([]Status, error) { return h.statuses(), h.checkHome() })
	enroll.serve(l, h.enroll)
	recall.serve(l, h.serveRecall)
	mergeRecords.serve(l, h.serveMerge)
	shareKeys.serve(l, h.serveKeys)
	witnesses.serve(l, h.serveWitnesses)
	h.directory = &directory{machine: c.Machine, rooms: &h.rooms, propose: c.propose, catchUp: c.Leader.CatchUp, naming: semaphore.NewWeighted(allNames)}
	h.directory.serve(l)
	return h
}

func (h *home) beginTerm() { h.rooms.forget() }

var errNotHome = apierror.New(apierror.Conflict, "This cell is not the home")

func (h *home) checkHome() error {
	if h.cells().Self != tenancy.HomeCell {
		return errNotHome
	}
	return nil
}

// checkServedLevel refuses another cell that has not been raised. It may lack calls, and what the directory must remember.
func checkServedLevel(cell string, level uint32) error {
	if level >= command.MinServedLevel {
		return nil
	}
	return apierror.New(apierror.Conflict, "%s is below feature level %d: stop all its nodes, and start them with this release", cell, command.MinServedLevel)
}

// generation names the home's history, which a restore or a recovery ends.
func (h *home) generation() string { return fmt.Sprint(h.Machine.ClusterID(), "/", h.Machine.Epoch()) }

func (h *home) serveHeartbeat(ctx context.Context, from tenancy.CellID, r Report) (n news, err error) {
	if err := h.checkHome(); err != nil {
		return n, err
	}
	if err := checkServedLevel("Cell "+h.nameOf(from), r.Level); err != nil { // without reports, it gets no tenants
		return n, err
	}
	h.rooms.note(from, &r)
	if err := h.noteNodes(ctx, from, &r); err != nil {
		return n, err
	}
	registry := h.Machine.Registry()
	cells := registry.Cells()
	n = news{Generation: h.generation(), Unconfirmed: cells.Unconfirmed, PlanRevision: registry.Plans().Revision, Level: h.Machine.FeatureLevel()}
	if from == tenancy.HomeCell {
		n.Unconfirmed = slices.ContainsFunc(h.statuses(), func(s Status) bool { return s.Report == nil || s.Report.Generation != n.Generation })
		return n, nil
	}
	if n.Ended, err = endedAmong(h.Machine, r.OwnKeys); err != nil {
		return n, err
	}
	revision := r.Revision
	if r.Generation != n.Generation {
		revision = 0
	}
	update := &command.SetCells{Revision: cells.Revision}
	if revision != cells.Revision {
		update.Cells = recordsSince(cells, revision)
	}
	if cell, _ := cells.Cell(from); cell.State != tenancy.CellRemoved {
		operators := registry.KeysOf(tenancy.ID{})
		n.Operators = hashOf(operators)
		if n.Operators != r.Operators {
			update.Operators = operators
		}
	}
	if len(update.Cells)+len(update.Operators) > 0 {
		n.Update, err = pack(update)
	}
	return n, err
}

func recordsSince(cells *fsm.Cells, revision uint64) (list []tenancy.Cell) {
	for _, cell := range cells.All() {
		if cell.Revision > revision {
			list = append(list, *cell)
		}
	}
	return list
}

func hashOf(keys []tenancy.KeyRecord) [sha256.Size]byte {
	h := sha256.New()
	for i := range keys {
		encoded, _ := tenancy.EncodeKeyRecord(&keys[i]) // it was stored this way
		h.Write(encoded)
	}
	return [sha256.Size]byte(h.Sum(nil))
}

// noteNodes records a change of a cell's members. The home also takes its own new identity after a restore.
func (h *home) noteNodes(ctx context.Context, from tenancy.CellID, r *Report) error {
	changed := func() (tenancy.Cell, bool) {
		known, _ := h.cells().Cell(from)
		cell := *known
		if len(r.Addresses) > 0 {
			cell.Addresses = r.Addresses
		}
		cell.RemovedNodes = r.RemovedNodes
		if from == tenancy.HomeCell {
			cell.ClusterID, cell.Authority = h.Machine.ClusterID(), h.Node.Identity().Authority()
		}
		same := cell.ClusterID == known.ClusterID && slices.Equal(cell.Addresses, known.Addresses) && slices.Equal(cell.RemovedNodes, known.RemovedNodes)
		return cell, !same && cell.State != tenancy.CellRemoved
	}
	if _, differs := changed(); !differs {
		return nil
	}
	if err := h.changing.enter(ctx); err != nil {
		return err
	}
	defer h.changing.leave()
	cell, _ := changed()
	_, err := h.propose(ctx, &command.SetCells{Cells: []tenancy.Cell{cell}})
	return err
}

// statuses lists the cells that were not removed.
func (h *home) statuses() (list []Status) {
	for _, cell := range h.cells().All() {
		if cell.State != tenancy.CellRemoved {
			report, silence := h.rooms.last(cell.ID)
			list = append(list, Status{Cell: *cell, Report: report, Silence: silence})
		}
	}
	return list
}

// Capacity returns how much the cell should store; 0 if that is not known.
func (s *Status) Capacity() uint64 {
	if s.Report == nil {
		return s.CapacityBytes
	}
	return cmp.Or(s.CapacityBytes, s.Report.DiskBytes)
}

// Silent reports whether the home gets no reports from the cell.
func (s *Status) Silent() bool { return s.Report == nil || s.Silence > silentAfter }

var errNoCells = apierror.New(apierror.NotFound, `This cluster is not a cell: "nexus cell add" makes it the home of others`)

func cellNamed(cells *fsm.Cells, name string) (*tenancy.Cell, error) {
	for _, cell := range cells.All() {
		if cell.Name == name && cell.State != tenancy.CellRemoved {
			return cell, nil
		}
	}
	return nil, apierror.New(apierror.NotFound, "There is no cell %.80q", name)
}
