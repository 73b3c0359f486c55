// Package tenantbench is the workload of many small tenants, for `nexus bench --tenants` and scripts/bench.
//
// Overview:
//
//	Population   creates tenants with keys, through /admin (admin.go) or a development hub (hub.go), and removes them
//	Group        tenants of one plan that get requests: stores their data, and warms them up on every node
//	Driver       connections that send one workload, each request with the key of the tenant that an Access chooses
//	quota.go     the client's own account of a tenant's limits, which tells expected refusals from unexpected ones
//	Run          measures a group beside one tenant without limits, in alternating rounds
//
// Invariants: it changes and deletes only tenants that it has created; a refusal is counted and never ends a
// measurement, while a broken connection does; a request that succeeds allocates nothing, since the client may share its
// processors with the nodes.
//
// It relies only on what docs/HTTP.md and docs/HIVEHUB_INTEGRATION.md describe.
package tenantbench
