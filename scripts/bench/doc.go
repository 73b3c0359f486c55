// Command bench measures Nexus on this machine and prints Markdown. docs/BENCHMARKS.md has the methods and results.
//
//	go run ./scripts/bench SUITE[,SUITE…] [flags]    -h after a suite lists the flags
//	go run ./scripts/bench figures [-only SUITE,…]   also rewrites the tables of README.md, docs/BENCHMARKS.md and docs/reference/benchmarks.md
//
// A suite is a row in main.go, and a table of workloads:
//
//	peers, searches, growth   contests.go; compare.go runs them
//	shapes, loading           package shapes
//	batches, neo4j            package batches; batches.go and neo4j.go run them
//	breadth                   breadthtable.go, with breadthtasks.go and breadthdata.go; breadth.go runs it on breadthrig.go
//	tenants, hub              tenants.go
//	service                   package service; shops.go sends its requests, and service.go compares two releases
//	cold, copies, expiry      files of those names, which ask with ask.go; so does changes
//	serial                    serial.go, whose profiles serialshares.go reads
//	cost                      cost.go, with gobench.go for benchmarks in process and instructions.go for quotas
//	failures, tck             checks.go, which reads the figures of tests
//
// The suites share stage.go and nexus.go, which start and fill servers; measure.go, which measures one side;
// cmd/nexus/bench/load, which alternates the sides and has the statistics; and package report.
//
// Invariants: answers are verified before they are timed, except that breadth only checks that its work succeeds; a flag
// that no chosen suite uses is an error; only a suite that has succeeded changes a page.
//
// Of the product it must import only clients, workloads, the table of plans and the sockets of package tcp.
package main
