// Package runbook breaks a cluster of real processes and mends it with the commands of docs/BACKUP.md and some of
// CLUSTER.md, as they are written there. Only addresses, paths and moments are replaced, and the test stands in for
// systemctl. With NEXUS_FULL=1 it also measures a backup of two million records.
package runbook
