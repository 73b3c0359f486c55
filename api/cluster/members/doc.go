// Package members shows and changes the membership of the cluster, for operators.
//
//	Group.ClusterStatus, Ready     the cluster as this node sees it; whether the node may get traffic
//	Group.TransferLeadership       moves leadership to another member
//	Group.DrainMember              marks a member in the log; the leader then takes it out step by step (Steer)
//	Group.RemoveMember             removes a dead member
//	Group.Dismiss                  on the leader: drains or removes a member that the deployment no longer has
//	Group.Enter                    counts requests in progress, and refuses new ones while the node is being drained
//	Group.WatchSettings            on the leader: compares settings, and hands over if only other voters have the hub
//	Group.FinalizeUpgrade          raises the cluster's feature level to what all members support
//	ResidentList                   on the leader: decides when to tell the others which tenants it has in memory
//
// Invariants: nothing here costs the quorum. The progress of a member that is leaving is in the log and the configuration,
// so the next leader can continue.
package members
