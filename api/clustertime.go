package api

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// timeChange is settled time before and after a repair, in Unix milliseconds.
type timeChange struct{ FromMs, ToMs int64 }

// RepairTime settles cluster time at what the clocks of a majority show (docs/specs/time.md). Errors are *apierror.Error: CONFLICT
// without such a majority.
func (s *Service) RepairTime(ctx context.Context, p tenancy.Principal) (none types.TimeRepair, err error) {
	if _, err := s.gate.Registry(ctx, p, tenancy.PermissionClusterWrite); err != nil {
		return none, err
	}
	change, err := s.operations.repairTime.Do(ctx, p, struct{}{})
	if err != nil {
		return none, err
	}
	return types.TimeRepair{Previous: time.UnixMilli(change.FromMs).UTC(), Time: time.UnixMilli(change.ToMs).UTC()}, nil
}

func (s *Service) repairTime(ctx context.Context, _ tenancy.Principal, _ struct{}) (timeChange, uint64, error) {
	clocks := s.node.CompareClocks()
	before := s.machine.Time()
	if !clocks.Agreed {
		return timeChange{}, 0, &apierror.Error{Code: apierror.Conflict, Detail: "No majority of the voters shows the same time", Hint: "synchronize their clocks first"}
	}
	result, err := s.leader.Command(ctx, func(h command.Header) command.Command { return &command.SetClock{Header: h, NowMs: clocks.NowMs} })
	return timeChange{max(before.SettledMs, before.InheritedMs), clocks.NowMs}, result.Index, err
}
