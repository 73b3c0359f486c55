package cells

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxHeld bounds the requests that wait on a node for moves.
	maxHeld = 8192
	// holdSlack is how much longer a request waits than a move does for a source node that is cut off.
	holdSlack = 10 * time.Second
)

// Request is what a frontend knows of a request before it is authenticated.
type Request struct {
	// Credential names the tenant unless Name does.
	Credential string
	Name       Name
	// Sent is where another cell has found the tenant; zero for the request of a client. Such a request is never passed on again.
	Sent tenancy.Location
	// Urgent lets a request pass until the fence. It is for requests in a transaction, whose locks may block other writers.
	Urgent bool
	// Vouched says that HiveHub's gateway has named the user, who therefore gets a cell.
	Vouched bool
	// Operator says that an operator asks about the tenant.
	Operator bool
}

// byOperator proves nothing: the request is authenticated where it runs.
func (r *Request) byOperator() bool {
	key, own := tenancy.ParseCredential(r.Credential).Key()
	return r.Operator || own && key.Kind == tenancy.KeyOperator
}

// Pass says where a request runs. The zero value lets it run here.
type Pass struct {
	// Location is where the tenant is, if known. Elsewhere says that another cell owns the tenant.
	tenancy.Location
	Elsewhere bool

	holds *holds // that count the request
}

// Counted reports whether a move waits for the request until Leave.
func (p Pass) Counted() bool { return p.holds != nil }

// Leave must be called once when the request has ended.
func (p Pass) Leave() {
	if p.holds != nil {
		p.holds.leave(p.Tenant)
	}
}

// Router decides where requests run. It is safe for concurrent use.
type Router struct {
	*Config
	links  *links
	placer *Placer
	holds  *holds
	cache  cache
	// asking has an element for each look-up at the home.
	asking  chan struct{}
	waiting atomic.Int64
	// changed is when the records of the cells last changed.
	changed atomic.Pointer[time.Time]

	lookups, held, forwarded atomic.Uint64
	handleMessage            atomic.Pointer[func(context.Context, Message) (Message, error)]

	life    context.Context // ends with close
	end     context.CancelFunc
	closing sync.Once
}

func newRouter(c *Config, links *links, placer *Placer) *Router {
	r := &Router{Config: c, links: links, placer: placer, holds: newHolds(), asking: make(chan struct{}, maxLookups)}
	r.life, r.end = context.WithCancel(context.Background())
	message.serve(links, r.serveMessage)
	return r
}

func (r *Router) close() {
	r.closing.Do(func() {
		r.end()
		for range maxLookups { // waits for those that run, and lets no other begin
			r.asking <- struct{}{}
		}
	})
}

// Active reports whether the cluster is a cell. Otherwise every request runs here.
func (r *Router) Active() bool { return r.cells().Member() }

// Unready returns why the cell serves no tenant, or "".
func (r *Router) Unready() string {
	switch cells := r.cells(); {
	case !cells.Member():
	case cells.Removed():
		return "this cell was removed from its service"
	case cells.Unconfirmed:
		return "this cell was restored or replaced, and has not compared its tenants with the directory"
	}
	return ""
}

// Enter finds the cell of a request, and waits while its tenant is between two. What names no tenant runs here, and so does
// what names none that exists, to be refused as in a single cluster. Errors are *apierror.Error.
func (r *Router) Enter(ctx context.Context, request Request) (Pass, error) {
	registry := r.Machine.Registry()
	if !registry.Cells().Member() {
		return Pass{}, nil
	}
	at := request.Sent
	if at.Cell == 0 {
		name := r.nameOfRequest(registry, &request)
		if name == (Name{}) {
			return Pass{}, nil
		}
		if registry.Cells().Removed() && request.Operator { // its tenants can be exported
			return Pass{}, nil
		} else if registry.Cells().Removed() {
			return Pass{}, r.Explainer.Explain(fsm.ErrCellRemoved)
		}
		var err error
		if at, err = r.find(ctx, registry, name, &request); err != nil || at.Tenant.IsZero() {
			return Pass{}, err
		}
	}
	return r.enterAt(ctx, registry, at, &request)
}

// enterAt decides a request whose tenant was found at a location. That may come from a cache, and name a tenant that no cell serves
// any more, for a key or a user that has passed to another: a user whose lost tenant was deleted gets a new one, and keeps HiveHub's keys.
// Without such a successor the request runs here, and is refused.
func (r *Router) enterAt(ctx context.Context, registry *fsm.Registry, at tenancy.Location, request *Request) (Pass, error) {
	pass, err := r.enterTenant(ctx, registry, at, request)
	if err != nil || pass != (Pass{}) || request.byOperator() {
		return pass, err
	}
	registry = r.Machine.Registry()
	name := r.nameOfRequest(registry, request)
	successor := tenancy.Location{Tenant: name.Tenant}
	if name.Tenant.IsZero() && name != (Name{}) {
		successor, err = r.ask(ctx, name)
		if err != nil {
			return Pass{}, errNoHome(err)
		}
	}
	if successor.Tenant.IsZero() || successor.Tenant == at.Tenant {
		return Pass{}, nil
	}
	return r.enterTenant(ctx, registry, successor, request)
}

