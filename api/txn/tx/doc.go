// Package tx holds, on the leader, the open transactions of several statements (R14, R15).
//
//	Table.Begin        a private draft of the applied version, with a read set, and an id that only its tenant can use
//	Table.Take         begins a step, one at a time; the idle timer stops during it
//	 ├ Run             runs a statement behind a savepoint; the graph records what it reads
//	 │  └ repeat       with locks: takes them, or undoes it, waits, moves the transaction to a later version, and runs it again
//	 ├ Commit          freezes the transaction and turns it into a job of the write queue
//	 │  └ draft        checks on the write queue's newest version that nothing read has changed, and adopts or replays the draft
//	 └ End             records how the transaction ended, releases its locks, and returns unused ids to the write queue
//	Table.Close        ends all transactions, because leadership moved
//
// What differs between the isolation levels and the interfaces is in the transaction's mode (mode.go).
//
// Invariants: a transaction belongs to one term, one tenant and one database. A statement that fails leaves the draft
// unchanged. A commit proposes only what was computed on the version that it names. The number of transactions, their size,
// age and waiting steps, and the memory of ended ones are bounded. Ids are returned once (docs/specs/transactions.md#ids). Their memory, and that of
// the old versions that they read, counts as memory of queries (memory.go, versions.go).
//
// It knows nothing of wire formats, principals or the log; the outcome of a commit is found out elsewhere.
package tx
