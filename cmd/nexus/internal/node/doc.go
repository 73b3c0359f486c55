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
package node
