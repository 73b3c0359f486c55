// Package plan decides how to run a bound query.
//
// A walk: make.go turns clauses into a pipeline of operators (op.go); match.go orders the parts of a pattern; rules.go
// lists the optimizer's rules; start.go chooses the cheapest start by exact counts; index.go decides which part of
// which index answers the conditions; sorted.go replaces a sort with an index scan in order; filter.go puts each
// condition at the earliest place where its variables are known; columns.go and pathcount.go add shortcuts to an
// aggregation (shortcut.go); sieve.go uses text and point indexes; hint.go follows USING; repeat.go plans quantified paths and
// selected.go path selectors; text.go prints plans.
//
// Invariants: a plan refers to labels, types and keys by name and never contains ids or data, so it is correct, if
// perhaps slow, on every graph; conditions that an index answers are checked again on the row; without any rule, the
// result is the same.
//
// It must not depend on property values, rows or how an operator runs.
package plan
