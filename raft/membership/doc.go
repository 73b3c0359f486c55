// Package membership decides which nodes belong to a cluster.
//
//	Roster        lists the members, admits a joining node as a learner, demotes and removes members, stores new addresses
//	Promoter      makes a learner a voter once it has kept up with the leader for some time
//	DataHolders   records which nodes have held data
//	Discovery     brings an empty node into a cluster, or bootstraps one
//	Greeter       detects a node that runs on an outdated copy of its data directory
//
// Invariants: only the leader changes the configuration. A node always joins as a learner. A node that is being drained or was
// removed is never promoted. A node that has held data cannot join again under the same id. DataHolders.mu is held while its
// records in raft.db are read or written.
package membership
