// Package neo4j compares the answers of Nexus with those of Neo4j: rows, columns, counters, error codes and, in every case, what the
// query has changed in the graph (graph.go). Both are asked through Neo4j's Go driver. Neo4j 5.26 is asked in Cypher 5. For a later
// release every query gets the prefix CYPHER 25, and those with APOC are left out.
//
// A Case is a query with the statements before and after it. functions.go, operators.go, patterns.go, words.go and statements.go
// draw cases; graph/cypher/internal/differential adds its queries. A Comparison runs them on both servers. It fails for other rows,
// another graph and a refusal, unless allowances.go has a row of the manual for the difference. A query that only Nexus runs passes
// only if it changes nothing.
//
// Invariants: no allowance accepts any rows of a function. It names the arguments, or removes the known difference (normalize.go)
// and compares the rest. One for another graph quotes the words in which the manual lists that case.
//
// `.ci/long neo4j` starts each Neo4j (serve.sh) and runs all cases; oracle.go has the variables that choose some, and cache Neo4j's
// answers. `go test` needs no Java: api/bolt replays the answers of 5.26 in testdata. To record those again, start serve.sh, and run
//
//	NEXUS_NEO4J=bolt://127.0.0.1:PORT go test -tags system ./scripts/test/neo4j -rewrite
//
// The programs in testdata/programs, in Java and Rust, run on both servers and must print the same (programs_test.go).
//
// Neo4j is only run. No code comes from it.
package neo4j
