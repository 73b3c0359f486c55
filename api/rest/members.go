package rest

import (
	"context"
	"net/http"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// memberHandlers serves drains, removals, invitations and certificates of members.
type memberHandlers struct{ group *members.Group }

func (memberHandlers) From(s *Server) memberHandlers { return memberHandlers{s.service.Group} }

// drainOf is GET /cluster/members/{id}/drain.
func (h memberHandlers) drainOf(c *call) error { return h.step(c, http.StatusOK, h.group.DrainOf) }

// drain is POST /cluster/members/{id}/drain: it starts a drain, or reports the progress of one.
func (h memberHandlers) drain(c *call) error {
	return h.step(c, http.StatusAccepted, h.group.DrainMember)
}

// undrain is DELETE /cluster/members/{id}/drain: it cancels a drain.
func (h memberHandlers) undrain(c *call) error {
	return h.step(c, http.StatusOK, h.group.UndrainMember)
}

// remove is DELETE /cluster/members/{id}: it removes a dead node for good.
func (h memberHandlers) remove(c *call) error {
	return h.step(c, http.StatusOK, h.group.RemoveMember)
}

func (h memberHandlers) step(c *call, status int, step func(context.Context, tenancy.Principal, string) (members.Drain, error)) error {
	d, err := step(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(status, types.Drain{
		ID: d.Node, Name: d.Name, State: d.State, HeldBy: d.HeldBy, Answers: d.Answers, RequestsLeft: d.Requests,
		TransactionsOpen: d.Transactions, Voters: d.Voters, FailuresTolerated: d.FailuresTolerated,
	})
}
