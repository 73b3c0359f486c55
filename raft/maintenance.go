package raft

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/raft/internal/maintenance"
	"github.com/hivellm/nexus/raft/membership"
)

// maintenanceEvery is the time between two rounds of maintenance.
const maintenanceEvery = time.Second

// maintain runs the periodic work of the components until the node stops. Rebuilds of the Raft instance run in the same goroutine,
// so that they never overlap that work.
func (n *Node) maintain() {
	every := time.NewTicker(maintenanceEvery)
	defer every.Stop()
	learners := membership.NewPromoter(n.roster, n.machine, n.monitor, membership.PromotionDelay)
	compactions := maintenance.NewSchedule(n.compactor)
	for {
		select {
		case reason := <-n.engine.RebuildRequests():
			n.engine.Rebuild(reason)
			continue
		case <-every.C:
		case <-n.life.Context().Done():
			return
		}
		n.checkCluster()
		n.holders.Refresh()
		n.peers.CheckRemovals()
		compactions.Tick()
		learners.Check()
		n.roster.UpdateAddresses()
		n.transferer.CheckFitness()
	}
}

// checkCluster stops a node that has received the log of another cluster.
func (n *Node) checkCluster() {
	if id := n.machine.ClusterID(); id != "" && id != n.config.ClusterID {
		n.config.Fatal(fmt.Sprintf("the replicated log belongs to cluster %s, but this node's files are for cluster %s", id, n.config.ClusterID))
	}
}
