package rest

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest/neo4jhttp"
	"github.com/hivellm/nexus/api/types"
)

// pathNeo4j begins the paths of Neo4j's HTTP interfaces.
const pathNeo4j = "/db/"

// isNeo4j reports whether a request is for Neo4j's HTTP interfaces. That includes unknown paths, such as those of Neo4j 3:
// clients take a response without Neo4j's list of errors for a success, whatever its status.
func isNeo4j(c echo.Context) bool { return strings.HasPrefix(c.Request().URL.Path, pathNeo4j) }

// neo4j returns the handler of a route of Neo4j's HTTP interfaces.
func neo4j(protocol neo4jhttp.Protocol, step neo4jhttp.Step) func(*Server, *call) error {
	return func(s *Server, c *call) error {
		if _, err := c.databaseWith(strings.ToLower(c.parameter("name"))); err != nil {
			return err
		}
		exchange := &neo4jhttp.Exchange{
			Service: s.service, Lifecycle: lifecycleOf(c.echo), Load: c.load, Request: c.request, Response: c.response,
			Body: c.body, Database: c.parameter("name"), TxID: c.parameter("id"), DatabaseIsFixed: c.query("database") != "",
			IdempotencyKey: c.idempotencyKey(), Claim: func() error {
				s.service.Idempotency().NoteDatabase(c.context, c.principal, strings.ToLower(c.parameter("name")))
				return c.claim(s.service.Idempotency())
			},
		}
		c.response.Before(func() { // after setCost, which knows of one query only
			cost := exchange.Cost()
			c.response.Header().Set(headerCost, fmt.Sprintf("requests=%d, writes=%d", cost.Requests, cost.Writes))
		})
		err := exchange.Serve(c.context, protocol, step)
		if c.recorder != nil {
			c.recorder.effect = effectNone
			if exchange.MayHaveEffect() {
				c.recorder.effect = effectSome
			}
		}
		return err
	}
}

// discoversWithoutKey reports whether a request is that with which some of Neo4j's clients begin: they send no password with it.
func discoversWithoutKey(r *http.Request) bool {
	return r.URL.Path == "/" && r.Header.Get("Accept") == echo.MIMEApplicationJSON && credentialOf(r.Header) == ""
}

// problemWithEndpoints refuses such a request. Those clients ignore the status, and the endpoints tell nothing about the node:
// they consist of the request's own host and of constants.
type problemWithEndpoints struct {
	types.Problem
	neo4jhttp.Discovery
}

// refuseAsNeo4j sends the error of a request that was not admitted in the form that Neo4j's clients read.
func refuseAsNeo4j(w http.ResponseWriter, refused *apierror.Error) error {
	status := refused.Traits().Status
	if status == http.StatusUnauthorized { // some clients send their password only when they are asked for it
		w.Header().Add("WWW-Authenticate", `Basic realm="nexus"`)
	}
	return writeJSON(w, status, echo.MIMEApplicationJSON, neo4jhttp.ErrorsOf(refused))
}

// withoutFinalSlash removes a slash at the end of the paths of Neo4j's interfaces, as Neo4j does.
func withoutFinalSlash(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path, cut := strings.CutSuffix(r.URL.Path, "/"); cut && strings.HasPrefix(path, pathNeo4j) {
			trimmed := *r
			trimmed.URL = new(*r.URL)
			trimmed.URL.Path = path
			trimmed.URL.RawPath = strings.TrimSuffix(r.URL.RawPath, "/")
			r = &trimmed
		}
		next.ServeHTTP(w, r)
	})
}
