// Package databases runs a tenant's commands on whole databases that need more than one plain log command: copies, and creating or
// dropping under an idempotency key. It also lists them.
//
// A copy is a restore in place from a version in memory (fsm/copies.go has what Apply decides):
//
//	Admin.Run    on the client's node: permissions, names and quotas as of a strong read; then it bills one write
//	 └ copy      on the leader: pins the source, prepares a hidden database, fills it piece by piece, compares digests, swaps
//
// Invariants:
//   - Names are resolved once, on the client's node. Every attempt names the same databases by number.
//   - Only the swap has an effect. Every failure before it is reported as one without effect, and discards the hidden database.
//   - The swap is proposed only while the client's node still waits (lease.go).
//   - A leader runs one copy for each tenant.
package databases
