// Package idempotency stores the outcomes of writes under their clients' idempotency keys, and expires them (R10).
//
// Invariants: every record has exactly one entry in the expiry index. A tenant's totals equal the number and the row
// bytes of its records, and are written in the same store batch. Time is elapsed time, passed in by the caller, so all
// nodes delete the same records at the same command (LAW 4).
package idempotency
