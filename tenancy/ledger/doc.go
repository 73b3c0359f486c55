// Package ledger divides each tenant's monthly quota and rate limit among the nodes of a cluster, so that nodes can
// admit most requests locally and the cluster never exceeds a limit. It has no clock, I/O or goroutines: package
// api/admission/meter runs it on each node, and package fsm stores its records. See docs/specs/ledger.md.
//
// # Glossary
//
//   - unit: one request or one write of a monthly quota. A period is a billing month.
//   - book: the replicated record of one tenant's usage and shares ([Book]).
//   - incarnation: the number of one process of a node. It increases with each restart.
//   - usage report: a node's cumulative counters and its requests for more, sent to the leader ([Report]).
//   - tick: the Raft log command that carries reported usage and the leader's decisions ([Tick]).
//   - grant: units that the leader gives to a node. The unspent ones are the node's [Balance].
//   - quota lease: the account of one process's grants and usage in a period ([Lease]). It never expires by time, and
//     is settled once its final usage is recorded.
//   - node lease, or just lease: a node's permission to use its grants and shares, renewed by each report ([Clock]).
//   - token: permission for one request under a rate limit, taken from a token bucket ([Bucket]).
//   - minimum share: the part of a rate limit that a node may use without a lease. Fields call it Floor.
//   - share: a further part, assigned by a tick. Minimum share plus share is the node's [Allowance].
//   - pool: the tokens that no node holds. The leader (the lender) lends them on demand, outside the log.
//   - consent: a node's short-lived promise to one lender not to use its minimum shares ([Consent]).
//   - local tokens, standby units: small reserves on each node for low-traffic tenants. Local tokens need a
//     [LocalLease]. The leader takes both back with a [Recall].
//   - hot path: the code that runs for each request. Control path: the goroutine that syncs and reports.
//
// # Operation
//
// On the hot path, a request takes a token ([Allowance.Admit]) and units ([QuotaCheck.Spend]), is counted as spent and
// then as drawn, and runs. The control path runs after each applied tick and once a second. It calls [Clock.Observe]
// and [HoldingOf], updates balances and allowances as each [Tracker] directs, and sends a usage report. After a restart
// it also reports the usage of earlier processes ([UnsettledLeases]).
//
// On the leader, a [Planner] turns reports into ticks, one at a time, and lends tokens. The state machine calls [Apply]
// for each tick and stores the [Change] in one batch. Each book is a separate record, so the cost of a tick depends
// only on the tenants that it names. Rejected items are not errors, but a node stops if decoding or Apply fails.
//
// # Invariants
//
// These hold even if reports are lost, delayed, duplicated or reordered, and nodes crash or are partitioned:
//   - settled + lost + Σ outstanding ≤ limit. After a limit is lowered, nothing is granted until this holds again. Only
//     the node that holds units can return them; no timeout frees them.
//   - Σ minimum shares + Σ shares in force ≤ rate and burst, so no window of length w admits more than burst + rate·w.
//     A share becomes free when its node releases it or the leader has waited out the node's lease. The pool excludes
//     the local tokens of every node that may be using them.
//   - Reported usage is billed exactly once. Unknown usage counts against the limit and is never billed.
//   - A node expires its lease on its own clock, counted from when it asked for the renewal.
//   - The hot path takes no lock, does not allocate, and depends only on its arguments.
package ledger
