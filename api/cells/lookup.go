package cells

import (
	"context"
	"math"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxLookups bounds the look-ups of a node at the home, and lookupTimeout the wait for one. Anybody can cause them.
	maxLookups    = 64
	lookupTimeout = 2 * time.Second
	// A cached answer is renewed in the background when it is used after refreshAfter, since a name may pass to another tenant.
	// That of a cell which cannot be reached is renewed after unreachableRefresh, and so is any soon after a change of the cells.
	refreshAfter, unreachableRefresh = time.Minute, time.Second
	forever                          = time.Duration(math.MaxInt64)
	// catchUpTimeout bounds the wait of a follower that may not have applied a new name yet.
	catchUpTimeout = 500 * time.Millisecond
)

// find returns where a name's tenant is: a location without a cell if this one knows best, and zero if there is no such tenant.
func (r *Router) find(ctx context.Context, registry *fsm.Registry, name Name, request *Request) (tenancy.Location, error) {
	if key, known := registry.Key(name.Key); known && key.Tenant.IsZero() { // an operator's
		return tenancy.Location{}, nil
	}
	local := name.local(registry)
	byOperator := request.Name.Account != "" // an operator may just have used a name again, so neither a copy nor the cache will do
	if residence, _ := registry.Residence(local); residence.Phase.Owns() || residence.Phase != tenancy.PhaseGone && !byOperator {
		return tenancy.Location{Tenant: local}, nil
	}
	maxAge := refreshAfter
	if at := r.changed.Load(); at != nil && time.Since(*at) < refreshAfter {
		maxAge = unreachableRefresh
	}
	cached, due := r.cache.get(name, maxAge)
	if isRemoved(registry.Cells(), cached.Cell) {
		cached = tenancy.Location{}
	}
	if cached.Cell != 0 && !byOperator {
		if due {
			r.refresh(name)
		}
		return cached, nil
	}
	at, homeErr := r.ask(ctx, name)
	switch {
	case at.Cell != 0:
		return at, nil
	case homeErr != nil && cached.Cell != 0:
		return cached, nil
	case !local.IsZero():
		return tenancy.Location{Tenant: local}, nil
	}
	return r.findNew(ctx, name, request, homeErr)
}

// findNew looks for a name that the directory does not have, or could not be asked about.
func (r *Router) findNew(ctx context.Context, name Name, request *Request, homeErr error) (tenancy.Location, error) {
	brief, cancel := context.WithTimeout(ctx, catchUpTimeout)
	_ = r.Leader.CatchUp(brief) // otherwise what this node knows decides
	cancel()
	if local := name.local(r.Machine.Registry()); !local.IsZero() {
		return tenancy.Location{Tenant: local}, nil
	}
	var user string
	if hub := r.Hub(); hub != nil && request.Vouched {
		user = name.User
	} else if hub != nil && name.Key != "" && request.Name == (Name{}) {
		var err error
		if user, err = hub.UserOfKey(ctx, request.Credential); err != nil {
			return tenancy.Location{}, r.Explainer.Explain(err)
		}
	}
	if local := r.Machine.Registry().TenantOfUser(user); !local.IsZero() {
		return tenancy.Location{Tenant: local}, nil
	}
	if homeErr != nil {
		return tenancy.Location{}, errNoHome(homeErr)
	}
	if user == "" {
		return tenancy.Location{}, nil
	}
	at, err := r.placer.placeUser(ctx, user, name)
	return r.cache.put(name, at), err
}

func errNoHome(cause error) error {
	return apierror.New(apierror.NotReady, "This cell does not know the caller or the tenant, and the home cell cannot be asked").Because(cause)
}

// ask asks the home.
func (r *Router) ask(ctx context.Context, name Name) (tenancy.Location, error) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	select {
	case r.asking <- struct{}{}:
		defer func() { <-r.asking }()
		return r.askNow(ctx, name)
	case <-ctx.Done():
		return tenancy.Location{}, apierror.New(apierror.NotReady, "Too many requests wait for the home cell")
	}
}

func (r *Router) askNow(ctx context.Context, name Name) (tenancy.Location, error) {
	r.lookups.Add(1)
	found, err := locate.call(ctx, r.links, tenancy.HomeCell, []Name{name})
	if err != nil || len(found) != 1 {
		return tenancy.Location{}, err
	}
	known, _ := r.cache.get(Name{Tenant: found[0].Tenant}, forever)
	if isRemoved(r.cells(), known.Cell) || r.Machine.Registry().DeletedHere(known.Tenant) { // its epoch may be of a lost history
		r.cache.put(Name{Tenant: known.Tenant}, tenancy.Location{})
	}
	return r.cache.put(name, found[0]), nil
}

// refresh asks the home in the background, unless many requests wait for it.
func (r *Router) refresh(name Name) {
	if len(r.asking) > maxLookups/2 {
		return
	}
	select {
	case r.asking <- struct{}{}:
		go func() {
			defer func() { <-r.asking }()
			_, _ = r.askNow(r.life, name) // the cached answer stays
		}()
	default:
	}
}
