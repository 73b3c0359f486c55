// Package writequeue executes the writes of each database serially on the leader, and proposes them to Raft in batches.
//
// Each database has one write queue in each Raft term. A write (a Job) takes this path:
//
//	Set.Run                 queues the job, if this node leads the term that the job names
//	 └ writeQueue.work               one goroutine while the queue is not empty; idle ones are reused (workers.go)
//	    ├ compute             executes the queued jobs, each on the graph version that the previous one produced
//	    │  ├ cypher.Write     writes to a private draft; the result rows are encoded and buffered
//	    │  └ dryRun           runs the command through the store code without saving it (R12)
//	    ├ propose             proposes the batch's commands in order
//	    └ settle              waits until each is applied, then answers or requeues its job
//
// A write that is too large for one command forms a batch of its own, and is proposed in parts while it executes
// (large.go). A job that needs a lock held by a transaction leaves the write queue, waits, and is queued again (locks.go).
// Transactions reserve their node and relationship ids here (ids.go). A retried write is answered from its
// idempotency record (replay.go).
//
// Invariants:
//   - A write queue has at most one batch in flight (R7).
//   - No result reaches a client before the state machine has applied the version on which it was computed (R9).
//   - A write queue belongs to one term and is closed when that term ends (R2).
//   - A job that fails only because its predecessor failed is executed again, before newer jobs and in arrival
//     order (R11).
//
// The package knows nothing of wire formats, principals or quotas. Jobs are admitted before they arrive, and Apply
// enforces the storage quotas.
package writequeue
