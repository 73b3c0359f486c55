// Package node runs one node. It is the only place where the packages are wired together: the binary and the tests
// (api/apitest) call the same Start, each with its own Environment.
//
//	start.go    opens the folder, the machine, Raft, the service and the frontends, from the bottom up
//	node.go     Start, and Run, which serves until a signal, an error or the node's removal
//	observe.go  the address for balancers, the slow-query log, the limits of the system
//	upkeep.go   SIGHUP, certificates, offline keys
//	reload.go   the settings that change without a restart
//	backups.go  scheduled backups and the archive of the log
//	stop.go     closes from the top down, also what is only partly open
//
// selfprovision.go and selfmanage.go have what a node with cluster.secrets_dir does in place of an operator.
//
// It must never know flags or output formats.
//
// # Memory of the process
//
// Go's memory limit is set to memory.budget plus 288 MiB (memory.go). When the live heap comes near that limit, it rises by
// up to the memory of queries, as far as the machine has room (heaplimit.go). A node that holds little data keeps as much
// garbage as it makes in a quarter of a second, so that the collector does not run all the time (collector.go). That is at
// most 128 MiB, or 32 MiB for each processor if that is more, and it goes back to the system when the load ends. GOMEMLIMIT
// and GOGC take precedence. Mapped files, such as the program and the audit log, add up to 180 MiB, which the system can
// take back. docs/CLUSTER.md has the bound of the whole process.
package node
