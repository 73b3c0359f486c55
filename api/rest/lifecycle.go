package rest

import (
	"net/http"
	"slices"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/tenancy"
)

// keyLifecycle is the key of the request's lifecycle in echo's context.
const keyLifecycle = "lifecycle"

// lifecycleOf returns what is recorded of a request; an empty one if admit did not run.
func lifecycleOf(c echo.Context) *lifecycle.Request {
	if request, ok := c.Get(keyLifecycle).(*lifecycle.Request); ok {
		return request
	}
	return &lifecycle.Request{}
}

// action returns the name of an administrative route in the audit log, which is its id in /openapi.json; "" for other routes.
func (r *route) action() string {
	if r.permission.Administrative() || r.permission == tenancy.PermissionKeyDerive || r.permission == tenancy.PermissionDatabaseWrite {
		return r.doc.ID()
	}
	return ""
}

// setRoute notes the permission that a route needs, its action, and the object that its path names.
func setRoute(c echo.Context, request *lifecycle.Request, r route) {
	request.Permission, request.Action = r.permission, r.action()
	if names := c.ParamValues(); len(names) > 0 && !strings.HasPrefix(r.path, "/tx") {
		request.Object = names[0]
		if strings.HasPrefix(r.path, "/admin/tenants/") {
			request.TenantID = names[0]
		}
	}
}

// finish ends a request that has been answered or cut off.
func (s *Server) finish(c echo.Context, request *lifecycle.Request, credential string) {
	if request.Principal.IsZero() && request.Err != nil && request.Err.Traits().Status == http.StatusUnauthorized {
		request.RejectCredential(credential)
	}
	if request.Permission.IsZero() && request.Err != nil && request.Err.Code == apierror.TenantSuspended { // it was refused before its route ran
		if at := slices.IndexFunc(s.routes, func(r route) bool { return r.path == c.Path() && r.method == c.Request().Method }); at >= 0 {
			setRoute(c, request, s.routes[at])
		}
	}
	request.Status = c.Response().Status
	request.Finish()
}
