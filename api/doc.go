// Package api is the service: everything that a caller can ask of Nexus, one method for each operation, without a wire format.
//
// The problem: a client may send any request to any node, but only the leader can write, leadership can move at any moment, and every
// node must enforce the same keys and quotas. docs/ARCHITECTURE.md lists the folders that solve the parts of this. [Service] assembles
// them, and starts the leader's jobs for each term that its node leads.
//
// An example: a follower receives CREATE (:Order). Its frontend has admission turn the key into a principal, and query forwards the
// statement to the leader of term 7. That node authorizes it again, runs it in the database's write queue, and proposes its changes. Then
// the leader dies. The follower watches its own state machine: if the command is applied there, it answers with the result. If term 8
// begins without the command, the command can never be applied, and the follower sends the statement to the new leader.
//
// Invariants: a request's tenant comes from its principal and nothing else. A write that may have been applied is never
// answered as one that failed. Nothing runs that the leader did not authorize itself.
//
// It knows nothing of HTTP, MCP or Bolt, and never touches the store's bytes.
package api
