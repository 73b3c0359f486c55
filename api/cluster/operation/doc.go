// Package operation runs, on the leader, everything that only a leader does apart from writing to a graph: changes of
// tenants, keys, databases and the cluster.
//
//	Add            adds a row to the table: name, permission, and what the leader runs
//	Operation.Do   runs it on the leader, and returns once this node's machine has applied the result
//
// The node that was asked authorizes the request and sends it; the leader authorizes it again and runs it.
//
// To add an operation, write a method that runs on the leader and returns the log index of its effect, and an Add for it.
// Nodes of an earlier release refuse an operation that they do not know.
//
// Invariant: the state on which an operation decides is at least as recent as anything that a leader has acknowledged.
//
// It knows nothing of what an operation does.
package operation
