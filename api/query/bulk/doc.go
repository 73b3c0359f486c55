// Package bulk runs imports and exports on a node. The file formats are in api/transfer; docs/specs/import.md has the protocol.
//
//	Transfers    on the node that the client called: checks quotas, cuts files into steps, submits steps, streams exports
//	StepWriter   on the leader: applies one step in the database's write queue
//
// A step takes the path of any other write, so it is admitted, listed, forwarded and replayed in the same way. It travels as a
// request for data.import that has no query text and carries the step in its parameters. Its receipt is returned as a
// notification, because an idempotency record always stores those, but not always the rows.
//
// Invariants: under an idempotency key, a step is applied at most once. After a step has been written, no error suggests that
// the import can simply be retried (R10). A statement in an imported script needs the permission of its own plan.
package bulk
