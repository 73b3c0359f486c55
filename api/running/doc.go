// Package running tracks the queries in progress on a node, and decides which of them may run.
//
//	Table.Begin     gives a query a place: at once, after waiting in its tenant's queue, or not at all (ErrFull)
//	Query.Pace      is called by the evaluator at its checkpoints: it records progress, counts memory, and makes a long query
//	                wait for its turn
//	Query.Block     frees the place while the query waits for locks
//	Table.Kill      ends a query by its number
//	Table.judge     ends queries whose tenant, database or key the registry no longer allows (R20)
//	Query.End       frees the place
//	Table.Load      counts a request's other resources: memory for its body, parameters and answer, and the time to read them
//
// Turns: after a short head start (evaluation.go), which its tenant's credit bounds (credit.go), a query runs only while it
// holds a turn. There is one for each processor; they last up to a millisecond and go to the tenants in fair rounds (scheduler.go).
//
// Invariants: places, queues and turns are bounded; a waiting query notices its deadline, a kill and changes of the
// registry; the reason why a query was ended is the cause of its context.
//
// It knows nothing of a query's parameters or rows. It tells a query's text to the query's own key only.
package running
