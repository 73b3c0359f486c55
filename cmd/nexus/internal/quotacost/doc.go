// Command quotacost is the part of `make cost` that compares two clusters with many tenants, with a plan's limits and
// without. It stands here, and not in scripts/bench/cost, because it sends the workload of `nexus bench --tenants`, which is
// internal to the command line. scripts/bench/cost starts it and prints its result.
//
// It writes a JSON list of comparisons to standard output. The binary nexus must not import it.
package main
