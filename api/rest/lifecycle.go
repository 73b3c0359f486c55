package rest

import (
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/internal/lifecycle"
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

// setRoute notes the permission that a route needs, and the object that its path names.
func setRoute(c echo.Context, request *lifecycle.Request, r route) {
	request.Permission = r.function
	if names := c.ParamValues(); len(names) > 0 && !strings.HasPrefix(r.path, "/tx") {
		request.Object = names[0]
		if strings.HasPrefix(r.path, "/admin/tenants/") {
			request.TenantID = names[0]
		}
	}
}

// finish ends a request that has been answered or cut off.
func finish(c echo.Context, request *lifecycle.Request, credential string) {
	if request.Principal.IsZero() && request.Err != nil && request.Err.Traits().Status == http.StatusUnauthorized {
		request.RejectCredential(credential)
	}
	request.Status = c.Response().Status
	request.Finish()
}
