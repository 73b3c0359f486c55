package rpc

import (
	"context"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/tenancy"
)

// A request of another cell's tenant is sent there by itself, with the key and the database that its connection has.

// forwarded is such a request. Without a name it only has its key checked.
type forwarded struct {
	Sent                 tenancy.Location
	Credential, Database string
	RequestID            string
	ID                   uint32
	Name                 string
	Body                 []byte
	Size                 int
}

// forwardedAnswer is a newer location, the refusal of the key, or a response with the connection's database afterwards.
type forwardedAnswer struct {
	Moved          tenancy.Location
	Code           apierror.Code
	Detail         string
	Frame          []byte
	Database, Home string
}

// forward finds the cell of a request, and has it answered there if that is another one: then the pass is Elsewhere.
func (s *Server) forward(ctx context.Context, request forwarded, mayWrite bool) (pass cells.Pass, answer forwardedAnswer, err error) {
	router := s.config.Service.Router()
	pass, err = router.Route(ctx, cells.Request{Credential: request.Credential}, func(to tenancy.Location) (tenancy.Location, error) {
		request.Sent = to
		answer = forwardedAnswer{}
		encoded, err := msgpack.Marshal(&request)
		if err == nil {
			encoded, err = router.SendMessage(ctx, to, mayWrite, encoded)
		}
		if err == nil {
			err = msgpack.Unmarshal(encoded, &answer)
		}
		return answer.Moved, err
	})
	if err == nil && answer.Code != "" {
		err = &apierror.Error{Code: answer.Code, Detail: answer.Detail}
	}
	return pass, answer, err
}

// serveCell answers a request that another cell has forwarded.
func (s *Server) serveCell(ctx context.Context, encoded cells.Message) (cells.Message, error) {
	var request forwarded
	if err := msgpack.Unmarshal(encoded, &request); err != nil {
		return nil, err
	}
	service := s.config.Service
	stages := service.Pipeline().Stopping()
	leave, err := stages.Enter()
	if err != nil {
		return nil, err
	}
	defer leave()
	grace, release := stages.WithGrace(ctx)
	defer release()
	pass, err := service.Router().Enter(grace, cells.Request{Sent: request.Sent})
	if err != nil {
		return nil, err
	}
	defer pass.Leave()
	if pass.Elsewhere {
		return msgpack.Marshal(&forwardedAnswer{Moved: pass.Location})
	}
	var answer forwardedAnswer
	if request.Name == "" { // the other cell accounts for the login that this is part of
		if _, err := service.Authenticate(request.Credential); err != nil {
			refused := service.Explain(err)
			answer.Code = refused.Code
			answer.Detail = refused.Detail
		}
		return msgpack.Marshal(&answer)
	}
	session := &session{server: s, context: ctx, grace: grace, credential: request.Credential, database: request.Database}
	c := &call{session: session, service: service, id: request.ID, name: request.Name, verb: verbNamed(request.Name), size: request.Size, body: request.Body}
	c.database = request.Database
	c.credential = request.Credential
	c.lifecycle = service.Pipeline().Begin(lifecycle.RPC, request.RequestID)
	if err := c.identify(); err != nil {
		c.lifecycle.Err = c.refusalOf(err)
		answer.Code = c.lifecycle.Err.Code
		answer.Detail = c.lifecycle.Err.Detail
	} else {
		if c.err = s.checkSize(c.lifecycle.Principal.Tenant(), c.size); c.err == nil {
			c.err = c.load.Grow(3 * int64(len(c.body))) // the call, its body, and the decoded texts
		}
		c.respond()
		answer.Frame = c.out.Bytes
		answer.Database = session.database
		answer.Home = c.home()
	}
	c.finish()
	return msgpack.Marshal(&answer)
}

// identify is authenticate for a call that does not concern its session's state.
func (c *call) identify() error {
	principal, err := c.service.Authenticate(c.credential)
	return c.admitAs(principal, err)
}

// route has a call of a session in a cell answered where its tenant is. If that is here, the pass must be left afterwards.
func (c *call) route() cells.Pass {
	s := c.session
	c.load.Yield()
	permission := c.verb.permission
	pass, answer, err := s.server.forward(s.grace, forwarded{
		Credential: c.credential, Database: c.database, RequestID: c.lifecycle.ID, ID: c.id, Name: c.name, Body: c.body, Size: c.size,
	}, permission == tenancy.PermissionByPlan || permission.Writes() || permission == tenancy.PermissionDatabaseWrite)
	switch {
	case err != nil:
		c.err = err
	case !pass.Elsewhere:
		c.err = c.identify()
	case len(answer.Frame) > uncountedBytes && c.reserve(len(answer.Frame)) != nil:
		c.err = apierror.New(apierror.UnknownOutcome, "The tenant's cell has answered, but this node lacks the memory to pass that on. A write may have been applied")
	default:
		c.out.Bytes = answer.Frame
		c.answered = true
		if c.verb.changesSession {
			s.use(answer.Database, answer.Home)
		}
	}
	if c.err != nil {
		s.conn.Damp(s.server.config.Damping, c.credential, c.err)
	}
	return pass
}

// checkKey authenticates a credential in the cell of its tenant. The principal is zero if that is another one.
func (s *Server) checkKey(ctx context.Context, requestID, credential string) (tenant tenancy.ID, principal tenancy.Principal, err error) {
	if s.config.Service.Router().Active() {
		pass, _, err := s.forward(ctx, forwarded{Credential: credential, RequestID: requestID}, false)
		if err != nil || pass.Elsewhere {
			return pass.Tenant, principal, err
		}
		defer pass.Leave()
	}
	principal, err = s.config.Service.Authenticate(credential)
	return principal.Tenant(), principal, err
}
