package rest

import (
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// In a cell, a tenant's request is routed by its credential before it is authenticated, and an operator's by what it is about,
// afterwards.

// routeCaller returns the pass of a request that runs here. With a pass that is Elsewhere, it has been answered.
func (s *Server) routeCaller(c echo.Context, credential string, byGateway bool) (cells.Pass, error) {
	if !s.cells.Active() {
		return cells.Pass{}, nil
	}
	r := c.Request()
	request := cells.Request{Credential: credential, Urgent: strings.Contains(c.Path(), "tx/:id")}
	if users := r.Header[hivehub.HeaderUserID]; byGateway && len(users) == 1 {
		request.Name.User, request.Vouched = users[0], true
	}
	if cells.CellOf(r.Context()) != 0 {
		request.Sent = parseLocation(r.Header.Get(headerSentTo))
		if request.Sent.Tenant.IsZero() {
			return cells.Pass{}, nil
		}
	}
	var proxied *proxied
	pass, err := s.cells.Route(r.Context(), request, func(to tenancy.Location) (tenancy.Location, error) {
		if proxied == nil {
			proxied = s.newProxied(c, byGateway, nil)
		}
		return proxied.forward(to)
	})
	if err == nil && pass.Elsewhere && request.Sent.Cell != 0 {
		c.Response().Header().Set(headerMovedTo, formatLocation(pass.Location))
		c.Response().WriteHeader(http.StatusMisdirectedRequest)
	}
	return pass, err
}

// subject finds the cell of an operator's request: by the name of a tenant, or else as a location. With neither it runs here.
type subject func(*Server, *call) (cells.Name, tenancy.Location, error)

// routeOperator is routeCaller for an operator's request whose body has been read.
func (s *Server) routeOperator(r route, c *call) (pass cells.Pass, err error) {
	var name cells.Name
	var to tenancy.Location
	switch wanted := c.request.Header.Get(types.HeaderCell); {
	case cells.CellOf(c.context) != 0:
	case wanted != "" && !r.places:
		to.Cell, err = s.cells.OtherCell(wanted)
	case r.places, r.subjectOf() != nil && s.cells.Active():
		name, to, err = r.subjectOf()(s, c)
	}
	if err != nil || !s.cells.Active() || to.Cell == 0 && name == (cells.Name{}) {
		return pass, err
	}
	request := cells.Request{Name: name, Operator: true, Urgent: strings.HasSuffix(r.path, "/move")}
	proxied := s.newProxied(c.echo, false, append([]byte{}, c.body...))
	if to.Cell != 0 {
		return s.cells.RouteTo(c.context, to, request, proxied.forward)
	}
	return s.cells.Route(c.context, request, proxied.forward)
}

// subjectOf returns nil for a route that is about the cell which serves it.
func (r route) subjectOf() subject {
	switch {
	case r.about != nil:
		return r.about
	case strings.HasPrefix(r.path, "/admin/tenants/:id"):
		return aboutTenantInPath
	case strings.HasPrefix(r.path, "/admin/keys/:id"):
		return aboutKeyInPath
	}
	return nil
}

// tenantNamed names no tenant for a malformed id, which the route then refuses.
func tenantNamed(id string) (cells.Name, tenancy.Location, error) {
	tenant, _ := tenancy.ParseID(id)
	return cells.Name{Tenant: tenant}, tenancy.Location{}, nil
}

func aboutTenantInPath(_ *Server, c *call) (cells.Name, tenancy.Location, error) {
	return tenantNamed(c.parameter("id"))
}

func aboutKeyInPath(_ *Server, c *call) (cells.Name, tenancy.Location, error) {
	return cells.Name{Key: c.parameter("id")}, tenancy.Location{}, nil
}

// aboutQueried is for lists, which are those of one cell unless a parameter names a tenant.
func aboutQueried(_ *Server, c *call) (cells.Name, tenancy.Location, error) {
	query := c.request.URL.Query()
	if query.Has("tenant_id") {
		return tenantNamed(query.Get("tenant_id"))
	}
	return cells.Name{Account: query.Get("name")}, tenancy.Location{}, nil
}

func aboutNewKey(_ *Server, c *call) (cells.Name, tenancy.Location, error) {
	var spec keys.Spec
	if err := c.fields(func(o *body.Object) { spec = readKeySpec(o) }); err != nil {
		return cells.Name{}, tenancy.Location{}, err
	}
	return tenantNamed(spec.Tenant)
}

func aboutNewTenant(s *Server, c *call) (cells.Name, tenancy.Location, error) {
	var request types.TenantRequest
	if err := c.decode(&request); err != nil {
		return cells.Name{}, tenancy.Location{}, err
	}
	if wanted := c.request.Header.Get(types.HeaderCell); request.Cell == "" {
		request.Cell = wanted
	} else if wanted != "" && wanted != request.Cell {
		return cells.Name{}, tenancy.Location{}, apierror.New(apierror.BadRequest, "The field cell and the header %s differ", types.HeaderCell)
	}
	spec, err := tenantSpecOf(request)
	if err != nil {
		return cells.Name{}, tenancy.Location{}, err
	}
	to, elsewhere, err := s.service.Components().Tenants.Place(c.context, c.principal, spec, request.Cell)
	if !elsewhere {
		to = tenancy.Location{}
	}
	return cells.Name{}, to, err
}

func aboutCells(s *Server, _ *call) (name cells.Name, to tenancy.Location, _ error) {
	if self := s.cells.Self(); self != nil && self.ID != tenancy.HomeCell {
		to.Cell = tenancy.HomeCell
	}
	return name, to, nil
}

// keyPass is the key in echo's context of the pass that a move of the request's tenant waits for.
const keyPass = "pass"

// leaveHold lets a move go on without waiting for the request. It may be called again.
func leaveHold(c echo.Context) {
	if pass, ok := c.Get(keyPass).(cells.Pass); ok {
		c.Set(keyPass, nil)
		pass.Leave()
	}
}
