// Package interleave checks the locks of read committed (docs/TRANSACTIONS.md) with two or three transactions at a time. Many
// clients would queue and run again, which hides the faults that two clients show.
//
// Draw returns a Case: programs of locks, guarded writes, MERGE, links and deletes, and the order in which their clients send
// requests. A statement may pause after its reads, so that another transaction commits in the middle of it. Play runs a case on a
// Server and records a History. Check judges that by these laws:
//
//  1. A statement that takes a lock reads everything that earlier holders of that lock have committed.
//  2. While a transaction holds the lock of a node, no other one commits a new or deleted relationship of that node.
//  3. MERGE of a relationship waits for any other that may create a match.
//
// It also demands a reason for each wait, and a cycle of waits for each failure (waits.go).
//
// The package follows the manual, and imports nothing of the product. Package nexus below it is the Server in virtual time. The
// tests are TestInterleavings_KeepTheLaws in scripts/test/virtual, and TestNeo4j_GivesTheSameOutcomes in scripts/test/neo4j.
package interleave
