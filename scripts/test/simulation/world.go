package simulation

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/history"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// The bounds of a run.
const maxTenants, maxCells, maxNodesOfCell, maxBackups = 6, 3, 4, 4

// world is a service and what is expected of it.
type world struct {
	options Options
	report  history.Report
	log     io.Writer
	site    *site.Site
	began   time.Time
	// onTheClock says that time is real.
	onTheClock bool
	// defaultNamed says that a copy has had the default name.
	defaultNamed bool
	// migrated says that a database may have a record of migrations.
	migrated bool
	// hasRoles says that a database may have a role.
	hasRoles bool
	// capturing says that a database may capture its changes. ending is set during each of streamEnders, which streamEnds counts.
	capturing, ending bool
	streamEnds        int
	// expiring says that a database may have an expiry rule, and clocksLed that clocks were ahead at some time.
	expiring, clocksLed bool

	// These are chosen at the start.
	scale     site.Scale
	latency   time.Duration
	scheduled bool    // each cell has a backup.target
	pruning   bool    // its backups are frequent, and kept for minutes
	neo4j     bool    // its [compatibility] has the values for programs of Neo4j; the model holds with either
	hub       *hub    // nil for none
	issuer    *issuer // likewise

	level        uint32
	operator     string  // a key that never ends
	cells        []*cell // the home is the first
	tenants      []*tenant
	copies       []*tenant // all that were made, also only to check a backup
	operatorKeys model.Keys
	cellKeys     []*cellKey
	backups      []*backup
	bearers      map[string][]*tenant // those that have ever had a name
	moveCount    int                  // changes with the cell of any tenant
	ownNodes     int                  // the limit of ownPlan; 0 if there is no such plan

	faults  map[string]bool // the kinds of those that have not been repaired
	crashes sync.WaitGroup  // those that are about to happen
	// lockedUntil is when the transactions that faults may have left open have ended.
	lockedUntil time.Time
	oldRestore  bool // a cell was restored after days had passed, so its time may be that of its backup
	wrongClock  bool // a clock was stepped at some time
	// outages is the sum of the ages at which backups of cells were restored, and of the times for which a cell was down during an
	// import, since crashedAt. Settled time may lag by that much.
	outages   time.Duration
	crashedAt time.Time
	// unmeasuredStep says that a clock was stepped while no monotonic clock in the log could show by how much. wrongUntil is when
	// the last wrong clock was corrected.
	unmeasuredStep bool
	wrongUntil     time.Time
	lastFounding   time.Time // when the newest cluster first had a leader
	wrongStart     bool      // cluster time began while a clock was wrong
	churned        bool      // much data was deleted at some time
	erased         []string  // the texts of that data
	turn           int       // clients ask the nodes in turn
	serial         int       // numbers files and requests
}

// cell is a cluster, also if it is the only one.
type cell struct {
	name, dir string
	hosts     []*site.Host
	// ownKey is the operator key with which it was created or restored.
	ownKey            string
	member, dedicated bool
	restored          bool // from a backup, at any time
	recovered         bool // from a surviving node, at any time
	settings          map[string]string
	changes           changeList
}

func (c *cell) String() string { return c.name }

// tenant is an account, and what its users and the operator are doing with it.
type tenant struct {
	model.Account
	// name is the one in histories, and serviceName the one that the service has, unless it is a user's.
	name, serviceName string
	user              string // its id at the hub, or ""
	// cell is where it was last seen, and movingTo where it may be instead. moves counts its changes of cell.
	cell, movingTo *cell
	moves          int
	// readCommitted says that it has had that isolation level, which a restore may bring back.
	readCommitted bool
	// announced says that the hub has a change which the service may not know yet.
	announced bool
	deletedAt time.Time
	// suspendedAt is when the operator last suspended it.
	suspendedAt time.Time
	// slowed says that its rate was lowered since its last burst.
	slowed bool

	// meter bounds its usage so far. If unmetered, a documented loss has made the lower bound invalid.
	meter     model.Meter
	unmetered bool
	months    map[string]model.Usage // as last shown by "tenant usage"

	// reader is the text of its key with a data role, or "".
	reader string

	followers map[string]*follower // by database
	open      *openTransaction
	importing *unfinishedImport
	// restores bounds the number of its restores in place; undo is what the last one replaced, or nil.
	restores  int
	undo      model.Content
	undoSince time.Time
}

func (t *tenant) String() string { return t.name }

// certain reports whether the model knows the tenant's state.
func (t *tenant) certain() bool { return !t.announced && len(t.Possible) == 0 }

func (t *tenant) works() bool { return t.certain() && t.Status == model.Active }

// argument names the tenant to commands.
func (t *tenant) argument() string { return "id:" + t.ID }

// working chooses a tenant that can write, and meets some conditions.
func (s step) working(conditions ...func(*tenant) bool) *tenant {
	tenants := filter(s.tenants, (*tenant).works)
	for _, condition := range conditions {
		tenants = filter(tenants, condition)
	}
	return choose(s, "tenant", tenants...)
}

func (w *world) tenantsIn(c *cell) []*tenant {
	return filter(w.tenants, func(t *tenant) bool { return t.cell == c })
}

func (w *world) hosts() (all []*site.Host) {
	for _, c := range w.cells {
		all = append(all, c.hosts...)
	}
	return all
}

// next returns the next of some nodes that responds, or any if none does.
func (w *world) next(hosts []*site.Host) *site.Host {
	if responding := filter(hosts, (*site.Host).Responds); len(responding) > 0 {
		hosts = responding
	}
	w.turn++
	return hosts[w.turn%len(hosts)]
}

func (w *world) path(name string) string { return filepath.Join(w.options.Dir, "data", name) }

func (w *world) unique(prefix string) string {
	w.serial++
	return prefix + "-" + strconv.Itoa(w.serial)
}

func (w *world) logf(format string, args ...any) {
	fmt.Fprintf(w.log, "%s %s\n", time.Now().UTC().Format("01-02 15:04:05.000"), fmt.Sprintf(format, args...))
}

// fail ends the run. check names the promise that is broken.
func (w *world) fail(check, format string, args ...any) {
	panic(failure(check + ": " + strings.ReplaceAll(fmt.Sprintf(format, args...), w.path("")+"/", "")))
}

// check fails for an error of a host, such as a node that does not start.
func (w *world) check(err error) {
	if err != nil {
		w.fail("host", "%v", err)
	}
}

// eventually fails unless wrong returns "" within a time.
func (w *world) eventually(check string, within time.Duration, wrong func() string) {
	for began := time.Now(); ; time.Sleep(250*time.Millisecond + time.Since(began)/4) {
		late := time.Since(began) >= within
		if problem := wrong(); problem == "" {
			return
		} else if late {
			w.fail(check, "after %v, %s", within, problem)
		}
	}
}

func decode[T any](w *world, text []byte) (value T) {
	if err := json.Unmarshal(text, &value); err != nil {
		w.fail("progress", "%v in %.300s", err, text)
	}
	return value
}
