package rest

import (
	"context"
	"net/http"

	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// drainOf is GET /cluster/members/{id}/drain.
func (s *Server) drainOf(c *call) error { return s.memberStep(c, http.StatusOK, s.service.DrainOf) }

// drainMember is POST /cluster/members/{id}/drain: it starts a drain, or reports the progress of one.
func (s *Server) drainMember(c *call) error {
	return s.memberStep(c, http.StatusAccepted, s.service.DrainMember)
}

// undrainMember is DELETE /cluster/members/{id}/drain: it cancels a drain.
func (s *Server) undrainMember(c *call) error {
	return s.memberStep(c, http.StatusOK, s.service.UndrainMember)
}

// removeMember is DELETE /cluster/members/{id}: it removes a dead node for good.
func (s *Server) removeMember(c *call) error {
	return s.memberStep(c, http.StatusOK, s.service.RemoveMember)
}

func (s *Server) memberStep(c *call, status int, step func(context.Context, tenancy.Principal, string) (members.Drain, error)) error {
	if err := c.noBody(); err != nil {
		return err
	}
	d, err := step(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(status, types.Drain{
		ID: d.Node, Name: d.Name, State: d.State, HeldBy: d.HeldBy, Answers: d.Answers, RequestsLeft: d.Requests,
		TransactionsOpen: d.Transactions, Voters: d.Voters, FailuresTolerated: d.FailuresTolerated,
	})
}
