package rest

import (
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
)

// challenge returns the WWW-Authenticate header of an error response, "" for none.
func (s *Server) challenge(c echo.Context, refused *apierror.Error) string {
	const bearer = `Bearer realm="nexus"`
	settings, on := s.service.OAuth()
	var code, query string
	switch {
	case refused.Traits().Status == http.StatusUnauthorized && !on:
		return bearer
	case refused.Code == apierror.AuthenticationRequired:
	case refused.Code == apierror.InvalidToken:
		code = oauth.InvalidToken
	case errors.Is(refused, oauth.ErrNoPermission), refused.Function != "" && oauth.IsKeyID(lifecycleOf(c).Principal.KeyID()):
		code = oauth.InsufficientScope
		settings.Scopes = oauth.ScopesFor(settings, refused.Function)
	default:
		return ""
	}
	if c.Path() == pathAgents {
		query = c.Request().URL.RawQuery
	}
	return bearer + ", " + settings.Challenge(code, query)
}