func (r *Router) nameOfRequest(registry *fsm.Registry, request *Request) Name {
	if request.Name != (Name{}) {
		return request.Name
	}
	return r.nameOfCredential(registry, request.Credential)
}

func (r *Router) enterTenant(ctx context.Context, registry *fsm.Registry, at tenancy.Location, request *Request) (Pass, error) {
	if lost := registry.Cells().LostAt(at.Tenant); lost != 0 && lost >= at.Epoch {
		if request.byOperator() {
			return Pass{}, nil
		}
		return Pass{}, r.Explainer.Explain(fsm.ErrTenantLost)
	}
	if residence, _ := registry.Residence(at.Tenant); registry.DeletedHere(at.Tenant) || residence.Phase == tenancy.PhaseDiverged { // it may have been imported again, which only the home knows
		if now, err := r.ask(ctx, Name{Tenant: at.Tenant}); err == nil && now.Epoch > at.Epoch {
			at = now
		}
	}
	pass, _, decided := r.decide(registry, at, request)
	if decided && (isRemoved(registry.Cells(), pass.Cell) || pass == (Pass{}) && registry.Location(at.Tenant).Cell != 0) {
		// The tenant went to a cell that has been removed. Only the home knows where it has moved from there, or was imported.
		var err error
		if at, err = r.ask(ctx, Name{Tenant: at.Tenant}); err != nil {
			return Pass{}, errNoHome(err)
		} else if at.Cell == 0 {
			return Pass{}, nil
		} else if isRemoved(r.cells(), at.Cell) {
			return r.enterStranded(at, request)
		}
		pass, _, decided = r.decide(registry, at, request)
	}
	if decided {
		return pass, nil
	}
	if registry.Cells().Self == tenancy.HomeCell && request.byOperator() { // another cell's enterStranded may have sent it
		if now, err := r.ask(ctx, Name{Tenant: at.Tenant}); err == nil && isRemoved(r.cells(), now.Cell) {
			return Pass{}, nil
		}
	}
	return r.await(ctx, at, request)
}

// enterStranded decides a request whose tenant was lost with a removed cell. The home answers an operator's.
func (r *Router) enterStranded(at tenancy.Location, request *Request) (Pass, error) {
	if !request.byOperator() {
		return Pass{}, r.Explainer.Explain(fsm.ErrTenantLost)
	}
	if r.cells().Self == tenancy.HomeCell {
		return Pass{}, nil
	}
	at.Cell = tenancy.HomeCell
	return Pass{Location: at, Elsewhere: true}, nil
}

// decide compares a location with what this cell knows. A request that must wait does so for a hold, or else for the log.
func (r *Router) decide(registry *fsm.Registry, at tenancy.Location, request *Request) (pass Pass, hold <-chan struct{}, decided bool) {
	residence, _ := registry.Residence(at.Tenant)
	cells := registry.Cells()
	switch newer := at.Cell != 0 && (at.Epoch > residence.Epoch || residence.Owner == 0 && !residence.Phase.Owns()); {
	case newer && at.Cell != cells.Self:
		return Pass{Location: at, Elsewhere: true}, nil, true
	case newer, cells.Unconfirmed:
		return Pass{}, nil, false
	case residence.Phase.Serves():
		hold = r.holds.enter(at.Tenant, request.Urgent)
		if hold != nil {
			return Pass{}, hold, false
		}
		if now := r.Machine.Registry(); now != registry && now.CheckServed(at.Tenant) != nil { // the fence has replaced the hold
			r.holds.leave(at.Tenant)
			return Pass{}, nil, false
		}
		return Pass{Location: tenancy.Location{Tenant: at.Tenant, Cell: cells.Self, Epoch: residence.Epoch}, holds: r.holds}, nil, true
	case residence.Phase == tenancy.PhaseFenced, residence.Phase == tenancy.PhaseSealed:
		return Pass{}, nil, false
	}
	owner := registry.Location(at.Tenant)
	if known, _ := r.cache.get(Name{Tenant: at.Tenant}, forever); known.Epoch > owner.Epoch && known.Cell != cells.Self {
		owner = known
	}
	if owner.Cell == cells.Self { // its user has another tenant
		return Pass{Location: owner}, nil, true
	}
	if owner.Cell == 0 || isRemoved(cells, owner.Cell) {
		return Pass{}, nil, true
	}
	return Pass{Location: owner, Elsewhere: true}, nil, true
}

