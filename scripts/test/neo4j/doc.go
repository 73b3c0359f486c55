// Package neo4j compares the answers of Nexus with those of Neo4j 5.26: rows, columns, counters, error codes and the graph afterwards.
// Both are asked through Neo4j's Go driver.
//
// A Case is a query with the statements before and after it. functions.go, operators.go, patterns.go, words.go and statements.go
// draw cases; graph/cypher/internal/differential adds its queries. A Comparison runs them on both servers, and fails for other rows
// and for a refusal, unless allowances.go has a row of the manual for the difference.
//
// `.ci/long neo4j` starts Neo4j (serve.sh) and runs all cases. `go test` needs no Java: it replays the answers in testdata. To
// record those again, start serve.sh, and run
//
//	NEXUS_NEO4J=bolt://127.0.0.1:PORT go test -tags system ./scripts/test/neo4j -rewrite
//
// The programs in testdata/programs, in Java and Rust, run on both servers and must print the same (programs_test.go).
//
// Neo4j is only run. No code comes from it.
package neo4j
