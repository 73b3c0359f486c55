// Package differential has only tests. They run generated queries in several ways, and compare the rows, the order that ORDER BY
// promises, the graph afterwards, errors and hits. docs/specs/planner.md says what each compares; `make differential` runs them
// at length.
//
// graphs_test.go draws graphs. clauses_test.go, patterns_test.go, expressions_test.go, projections_test.go and spellings_test.go draw
// queries, each in three spellings (query_test.go). A new rewrite needs queries here that reach it: the tests fail for a rule or an
// operator that no plan has used. scopes_test.go draws queries about names and nested subqueries, for the comparison with Neo4j.
//
// Invariant: a generated query has one right result, whatever the order in which its matches are found.
package differential
