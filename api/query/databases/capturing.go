package databases

import (
	"context"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// capturing asks the leader for a new database that captures its changes from the first one on.
type capturing struct {
	Name        string
	Mode        graph.CaptureMode
	Lenient     bool
	Idempotency *command.IdempotencyKey
}

func (a *Admin) createCapturing(ctx context.Context, p tenancy.Principal, c capturing) (Outcome, uint64, error) {
	if err := p.Binding().CheckDatabase(c.Name); err != nil {
		return Outcome{}, 0, err
	}
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: a.config.Leader.Term()}, graph.DraftLimits{})
	err := graph.SetCaptureMode(draft, c.Mode)
	if err == nil {
		err = graph.CaptureChanges(draft, func() (none graph.EventOrigin, maxBytes uint64) { return }) // it has no events
	}
	if err == nil && c.Idempotency != nil {
		err = a.config.Leader.RecordRoom().ClaimRecord(p.Tenant(), 0)
	}
	if err != nil {
		return Outcome{}, 0, err
	}
	result, err := a.config.Leader.Command(ctx, func(h command.Header) command.Command {
		return &command.CreateWithWrite{Header: h, Tenant: p.Tenant(), Name: c.Name, Lenient: c.Lenient, Idempotency: c.Idempotency, Changes: draft.Changes()}
	})
	return outcomeOf(result), result.Index, err
}
