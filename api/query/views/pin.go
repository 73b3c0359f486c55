package views

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/phase"
	"github.com/hivellm/nexus/tenancy"
)

// maxAttempts bounds how often a request begins again, because its view was evicted or its rules have changed meanwhile.
const maxAttempts = 8

var (
	errDropped = errors.New("the view was dropped")
	errBusy    = apierror.New(apierror.Overloaded, "memory: the view of the data role was evicted or changed repeatedly before it could be read")
	errNoRoom  = apierror.New(apierror.Overloaded, "memory: the view of the data role does not fit into this node's memory.budget beside the databases in use")

	errBeyondQuota = apierror.New(apierror.Overloaded, "memory: the views of the database's data roles that are being built would take more than the tenant's max_storage_bytes allows")
)

// Pin is fsm.StateMachine.Pin for a caller. It also returns an *apierror.Error if the caller's role is missing or paused, or if there is no
// room for its view.
func (c *Cache) Pin(ctx context.Context, p tenancy.Principal, database fsm.Database) (fsm.Pinned, error) {
	if p.Restricted() {
		return c.pinView(ctx, p, database)
	}
	return c.machine.Pin(ctx, p.Tenant(), database.Number)
}

// PinIndexed is Pin, but also waits for the needed indexes. Those of a view are always complete.
func (c *Cache) PinIndexed(ctx context.Context, p tenancy.Principal, database fsm.Database, need graph.IndexNeed) (fsm.Pinned, error) {
	if p.Restricted() {
		return c.pinView(ctx, p, database)
	}
	return c.machine.Writable(ctx, p.Tenant(), database.Number, need)
}

// shown is a view with the log index of its source.
type shown struct {
	view  *graph.View
	index uint64
}

// includes reports whether there is a view, and it shows a version or a later one.
func (s shown) includes(version *graph.Graph) bool {
	return s.view != nil && !version.Stamp().After(s.view.Source().Stamp())
}

// request asks for a view of a version, or of a later one with the same rules.
type request struct {
	place    fsm.Place
	database string
	// restriction has only the attributes that the role reads. The view without any is that of the role.
	restriction tenancy.Restriction
	record      graph.RoleRecord
	source      *graph.Graph
	index       uint64
	// shared is the role's view of source, in a request with attributes.
	shared *graph.View
}

func (c *Cache) pinView(ctx context.Context, p tenancy.Principal, database fsm.Database) (fsm.Pinned, error) {
	for range maxAttempts {
		pinned, err := c.machine.Pin(ctx, p.Tenant(), database.Number)
		if err != nil {
			return fsm.Pinned{}, err
		}
		r := request{place: fsm.Place{Tenant: p.Tenant(), Database: database.Number}, database: database.Name, source: pinned.Graph, index: pinned.Index}
		found, err := c.viewFor(ctx, p.Binding().Restriction(), r)
		if err == nil {
			pinned.Graph = found.view.Graph()
			pinned.Index = max(pinned.Index, found.index)
			return pinned, nil
		}
		pinned.Release()
		if !errors.Is(err, errDropped) {
			return fsm.Pinned{}, err
		}
	}
	return fsm.Pinned{}, errBusy
}

// viewFor waits for the view of the role, and then for that with the caller's attributes if the role reads any.
func (c *Cache) viewFor(ctx context.Context, caller tenancy.Restriction, r request) (shown, error) {
	r.restriction, r.record = caller.Only(nil), graph.RoleIn(graph.StateOf(r.source), caller.Role())
	if !r.record.Active() {
		return shown{}, refuseRole(r)
	}
	ofRole, attributes, err := c.await(ctx, r)
	own := caller.Only(attributes)
	if err != nil || own == r.restriction {
		return ofRole, err
	}
	r.restriction = own
	r.shared = ofRole.view
	r.source = ofRole.view.Source()
	r.index = ofRole.index
	found, _, err := c.await(ctx, r)
	return found, err
}

func refuseRole(r request) error {
	role := r.restriction.Role()
	if !r.record.Exists() {
		return apierror.New(apierror.FunctionNotAllowed, "The database %q has no role %q, which is the credential's data role", r.database, role)
	}
	return apierror.New(apierror.FunctionNotAllowed, "The role %q is paused in the database %q, as it is after a restore or a replacement that has brought other rules. "+
		"A key with schema.write can check them, and resume it with CALL %s('%s')", role, r.database, cypher.ResumeRoleProcedure, role)
}

// await returns the view for a request, and the attributes that its role reads. A view that is being updated may end at an older
// version than the request's, so a request waits for at most two updates of its entry.
func (c *Cache) await(ctx context.Context, r request) (found shown, attributes []string, err error) {
	for {
		next, err := c.nextStep(r)
		if err != nil || next.wait == nil {
			return next.ready, next.attributes, err
		}
		if err := wait(ctx, next.wait); err != nil {
			return shown{}, nil, err
		}
		if u := next.update; u != nil && (u.err != nil || u.made.includes(r.source)) {
			return u.made, next.attributes, u.err
		}
	}
}

func wait(ctx context.Context, done <-chan struct{}) error {
	defer phase.Begin(ctx, phase.Load).End()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
