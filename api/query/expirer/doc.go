// Package expirer deletes, on the leader, the data whose expiry rules say that it is due (docs/EXPIRY.md).
//
// Every node knows from the meta records when each database is due (fsm.Expiries), so a database with nothing due is never looked at.
// One that is due gets a run: batches in its write queue, until nothing is due.
//
// The danger is to delete what a client has just renewed, or what a pause or a wrong clock should have spared. So a batch decides
// everything inside the write queue, on the version that it changes.
//
// Invariants:
//   - A batch goes by the earlier of settled time and the agreed time, and reads the cluster's pause after that time.
//   - At most maxWorking batches have a turn, and one of each tenant. A batch loses its turn when it waits for its write queue or a lock, so
//     that no tenant delays another's expiry. It gives up a lock after maxLockWait.
//   - A batch takes time slices and is listed like a query, but is not billed.
//   - The cold database of an idle tenant is loaded at most once in idleEvery (cold.go). No run counts as a use of its tenant.
//
// An example: a session is due at 17:00, and a transaction renews it at 17:00:03. The batch of 17:00:05 finds the session locked,
// and passes over it. With nothing else left, the run waits for that lock. After the commit it looks at the new version, in which the
// session is not due.
package expirer
