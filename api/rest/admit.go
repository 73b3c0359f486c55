package rest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net/http"
	"net/url"
	"runtime/debug"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/rest/neo4jhttp"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

// Headers of requests and responses.
const (
	headerRequestID      = "X-Request-Id"
	headerNode           = "X-Nexus-Node"
	headerAPIKey         = "X-Api-Key"
	headerIdempotencyKey = "Idempotency-Key"
)

const (
	// operationTimeout limits all requests but queries, which have their tenant's limit.
	operationTimeout = 30 * time.Second
	// maxRequestID is the maximum length of a client's X-Request-Id.
	maxRequestID = 64
)

// call is an admitted request in a handler.
type call struct {
	context    context.Context
	principal  tenancy.Principal
	requestID  string
	traceID    string
	arrivedMs  int64
	since      time.Time  // when the body had been read
	parameters url.Values // of the URL; nil for none
	body       []byte     // valid until the handler returns
	// bodyErr and releaseBody are the other results of reading it.
	bodyErr        error
	releaseBody    func()
	releaseWaiting func() // nil unless the request has exchanged its slot for a place among those that wait
	uploaded       uint64 // the bytes of a body that the handler has read
	load           *running.Load
	charge         admission.Charge
	grace          running.StopGrace // of a tenant's request
	recorder       *responseRecorder // nil unless the request has claimed its Idempotency-Key
	request        *http.Request
	response       *echo.Response
	writer         tenantWriter // below response, unless the caller is an operator
	echo           echo.Context
}

// parameter returns a path parameter, unescaped.
func (c *call) parameter(name string) string {
	raw := c.echo.Param(name)
	if c.request.URL.RawPath == "" {
		return raw
	}
	text, err := url.PathUnescape(raw)
	if err != nil {
		return raw
	}
	return text
}

// admit authenticates every request, whether or not a route matches, and turns errors into responses.
func (s *Server) admit(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) (err error) {
		requestID := requestIDOf(c.Request())
		named := [...]string{requestID, s.nodeName, "no-store"} // one allocation for three headers
		header := c.Response().Header()
		header[headerRequestID] = named[0:1:1]
		header[headerNode] = named[1:2:2]
		header[echo.HeaderCacheControl] = named[2:3:3]
		request := s.service.Pipeline().Begin(lifecycle.HTTP, requestID)
		credential := ""
		request.Parent = lifecycle.TraceParentFromHeader(c.Request().Header)
		c.Set(keyLifecycle, &request)
		defer func() { s.finish(c, &request, credential) }()
		defer func() {
			if thrown := recover(); thrown != nil {
				err = s.recovered(c, thrown)
			}
			if err != nil {
				s.refuse(c, err)
				err = nil
			}
		}()
		if s.signedByHub(c.Request().Method, c.Path()) {
			return next(c)
		}
		byGateway := s.byGateway(c.Request())
		if !byGateway {
			credential = s.credential(c)
		}
		pass, err := s.routeCaller(c, credential, byGateway)
		if err != nil || pass.Elsewhere {
			return err
		}
		if pass.Counted() {
			c.Set(keyPass, pass)
			defer leaveHold(c)
		}
		if byGateway {
			request.Principal, err = s.authenticateGateway(&request, c.Request().Header)
		} else {
			request.Principal, err = s.authenticate(c, credential)
		}
		if err != nil {
			s.damp(c, credential, err)
			return err
		}
		trackedConnOf(c.Request().Context()).UsedBy(request.Principal.Tenant(), request.Started)
		if c.Request().Method == http.MethodOptions {
			return refuseOptions(c)
		}
		return next(c)
	}
}

// credential returns the key with which a request is authenticated.
func (s *Server) credential(c echo.Context) string {
	credential := credentialOf(c.Request().Header)
	switch {
	case credential == "":
		return s.config.Open.credential(c.Request(), c.Path())
	case isNeo4j(c):
		return neo4jhttp.Credential(credential)
	}
	return credential
}

// damp delays the response to invalid credentials if there were too many.
func (s *Server) damp(c echo.Context, credential string, err error) {
	var refused *apierror.Error
	if errors.As(err, &refused) && refused.Code == apierror.InvalidToken && s.damping.Failed(time.Now(), c.RealIP(), credential) {
		s.damping.Delay(c.Request().Context())
	}
}

// refuseOptions answers OPTIONS, which no route has: CORS is not supported.
func refuseOptions(c echo.Context) error {
	if _, found := c.Get(echo.ContextKeyHeaderAllow).(string); found {
		return echo.ErrMethodNotAllowed
	}
	return echo.ErrNotFound
}

// recovered turns a panic into an error. It passes on http.ErrAbortHandler, which closes the connection on purpose.
func (s *Server) recovered(c echo.Context, thrown any) error {
	if thrown == http.ErrAbortHandler {
		panic(thrown)
	}
	s.logger.Error("panic in a handler", "request_id", lifecycleOf(c).ID, "panic", thrown, "stack", string(debug.Stack()))
	return apierror.New(apierror.Internal, "%s", apierror.InternalDetail)
}

