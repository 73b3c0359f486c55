// Package shapes is the suite that measures the processor time of 42 query shapes on three generated graphs, beside Kuzu,
// LadybugDB and FalkorDB. An engine may take gigabytes, so the engines run one after another, and not in alternating rounds.
//
//	data.go, table.go              the graphs and the shapes
//	nexus.go, kuzu.go, falkor.go   start an engine, load it, and ask it; kuzu.go also runs LadybugDB
//	run.go, report.go              each engine in turn; the ratios
//
// Invariant: a ratio is only given where both engines gave the same answer, or one reached the time limit.
package shapes
