package cells

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// tenantBytes is the room that a tenant takes besides its data, so that new ones spread evenly.
	tenantBytes = 1 << 20
	// expectFor is how long the tenants that were sent to a cell count for it although its reports lack them.
	expectFor = time.Minute
	// firstReportsWithin is how long a new leader waits for the reports of all cells before it decides by them.
	firstReportsWithin = 2*beatEvery + beatEvery/2
)

// rooms knows how much room the cells have, by their reports. The zero value is ready for use. It is safe for concurrent use.
type rooms struct {
	mu    sync.Mutex // guards all below
	since time.Time
	cells map[tenancy.CellID]*room
}

type room struct {
	report *Report
	heard  time.Time
	// expected is the number of tenants with those that were sent there, the last one at placed.
	expected int
	placed   time.Time
}

func (r *rooms) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.since = time.Now()
	r.cells = nil
}

func (r *rooms) note(id tenancy.CellID, report *Report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.cells == nil {
		r.cells = map[tenancy.CellID]*room{}
	}
	one := cmp.Or(r.cells[id], &room{})
	one.report = report
	one.heard = time.Now()
	if time.Since(one.placed) > expectFor {
		one.expected = 0
	}
	one.expected = max(one.expected, report.Tenants)
	r.cells[id] = one
}

func (r *rooms) last(id tenancy.CellID) (*Report, time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if one := r.cells[id]; one != nil {
		return one.report, time.Since(one.heard)
	}
	return nil, 0
}

// empty reports whether a cell is known to have no tenant, and none was sent there since.
func (r *rooms) empty(id tenancy.CellID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	one := r.cells[id]
	return one != nil && one.report.Tenants+one.report.Retained == 0 && one.heard.Sub(one.placed) > beatEvery
}

// awaitReports gives the cells time to report to a new leader, so that it neither sends every tenant to the first one nor takes a
// running cell for a lost one.
func (r *rooms) awaitReports(ctx context.Context, cells *fsm.Cells) {
	unheard := func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return time.Since(r.since) < firstReportsWithin && slices.ContainsFunc(cells.All(), func(c *tenancy.Cell) bool {
			return c.State != tenancy.CellRemoved && r.cells[c.ID] == nil
		})
	}
	for unheard() && pause(ctx, beatEvery/50, nil) {
	}
}

// wish says which cells a tenant may go to.
type wish struct {
	// required is a label that the cell must have. Without one, the first of preferred that a cell has is required.
	required  string
	preferred []string
	// from is the cell that a tenant leaves. Unless a label is required, the tenant goes to one with all of its labels.
	from *tenancy.Cell
	// only is the one cell that a source has checked, or 0.
	only tenancy.CellID
}

func preferredBy(userID, plan string) []string {
	if userID == "" {
		return []string{planLabel + plan}
	}
	return []string{userLabel + userID, planLabel + plan}
}

// foldPlan returns a label in the form in which it is compared: the name of a plan ignores case.
func foldPlan(label string) string {
	if strings.HasPrefix(label, planLabel) {
		return strings.ToLower(label)
	}
	return label
}

// chooser picks cells for one batch of tenants.
type chooser struct {
	rooms   *rooms
	open    []candidate
	labeled map[string]string
}

type candidate struct {
	*tenancy.Cell
	room      *room // nil for a silent cell
	freeBytes int64
}

func (r *rooms) chooser(cells *fsm.Cells) *chooser {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := &chooser{rooms: r, labeled: map[string]string{}}
	for _, cell := range cells.All() {
		if cell.State != tenancy.CellOpen {
			continue
		}
		for _, label := range cell.Labels {
			c.labeled[foldPlan(label)] = label
		}
		one := candidate{Cell: cell}
		if room := r.cells[cell.ID]; room != nil && time.Since(room.heard) <= silentAfter && !room.report.Unconfirmed {
			one.room = room
			one.freeBytes = int64(cmp.Or(cell.CapacityBytes, room.report.DiskBytes)) - int64(room.report.StoredBytes) - int64(room.expected)*tenantBytes
		}
		c.open = append(c.open, one)
	}
	return c
}

// choose returns the cell with the most room among those that a tenant may go to, and counts the tenant there.
func (c *chooser) choose(w wish) (tenancy.CellID, error) {
	for _, label := range w.preferred {
		if w.required == "" && w.from == nil {
			w.required = c.labeled[foldPlan(label)]
		}
	}
	var best *candidate
	allowed := false
	for i := range c.open {
		if one := &c.open[i]; w.allows(one.Cell) {
			allowed = true
			if one.room != nil && (best == nil || one.freeBytes > best.freeBytes) {
				best = one
			}
		}
	}
	if best == nil {
		return 0, w.refusal(allowed)
	}
	best.freeBytes -= tenantBytes
	c.rooms.mu.Lock()
	defer c.rooms.mu.Unlock()
	best.room.expected++
	best.room.placed = time.Now()
	return best.ID, nil
}

func (w *wish) allows(cell *tenancy.Cell) bool {
	switch {
	case w.from != nil && cell.ID == w.from.ID, w.only != 0 && cell.ID != w.only:
		return false
	case w.required != "":
		return cell.Has(w.required)
	case w.from != nil:
		return cell.Dedicated == w.from.Dedicated && !slices.ContainsFunc(w.from.Labels, func(label string) bool { return !cell.Has(label) })
	}
	return !cell.Dedicated
}

func (w *wish) refusal(silent bool) error {
	switch {
	case silent:
		return apierror.New(apierror.NotReady, "No cell that could take the tenant reports to the home")
	case w.required != "" && w.from != nil:
		return apierror.New(apierror.NotFound, "No other open cell has the name or label %.200q", w.required)
	case w.required != "":
		return apierror.New(apierror.NotFound, "No open cell has the name or label %.200q", w.required)
	case w.from != nil:
		return apierror.New(apierror.NotFound, "No other open cell is like %s (labels: %s; dedicated: %t): name one", w.from.Name,
			cmp.Or(strings.Join(w.from.Labels, ", "), "none"), w.from.Dedicated)
	}
	return apierror.New(apierror.NotFound, "No cell takes new tenants: all are draining or dedicated")
}