// serve runs a route: it checks the permission, the node's load and the tenant's rate, reads the body, refuses what the
// route does not take, and calls the handler.
func (s *Server) serve(r route) echo.HandlerFunc {
	if r.permission.Authenticator() == tenancy.ByHubSignature {
		return s.serveSigned(r)
	}
	inputs := inputsOf(&r, s.routes)
	return func(c echo.Context) error {
		record := lifecycleOf(c)
		principal := record.Principal
		if principal.IsZero() {
			return errors.New("a route was reached without a principal")
		}
		setRoute(c, record, r)
		leave, err := record.Enter()
		if err != nil {
			return err
		}
		defer leave()
		if principal.Restricted() {
			if err := admitRestricted(principal, &r, c.Request()); err != nil {
				return s.service.Explain(err)
			}
		}
		if err := s.takeSlot(principal); err != nil {
			return err
		}
		request := &call{context: record.CollectChanges(c.Request().Context()), principal: principal, request: c.Request(), response: c.Response(), echo: c}
		defer s.releaseSlotOf(request)
		request.requestID = record.ID
		request.traceID = record.Parent.TraceID()
		if r.path != pathAgents && !r.isNeo4j() { // their bodies may name the parent
			request.context = record.Trace(request.context)
		}
		request.arrivedMs = record.Started.UnixMilli()
		request.load = s.service.Load(request.context, principal)
		defer request.release()
		if !principal.Tenant().IsZero() {
			request.writer = tenantWriter{request.response.Writer, s.service, principal.Tenant()}
			request.response.Writer = &request.writer
			request.load.SendsTo(&request.writer)
			request.response.Before(request.beginResponse)
			defer s.countTraffic(principal, request)
			// The load keeps the client's context: it also paces the response to a write that has been applied.
			request.context, request.grace = s.service.Pipeline().Stopping().Limit(request.context)
			defer request.grace.Release()
		}
		if err := s.checkRate(request, record, r); err != nil {
			s.cancelBeyondRate(request, r)
			return err
		}
		if !trackedConnOf(request.context).Keep() {
			return errConnectionClosed
		}
		if err := s.readBody(request, r); err != nil {
			return err
		}
		ctx, cancel := s.bound(request.context, c, r)
		defer cancel()
		request.context = ctx
		if err := request.reserveMemory(); err != nil {
			return err
		}
		if err := inputs.check(request); err != nil {
			return err
		}
		return request.blameStop(request.once(s.service.Idempotency(), &r, func() error { return s.handle(request, r) }))
	}
}

// handle calls the route's handler, unless an operator's request belongs to another cell.
func (s *Server) handle(c *call, r route) error {
	if c.principal.Operator() {
		pass, err := s.routeOperator(r, c)
		if err != nil || pass.Elsewhere {
			return err
		}
		defer pass.Leave()
	}
	return r.handle(s, c)
}

// bound sets the deadlines after the body has been read. The server's read deadline would end a long query.
func (s *Server) bound(ctx context.Context, c echo.Context, r route) (context.Context, context.CancelFunc) {
	control := http.NewResponseController(c.Response())
	_ = control.SetReadDeadline(time.Time{}) // fails only in tests, whose recorder has no deadlines
	if r.streams {
		_ = control.SetWriteDeadline(time.Time{})
		return ctx, func() {} // the service sets the query's deadline
	}
	return context.WithTimeout(ctx, operationTimeout)
}

// credentialOf returns the key of a request, "" if there is none. A malformed header returns a text that is never a
// valid key.
func credentialOf(header http.Header) string {
	bearers, keys := header["Authorization"], header[headerAPIKey]
	switch {
	case len(bearers)+len(keys) == 0:
		return ""
	case len(bearers)+len(keys) > 1:
		return "several credentials"
	case len(keys) == 1:
		return orMalformed(strings.TrimSpace(keys[0]))
	}
	if _, key, basic := (&http.Request{Header: header}).BasicAuth(); basic { // its owner may have any name
		if header.Get("Origin") != "" { // a browser adds a password that it remembers to the requests of any page
			return "a password from a web page"
		}
		return orMalformed(strings.TrimSpace(key))
	}
	scheme, token, _ := strings.Cut(bearers[0], " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return "another scheme"
	}
	return orMalformed(strings.TrimSpace(token))
}

func orMalformed(text string) string {
	if text == "" {
		return "an empty credential"
	}
	return text
}

// requestIDOf returns the client's X-Request-Id if it is valid, else a new one.
func requestIDOf(r *http.Request) string {
	if id := r.Header.Get(headerRequestID); plainID(id) {
		return id
	}
	var random [12]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

func plainID(id string) bool {
	if id == "" || len(id) > maxRequestID {
		return false
	}
	for _, c := range []byte(id) {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
		if !letter && c != '-' && c != '_' && c != '.' {
			return false
		}
	}
	return true
}
