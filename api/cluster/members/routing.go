package members

import (
	"context"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
)

// This file tells where clients reach the nodes of a cluster, for Bolt's routing table and for the queries that describe the cluster.

// BoltAddresses returns the addresses of the live nodes that are not draining, and that of the leader by itself. Both may be empty.
// While the leader has no address, as during its stop, all nodes stand in for it: they forward writes.
func BoltAddresses(ctx context.Context, self *raft.Node, machine *fsm.StateMachine) (all, leader []string) {
	leads, known := self.Leader()
	withdrawn := false
	for _, node := range self.Live(ctx) {
		withdrawn = withdrawn || known && node.ID == leads.ID && node.Bolt == ""
		if node.Bolt == "" || machine.DrainingMember(node.ID) {
			continue
		}
		all = append(all, node.Bolt)
		if known && node.ID == leads.ID {
			leader = []string{node.Bolt}
		}
	}
	if withdrawn {
		return all, all
	}
	return all, leader
}
