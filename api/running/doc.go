// Package running tracks the queries in progress on a node, and shares the node's concurrency, memory and processor time
// fairly among their tenants.
//
// A slot is the right to be in progress. The node and each tenant have a fixed number of them; further queries wait in
// their tenant's queue.
//
//	Table.Begin     gives a query a slot, at once or after queueing, or fails with ErrFull
//	Query.Pace      is called at the evaluator's checkpoints: it records progress, charges memory, and makes a long
//	                query wait for its next time slice
//	Query.Block     releases the slot while the query waits for locks
//	Table.Kill      cancels a query by its number
//	Table.Watch     cancels queries whose tenant, database or API key has been removed or restricted (R20)
//	Query.End       releases the slot, and bills the processor time
//	Table.Load      does the same for all other work for a tenant, without a slot: a request's body, parameters and
//	                response, a read of changes, a list of migrations, the rest of a write in its lane
//	Load.AwaitClient marks the waits for a slow client, which are not processor time
//	Table.Retain    accounts for memory that outlives a request
//
// A time slice is the right to use one processor for up to a millisecond. A query starts without one, for a short head
// start (evaluation.go) that is charged to its tenant's credit (credit.go). After that it runs only while it holds a
// slice. The scheduler hands out one slice per processor, to the tenants in round robin (scheduler.go).
//
// Invariants: slots, queues and slices are bounded; a waiting query still notices its deadline, a kill and the
// revocation of its key; the cause of a query's context is the reason why it was cancelled.
//
// The package never sees a query's parameters or rows. It reveals a query's text only to the API key that sent it.
package running
