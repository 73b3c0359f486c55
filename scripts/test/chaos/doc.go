// Package chaos checks the whole product from outside, with faults: it starts the real binary through scripts/test/cluster
// and uses the HTTP API of docs/HTTP.md.
//
// The tests:
//
//	TestImport           make import: a large import is killed and resumed twice
//	TestProduct          one cluster, one check after another, each with its own tenant:
//	  Counts             many writers through all nodes; strong counts and digests are the same on each
//	  Merge              many clients merge overlapping entities: no duplicates, and no client has to retry
//	  Northwind          a real data set, loaded through a follower and compared with its CSV files
//	  Write queues              a long write in one database does not block writes in others
//	  Hostile            expensive queries of one tenant do not slow down another's point reads
//	  Agents             how much longer a tool call takes than the same query over /cypher, on a follower
//	  Idle               the CPU time of an idle cluster
//	  Damage             a record in a node's store is changed: the node does not serve it, and repairs itself
//	  DamagedFiles       files of a stopped or running node are corrupted: it starts and repairs itself
//	  Scenarios          sequences of events in which known bugs would show; in Transactions, what clients of /tx saw
//	                     under kills and pauses must be strictly serializable
//	  Kills              kill -9 under recorded writes: no acknowledged write is lost, none is applied twice
//	  LargeWrites        the same for writes that need several log entries: applied once and completely, or not at all
//	  Answers            writes that return what they wrote, while leaders are killed, paused and replaced: every
//	                     successful response is complete, correct and not stale
//	  Histories          operations under kills, pauses and transfers, checked for linearizability
//	  Quotas             monthly, rate and storage limits hold across all nodes, under kills, and can be used up
//	TestCells            three cells on a hub (`make cells`): a move under load, what a request costs, a cell that is down, and
//	                     histories while nodes are killed or paused at each step of a move
//	TestCells_Restore    the commands, up to a cell and a home that come back from backups
//	TestChanges_Mirrors  copies of tenants follow their change streams through kills, moves, restores and large writes
//	TestMembers          a fourth node joins and the leader is drained under load; removed nodes are refused
//	TestResidency        thirty tenants in turn on nodes with memory for ten: memory stays within its budget
//	TestRestart          a node with many records restarts after a stop and a kill: soon, and without loading them
//	TestColdTenants      what empty tenants cost a node: memory, disk, start time; none is loaded
//	TestHubLife          keys, suspension and revocation of a development hub's user soon apply on all nodes
//	TestHubBilling       the hub would bill what clients were charged, while the hub and the nodes fail
//	TestHubCalls         how often nodes call the hub while clients keep them busy
//	TestMillions         one statement creates five million nodes and another deletes them, alongside single creates
//	TestMigrate          a standalone database is migrated into a tenant; the command is interrupted and repeated
//	TestWorst            one tenant on each plan does its worst alongside another one
//	TestIndexBuild       an index over many nodes is built under writers, whose p99 hardly changes
//	TestHosts_…          nodes on hosts of their own (`make faults`, as root): Faults counts writes under kills, full and
//	                     damaged disks, one-way cuts and delay; Outage tries the alerts in Prometheus; Clocks; RollingRestart
//	TestPlanted_…        the list of planted bugs, and the scenario that catches each
//
// `.ci/long system` runs quick sizes, NEXUS_FULL=1 (`make chaos`) the full ones, and -short skips all of it. NEXUS_SEED
// draws other random choices, and repeats them.
//
// Packages of the product are imported only to put load on nodes, to damage files and to list Cypher's functions.
package chaos
