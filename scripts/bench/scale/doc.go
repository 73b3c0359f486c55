// Package scale measures three real nodes with many tenants, from outside.
//
// The tests:
//
//	TestEvents      steady load over 10 000 tenants while things happen that concern all of them; then billed = admitted
//	TestIdle        processor time and log of an idle cluster with 10 and with 100 000 tenants; first requests afterwards
//	TestOverBudget  2 000 tenants with four times memory.budget of data, under Zipf access
//
// They take half an hour and run only with NEXUS_FULL=1 (`make scale`).
//
// TestLargeDatabase takes one database of 3 GiB through a restart, a backup and a snapshot (`make large-database`).
//
// They are tests, and not suites of scripts/bench, because they assert limits under a fixed rate and compare no sides.
// Of the product they must import only the histogram of package load.
package scale
