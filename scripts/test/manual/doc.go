// Package manual tests README.md and docs/.
//
// `go test` checks that tables are well formed, that relative links resolve, and that the pages on metrics, plans and feature
// levels agree with the code. It also checks that the README's figures are those of BENCHMARKS.md, and runs the tutorial.
//
// `make manual` runs the commands in the shell blocks of all pages as they are written.
// Each page gets one shell, in namespaces of its own (Linux), so the ports, addresses and paths of its examples are free, no
// other host can be reached, and all that it starts ends with it. Only the placeholder nx_live_… is replaced, by a key.
//
//	testdata/reader.sh  runs one command after another, and names those that it cannot run
//	testdata/pages.sh   what a page asks of its reader in prose, such as "start the three nodes"
//
// A page that is not in pages.sh finds `nexus dev` running and a tenant's key set. Package runbook runs the sections that need a
// broken cluster.
package manual
