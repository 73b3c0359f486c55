// Command cost measures what safety costs, by comparisons side by side (`make cost`).
//
//	go run ./scripts/bench/cost [-runs 10] [-for 1s] [-only PART,…] [-profile DIR] [-tenants 10000] [-plans pro,…] [-rate-headers] [-reads]
//
// A walk:
//
//	parts      what can be measured by itself: admission, tenant, mode, quotas, busy, audit, bolt, and noise, which compares equals
//	quotas     two clusters of three nodes with many tenants, with a plan's limits and without (cmd/nexus/internal/quotacost);
//	           busy is one tenant on one node
//	served     two nodes, or two tenants of one node, answer the same requests in turn, for 20 ms at a time
//	benched    benchmarks of the packages, run in turn
//	row        a row of the table: median and range of the pairs, and the target
//
// Both sides of a pair are measured within 50 ms, so that changes in the speed of the machine affect both; the result
// of a run is its median pair. Besides the time of a request, the table shows the processor time that the node used for
// it, which other processes affect the least. `make cost` runs everything on one processor, as waking another one can
// take a virtual machine longer than a request.
//
// With `-plans unlimited` the part quotas compares equals, which shows its noise; more -runs reduce it.
//
// Of the product it must import only the clients and the table of plans.
package main
