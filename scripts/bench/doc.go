// Command bench measures Nexus beside FalkorDB, PostgreSQL, etcd and a bare hashicorp/raft on this machine, in turn in the
// same rounds, and prints ratios with their spread as Markdown (`make bench`).
//
//	go run ./scripts/bench [-falkordb DIR] [-postgres DIR] [-etcd DIR] [-alone] [-binary FILE]
//	                       [-only NAME,…] [-for 1.2s] [-runs 3] [-profile DIR]
//
// The folders hold the peers' programs: `bin` of the npm package @falkordblite/linux-x64, that of PostgreSQL with initdb, and
// the one with etcd. A peer that is absent is named, and its rows have no ratio.
//
// Package shapes is a command of its own, for single queries on large graphs.
//
// A walk:
//
//	contests    the table of what is compared with what, and the wanted ratios
//	stage       starts and fills servers when they are needed: nexus.go, and package peer
//	measure     verifies the answers of each side, warms it up, and gives it a turn in each round
//	usage       processor time and memory
//	report      the ratios, and the figures of each side
//
// Invariants: a ratio is of two turns of one round; a contest of writes has servers of its own.
//
// Of the product it must import only the workloads and the clients of `nexus bench`, and the sockets of package tcp.
package main
