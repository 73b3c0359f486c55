// Package meter counts tenants' usage on this node and enforces the node's part of their rate limits and monthly quotas.
// It knows nothing about what a request does or who may send it. The allocation rules are in package tenancy/ledger.
//
// # Glossary
//
// Package tenancy/ledger has the full glossary. The main terms here are:
//   - token: permission for one request under a rate limit. A node has a few local tokens, borrows more from the
//     leader (some in advance), and falls back to its share of the rate if the leader is not lending.
//   - consent: a node's short-lived agreement that the leader may lend a tenant's entire token bucket.
//   - unit: one request or write of a monthly quota. The leader grants units; the unspent ones are the node's balance.
//   - usage report: the cumulative counters that a node sends to the leader, which records them in a tick (a log entry).
//   - spending file: the memory-mapped file with one process's usage counters, which survives kill -9. It has one slot
//     for each tenant and billing period.
//   - epoch: a counter of the changes that affect all tenants. A tenant that is behind it is synced before use.
//
// # Components
//
// The hot path runs for each request: [Tenant.Admit] takes a token, [Tenant.Spend] takes units, each normally with one
// compare-and-swap, and [Tenant.Count] adds rows, bytes and time afterwards. [Tenant.AdmitInTurn] queues for a token (turns.go).
// The control path is one goroutine that
// syncs changed tenants with the state machine and sends usage reports, including those for earlier processes. Two more
// goroutines borrow tokens and renew the lease on local tokens. On the leader, [Leader] proposes ticks, lends tokens
// and sends recalls. [Link] connects all of these to the Raft log and to the other nodes.
//
// # Invariants
//
//   - A request is counted in the spending file before it runs, first as spent and then as drawn.
//   - A slot is closed only when no goroutine is updating it. A file is deleted only when all its usage is recorded.
//   - The hot path writes nothing to the log. It takes a lock only to queue its tenant, once between two reports.
//   - The control path does no work for idle tenants.
//   - Every wait, and the number of waiting requests, is bounded.
package meter
