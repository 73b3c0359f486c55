// Package cluster runs the real binary as a cluster of processes on loopback, for tests of the whole product from
// outside.
//
// A walk:
//
//	Build                    `go build` of cmd/nexus, once per variant (plain, planted, race); kept between runs
//	BuildNeighbour           the previous release, from the history, for tests of upgrades
//	reserve                  a range of free ports that no other test cluster on this machine uses
//	Start                    `nexus cluster init`, then `nexus serve` for each node; returns when all are ready
//	OnHosts                  the same with a network namespace and a disk for each node (package hosts)
//	Cluster.AddCell          another cluster on the same hub, joined as a cell
//	Node.Kill/Pause/Stop     signals to one process, by its id; Restart continues with another binary
//	Cluster.Tenant           tenants and keys over /admin with DIR/operator.key
//	Client.Cypher            a query over HTTP, with its outcome as far as it is known
//	Hub                      a development hub (Options.Hub): users, keys, faults, and what it would bill
//	Until                    waits for a condition, with a time limit; nothing ever just sleeps
//
// Invariants: Close ends everything that was started, and so does the kernel if this process dies; every wait has a
// time limit; a failed test shows the end of every node's log.
//
// It must not import packages of the product: it relies only on what docs/HTTP.md and docs/CLUSTER.md describe.
package cluster
