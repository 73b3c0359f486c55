// Package bench measures a running cluster, for `nexus bench`.
//
// A walk:
//
//	database    made under a random name and filled for a workload; deleted after writes, and whenever the run ends
//	Run         for each workload and protocol: connects, verifies answers, warms up, measures
//	RunTenants  the same for many small tenants (tenants.go)
//
// Invariant: it writes to and deletes no database that it has not created.
//
// Only a run with many tenants, which it creates, needs an operator's key. Any other needs only a tenant's.
package bench
