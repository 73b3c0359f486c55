package rest

import (
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/rest/neo4jhttp"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
)

// refusalOf turns any error of this package into a apierror.Error. Errors of the service already are.
func (s *Server) refusalOf(c echo.Context, err error) *apierror.Error {
	var (
		refused  *apierror.Error
		tooLarge *body.TooLargeError
		fault    *body.Fault
		reading  *http.MaxBytesError
		broken   *body.BrokenError
	)
	switch {
	case errors.As(err, &refused):
		return refused
	case errors.As(err, &tooLarge):
		return apierror.New(apierror.PayloadTooLarge, "%s", tooLarge.Error())
	case errors.As(err, &reading):
		return apierror.New(apierror.PayloadTooLarge, "%s", reading.Error())
	case errors.As(err, &fault):
		return apierror.New(apierror.BadRequest, "%s", fault.Detail)
	case errors.Is(err, running.ErrMemory), errors.Is(err, running.ErrStopping):
		return s.service.Explain(err)
	case errors.As(err, &broken):
		return apierror.New(apierror.BadRequest, "%s", broken.Error())
	case errors.Is(err, body.ErrEncoding):
		return apierror.New(apierror.BadRequest, "%s", err.Error())
	case errors.Is(err, echo.ErrNotFound):
		return apierror.New(apierror.NotFound, "There is no such path")
	case errors.Is(err, echo.ErrMethodNotAllowed):
		methods := s.allowed(c.Path())
		c.Response().Header().Set("Allow", methods)
		return apierror.New(apierror.MethodNotAllowed, "This path supports only %s", methods)
	case c.Request().Context().Err() != nil:
		return apierror.New(apierror.BadRequest, "The client disconnected before the request was complete")
	}
	s.logger.Error("internal error", "request_id", lifecycleOf(c).ID, "error", err)
	return apierror.New(apierror.Internal, "%s", apierror.InternalDetail)
}

// problemOf converts an error to its JSON form.
func problemOf(e *apierror.Error, requestID string) types.Problem {
	traits := e.Traits()
	p := types.Problem{
		Type:     "urn:nexus:problem:" + strings.ReplaceAll(strings.ToLower(string(e.Code)), "_", "-"),
		Title:    traits.Title,
		Status:   traits.Status,
		Detail:   e.Detail,
		Instance: "urn:nexus:request:" + requestID,
		Code:     types.Code(e.Code),
		Hint:     e.Hint,
		Quota:    e.Quota,
		Function: e.Function,
		Batches:  e.More.Batches,
	}
	if wait := e.RetryAfter(); wait > 0 {
		p.RetryAfterSeconds = int((wait + time.Second - 1) / time.Second)
	}
	if e.Quota != "" {
		p.Limit = &e.Limit
		p.Used = &e.Used
		p.ResetsAt = timestamp(e.ResetsAtMs)
	}
	if e.Position != nil {
		p.Position = &types.ProblemPosition{Line: e.Position.Line, Column: e.Position.Column, Offset: e.Position.Offset}
	}
	if e.Applied != nil {
		p.Stats = new(e.Applied.Stats)
		p.Bookmark = e.Applied.Bookmark
	}
	if e.Cypher != nil {
		p.Error = &types.ProblemCypher{Type: e.Cypher.Type, Phase: e.Cypher.Phase, Detail: e.Cypher.Detail}
	}
	return p
}

// refuse sends an error response. If a response has already begun, the connection is closed instead, so that the client
// does not take it for complete.
func (s *Server) refuse(c echo.Context, err error) {
	lifecycleOf(c).Err = s.refusalOf(c, err)
	if c.Response().Committed {
		s.logger.Debug("response cut off", "request_id", lifecycleOf(c).ID, "error", err)
		panic(http.ErrAbortHandler)
	}
	refused := lifecycleOf(c).Err
	requestID := lifecycleOf(c).ID
	if refused.Code == apierror.Internal {
		s.logger.Error("request failed with an internal error", "request_id", requestID, "error", errors.Unwrap(refused))
	}
	p := problemOf(refused, requestID)
	if dryRun, ok := errors.AsType[*dryRunError](err); ok {
		p.Tables = dryRun.tables
	} else if failed, ok := errors.AsType[*query.MigrationError](err); ok {
		p.Script = failed.Script
		p.Migrations = failed.Report
	}
	header := c.Response().Header()
	if p.RetryAfterSeconds > 0 {
		header.Set("Retry-After", strconv.Itoa(p.RetryAfterSeconds))
	}
	if p.Status == http.StatusServiceUnavailable && cells.CellOf(c.Request().Context()) != 0 {
		header.Set("Connection", "close") // the other cell's next request then tries another node
	}
	if challenge := s.challenge(c, refused); challenge != "" {
		header.Set("WWW-Authenticate", challenge)
	}
	write := func() error { return writeJSON(c.Response(), p.Status, "application/problem+json", p) }
	if isNeo4j(c) {
		write = func() error { return refuseAsNeo4j(c.Response(), refused) }
	} else if refused.Code == apierror.AuthenticationRequired && discoversWithoutKey(c.Request()) {
		endpoints := problemWithEndpoints{p, neo4jhttp.Discover(c.Request(), "")}
		write = func() error { return writeJSON(c.Response(), p.Status, "application/problem+json", endpoints) }
	}
	if err := s.linger(c, write); err != nil {
		s.logger.Debug("error response not delivered", "request_id", requestID, "error", err)
	}
}
