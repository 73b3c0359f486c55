// Command shapes measures the processor time of 42 query shapes on three generated graphs, beside Kuzu and FalkorDB, and prints
// the table of docs/BENCHMARKS.md.
//
//	go run ./scripts/bench/shapes [-kuzu DIR] [-falkordb DIR] [-binary FILE] [-only PATTERN] [-scale 1] [-limit 20s]
//
// -kuzu is a node_modules folder with the npm package kuzu; -falkordb has redis-server and falkordb.so. A peer that is not named
// is left out.
//
//	data.go, table.go              the graphs and the shapes
//	nexus.go, kuzu.go, falkor.go   start an engine, load it, and ask it
//	main.go, report.go             each engine in turn; the ratios
//
// Invariant: a ratio is only given where both engines gave the same answer, or one reached the time limit.
package main
