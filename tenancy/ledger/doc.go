// Package ledger lets many nodes share one limit exactly, without communication while a request waits. It consists of
// functions over values, without a clock, I/O or goroutines.
//
// Three parties use it. The machine (fsm) stores the state; every node reports what it spent; the leader decides.
//
//	node    hot path      Allowance.Admit(bucket, now), Meter.Spend(rooms, write, now): two words, changed by compare-and-swap
//	        control path  HoldingOf(view, …) is what this node holds; Slot follows it, Clock knows when the lease ends
//	                      Slot.Urgency, Slot.Report → Report: to the leader, once a second, and at once when the node runs out
//	leader                Planner.Report, Planner.Due, Planner.Plan(view, now) → Tick: proposed, one at a time
//	                      Planner.Observe, after the leader's machine has applied it
//	                      Planner.Heard, Planner.Entrust, Planner.Lend: lending of rates, with the nodes' consent (Rest)
//	                      Planner.RenewLocal, Planner.Recalls: the nodes' LocalTokens and Standby units of quiet tenants
//	machine               Apply(view, tick) → Change: the Cluster and the changed Books, to be stored
//	                      Cluster.Remove, when a member is removed; Encode… and Decode… for the records
//
// In fsm, a Tick is a command of the log. Apply reads the current Cluster, Books and accounts through a View, and the Change
// replaces them in the same store batch. Refused items are counted and are no error. A tenant that has spent nothing has no
// book. Each book is a record of its own, so that the cost of a tick depends on what it names. A node stops if decoding or
// Apply fails.
//
// In api/meter, a tenant has a Bucket next to an immutable Allowance, and a Rooms word for each period; what was spent is
// counted in the spending file. A request takes from the bucket, then from the rooms, then counts Spent, then Drawn, then
// runs. The control path is one goroutine. It runs after every applied tick, and once a
// second. It calls Clock.Saw, then HoldingOf for each changed tenant; adds granted units to the rooms; replaces a changed Allowance
// after closing its bucket (BucketClosed); returns what idle slots have in excess (Holding.Excess); and sends one Report,
// whose Applied is the Cluster.Seq on which all of this was based. At the start it settles what earlier processes left
// (Past), with the help of their files.
//
// Invariants after every Apply, even if reports are lost, late, repeated or out of order, and nodes are killed or cut off:
//   - settled + lost + Σ outstanding ≤ limit. If the limit was lowered, nothing is granted until this holds again. Only the
//     holder can return units; no clock frees them.
//   - Σ floors + Σ shares in force ≤ rate and burst, so no window of length w admits more than burst + rate·w. A share
//     becomes free when its holder gives it up, or when the leader has waited until its lease is over. The lender's pool
//     lacks the local tokens of every node that may be using them.
//   - Exactly what was reported is billed, once. What nobody knows counts against the limit and is never billed.
//   - A node ends its lease by its own clock, counted from when it asked for the renewal, even if it hears nothing.
//   - The hot path takes no lock, allocates nothing, and computes only with its arguments.
//
// It knows nothing of clocks, the network, the disk, who leads, or what a request does. More: docs/specs/ledger.md.
package ledger
