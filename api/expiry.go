package api

import (
	"github.com/hivellm/nexus/api/query/expirer"
	"github.com/hivellm/nexus/fsm"
)

// Expirer returns what carries out expiry rules. It is for the frontends of this module.
func (s *Service) Expirer() *expirer.Expirer { return s.expirer }

func expiryFigures(e *expirer.Expirer) []Figure {
	f := e.Figures()
	return []Figure{
		{Name: "nexus_expiry_cluster_paused", Help: "1 while the cluster has expiry rules, and its pause keeps them from running.", Value: oneIf(f.Databases > 0 && f.Cluster != fsm.ClusterRuns)},
		{Name: "nexus_expiry_paused_databases", Help: "Databases whose own pause keeps their expiry rules from running.", Value: float64(len(f.Paused))},
		{Name: "nexus_expiry_overdue_seconds", Help: "How long the oldest data has been due in a database without a pause of its own.", Value: f.Overdue.Seconds()},
		{Name: "nexus_expiry_deleted_total", Help: "Nodes and relationships that this node has deleted as the leader because they had expired.", Counter: true, Value: float64(e.Deleted.Load())},
	}
}
