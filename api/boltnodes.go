package api

import (
	"context"

	"github.com/hivellm/nexus/api/cluster/members"
)

// BoltAddresses returns the addresses at which clients reach the live nodes over Bolt, and that of the leader by itself. Both
// may be empty.
func (s *Service) BoltAddresses(ctx context.Context) (all, leader []string) {
	return members.BoltAddresses(ctx, s.node, s.machine)
}

// BoltAddress returns the address at which clients reach this node over Bolt, "" for none.
func (s *Service) BoltAddress() string { return s.node.Self().Bolt }
