package api

import (
	"context"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/tenancy"
)

// changedResidents returns the tenants in this leader's memory, nil if they need not be sent again.
func (s *Service) changedResidents() []tenancy.ID {
	return s.residents.Changed(s.machine.Residency().ResidentTenants, command.MaxResident)
}

// warm loads the tenants that the leader has in memory, as far as they fit, until the context ends (R22). It does nothing on
// the leader.
func (s *Service) warm(ctx context.Context) {
	for {
		var wanted []tenancy.ID
		select {
		case <-ctx.Done():
			return
		case wanted = <-s.machine.Residency().Wanted():
		}
		if !s.follows(ctx) {
			continue
		}
		throttle := exec.Background()
		if err := s.machine.Residency().Warm(wanted, func() error {
			throttle.Offer()
			return ctx.Err()
		}); err != nil {
			return
		}
	}
}

// followsEvery is how often follows checks the node's role.
const followsEvery = 100 * time.Millisecond

// follows waits until it is clear whether this node leads or follows with fresh data. While a starting node replays its log,
// the lists in it are outdated, and a start loads nothing (R21). It returns false on the leader, and if the context ends.
func (s *Service) follows(ctx context.Context) bool {
	look := time.NewTicker(followsEvery)
	defer look.Stop()
	for {
		_, fresh := s.node.Freshness()
		leader, known := s.node.Leader()
		switch {
		case s.leader.Term() != 0:
			return false
		case fresh && known && leader.ID != s.node.Self().ID:
			return true
		}
		select {
		case <-look.C:
		case <-ctx.Done():
			return false
		}
	}
}
