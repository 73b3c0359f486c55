// Package transaction runs explicit transactions, which have several statements, across the cluster. The state of a single
// transaction and the table of open ones are in api/txn/tx; docs/TRANSACTIONS.md has the user's view.
//
// There are two kinds. A transaction from Coordinator.Begin lives on the leader, and its client can continue it through any node
// by its sealed id. A held transaction (HeldTx) belongs to one client connection. It reads on the connection's node until its
// first write, and then moves to the leader, which replays those reads to verify that their results still hold (R15).
//
//	Coordinator   entry point: charges a step and routes it; owns the queue of abandoned transactions
//	validator     permission and argument checks, which the entry node and the leader both apply
//	host          runs the steps of transactions that live on this node; owns the two tables and the conflict counter
//	client        sends a step to the node where its transaction lives
//	server        receives such steps, authorizes them again and passes them to host
//	resolver      determines the outcome of a transaction that is no longer open
//	claims        numbers the held transactions that this node's connections have on the leader
//	orphans       on the leader, rolls back the held transactions whose claim or whose node is gone
//
// Coordinator uses validator, host, client and resolver. server uses validator and host. host and client use resolver.
//
// Invariants: a commit is applied at most once, and one that may have been applied is never reported as failed (R14). A failed
// statement leaves its transaction unchanged, unless the error ends the transaction. Steps of one transaction run one at a time:
// tx.Table.Take is always paired with Release or End.
package transaction
