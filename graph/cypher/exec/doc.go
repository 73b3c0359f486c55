// Package exec runs plans.
//
// A walk: compile.go compiles a plan to a program, once: operators become stages (one file per operator or clause),
// expressions become closures (expr.go and the files for each kind) over the slots of one row. run.go is one execution:
// the row, the version of the graph that the current clause reads, names resolved to ids, the budget. pipe.go connects
// stages to a push-based pipeline; buffer.go holds rows back where a clause must process all of them first.
// transactions.go runs CALL { } IN TRANSACTIONS, whose batches the caller commits. columns.go and pathcount.go are the
// shortcuts that feed an aggregation without rows. cache.go has the memory of hash joins, hashed look-ups and counted branches,
// which only saves time. plans.go caches programs, and chooses one by its switches and probes (switches.go, probe.go). recheck.go
// postpones the errors of moved conditions.
// branches.go and scangroups.go pass on rows that stand for several (weights.go).
// pathsearch.go begins the search behind variable-length, quantified and shortest paths.
//
// Invariants: a program is immutable and shared, while all state is in the run and its operators; every variable has one
// slot, so a row is only copied to keep it; a writing clause passes no row on before it has processed the last one,
// so each clause reads the graph as it was when the clause began; every loop calls step, which checks the deadline.
//
// It must not depend on the parser, tenants or wire formats.
//
// Cycles are intersected without sorted adjacency lists (intersect.go). The neighbours of the node that stays the same from
// row to row are marked in a Bloom filter, and the expansion that finds the cycle's last node tests each candidate against
// the filter before it makes a row. Like a merge of sorted lists, that takes one step for each entry of both. The filter is
// off in queries that write, in transactions that track their reads, and under PROFILE, which counts the rows of each
// operator.
package exec
