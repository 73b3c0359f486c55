// Package meter counts what tenants spend on this node, and enforces what the ledger grants it.
//
//	Tenant.Rate       hot path: one compare-and-swap on a local token or one that was lent in advance, otherwise a call to the lender
//	borrower, advance at most one call to the lender in flight, for all tenants; the tokens lent in advance
//	Tenant.Spend      hot path: one compare-and-swap on the granted units, then atomic additions in the spending file
//	Tenant.Count      rows, bytes and time, once they are known
//	run, round        control path, one goroutine: follows the tenants that have changed in the machine (units, allowances,
//	                  periods), then reports those that are due
//	due               the tenants to report: in turn once a second, or at once while a request waits
//	shape             what concerns all tenants; each follows it at its next request, or when the sweep reaches it
//	keepLocal, Recall the node's right to local tokens; giving tokens and standby units up when the leader recalls them
//	file, slot        the spending file: mapped memory, one file per process, so that kill -9 loses nothing
//	past              what earlier processes spent: settled exactly from their files, or as unknown if a file cannot be trusted
//	Leader            on the leading node: runs the Planner, with one tick in flight, and none if there is nothing to report
//	Leader.Lend       the lender, active while enough nodes consent (keepConsent)
//	keepRecalling     sends the planner's recalls, one in flight for each node
//	Link              connects both with the log and with the meters of other nodes
//
// Invariants: a request is counted in the file before it runs, first as spent, then as drawn. A slot is closed only when
// nobody counts in it any more. A file is removed only when the machine shows that all of it is settled. The hot path writes
// nothing to the log, and takes a lock only to make its tenant due, once between two reports. No round visits an idle tenant.
// Every wait, and the number of waiting requests, is bounded.
//
// It knows nothing of what a request does or who may send it. The rules are in tenancy/ledger.
package meter