var errUnconfirmed = apierror.New(apierror.NotReady,
	`This cell was restored, and serves no tenant until it has compared them with the directory: "nexus cell ls" says what it waits for`)

// await decides a request whose tenant is moving, or that this node has not heard of yet.
func (r *Router) await(ctx context.Context, at tenancy.Location, request *Request) (Pass, error) {
	if r.cells().Unconfirmed {
		return Pass{}, errUnconfirmed
	}
	defer r.waiting.Add(-1)
	if r.waiting.Add(1) > maxHeld {
		return Pass{}, apierror.New(apierror.Overloaded, "moves: %d requests already wait on this node for tenants that move", maxHeld)
	}
	ctx, cancel := context.WithTimeout(ctx, r.cutOffWait()+holdSlack)
	defer cancel()
	defer context.AfterFunc(r.life, cancel)()
	if residence, _ := r.Machine.Registry().Residence(at.Tenant); !residence.Phase.Owns() && residence.Phase != tenancy.PhaseSealed {
		if err := r.Leader.CatchUp(ctx); err != nil {
			return Pass{}, r.Explainer.Explain(err)
		}
		if residence, _ = r.Machine.Registry().Residence(at.Tenant); residence.Phase == tenancy.PhaseGone && residence.Epoch < max(1, at.Epoch) {
			return r.enterAbsent(ctx, at)
		}
	} else if residence.Phase.Serves() && at.Epoch > residence.Epoch { // this node is behind, or the cell's backup was
		if _, err := recheck.call(ctx, r.links, at.Cell, at); err != nil {
			r.Logger.Debug("a newer location was not checked", "tenant", at.Tenant, "error", err)
		}
	}
	r.held.Add(1)
	for ctx.Err() == nil {
		applied := r.Machine.Applied()
		pass, hold, decided := r.decide(r.Machine.Registry(), at, request)
		switch {
		case decided:
			return pass, nil
		case r.cells().LostAt(at.Tenant) >= max(1, at.Epoch): // the cell has just learned of the stay that it lacks
			return r.enterTenant(ctx, r.Machine.Registry(), at, request)
		case hold == nil:
			_ = r.Machine.WaitApplied(ctx, applied+1) // the loop looks at ctx
		default:
			select {
			case <-hold:
			case <-ctx.Done():
			}
		}
	}
	return Pass{}, r.Explainer.Explain(fsm.ErrTenantMoving)
}

// enterAbsent decides a request for a stay of which this cell has no record. Either the home has placed the tenant here, and its
// first request creates it, or the stay is not in the cell's backup. If the home's backup lacks it too, the directory has a lower epoch.
func (r *Router) enterAbsent(ctx context.Context, at tenancy.Location) (Pass, error) {
	moved := at.Epoch > 1
	if moved {
		r.cache.forget(at)
	}
	now, err := r.ask(ctx, Name{Tenant: at.Tenant})
	switch {
	case err != nil && moved:
		return Pass{}, errNoHome(err)
	case now.Cell != 0 && now.Cell != at.Cell && (moved || now.Epoch > at.Epoch):
		return Pass{Location: now, Elsewhere: true}, nil
	}
	return Pass{Location: at}, nil
}

// cutOffWait is how long after a fence a node that has not applied it may still admit requests (R5), by a clock that is a tenth slow.
func (c *Config) cutOffWait() time.Duration { return c.MaxStaleness + c.MaxStaleness/10 }

// Redirected notes the answer of a cell that does not own a tenant any more.
func (r *Router) Redirected(to tenancy.Location) { r.cache.put(Name{Tenant: to.Tenant}, to) }

// OtherCell returns the cell with a name; 0 if it is this one. Errors are *apierror.Error.
func (r *Router) OtherCell(name string) (tenancy.CellID, error) {
	cells := r.cells()
	if !cells.Member() {
		return 0, errNoCells
	}
	cell, err := cellNamed(cells, name)
	if err != nil || cell.ID == cells.Self {
		return 0, err
	}
	return cell.ID, nil
}

// Self returns this cluster's record; nil unless it is a cell.
func (r *Router) Self() *tenancy.Cell {
	cells := r.cells()
	if !cells.Member() {
		return nil
	}
	cell, _ := cells.Cell(cells.Self)
	return cell
}

// Others returns the names of the other cells.
func (r *Router) Others() (names []string) {
	if cells := r.cells(); cells.Member() {
		for _, cell := range cells.All() {
			if cell.ID != cells.Self && cell.State != tenancy.CellRemoved {
				names = append(names, cell.Name)
			}
		}
	}
	return names
}
