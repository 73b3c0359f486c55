// Package api is the service: everything that a caller can ask of Nexus, one method per function, without a wire format.
//
// A request passes through these packages:
//
//	cells       in a service of several clusters, finds the one that owns its tenant (api/internal)
//	lifecycle   admits, counts, times and audits it, for every frontend (api/internal)
//	admission   turns a credential into a principal, checks permissions and charges
//	query       runs Cypher and transactions: prepare, read, write, forward (running: the queries in progress on this node)
//	write queue        orders the writes to a database on the leader (tx: open transactions)
//	leader      runs something on the leader, here or on another node, retries it and finds out its outcome
//	operation   runs what only the leader does: changes of tenants, keys, databases and the cluster (members)
//	refusal     turns every error of the layers below into an Error with a code
//
// Others: audit (who did what), meter (what tenants spend, and the ledger's leader), digest (comparison and repair of data),
// control (the control plane), forward (requests and answers between nodes), bookmark (sealed log positions), answer (result
// rows as clients get them).
//
// This package's Service connects them, follows leadership, and implements the operations on databases and audit records. Its
// Components serve tenants, plans, keys, restores, databases and cells, from the packages of those names in api/admin and
// api/internal.
//
// Invariants: a request's tenant comes from its principal and nothing else. A write that may have been applied is never
// answered as one that failed. Nothing runs that the leader did not authorize itself.
//
// It knows nothing of HTTP, MCP or Bolt, and never touches the store's bytes.
package api
