// Package upgrade checks, with the real binaries, that this release and the previous one (cluster.Neighbour) work together, and that
// this one opens what every release has stored.
//
// The tests:
//
//	TestUpgrade        a cluster is upgraded node by node under load, in both orders, rolled back and upgraded again; every
//	                   response is checked, operators can use every node, and monthly limits are exact, in every mix of releases
//	TestUpgrade_Cells  the same steps for two cells, under writers and moves
//	TestCompat         the data folders of killed nodes, the backups and the exports of all releases open without loss, also if nodes
//	                   are killed while the feature level is raised, or one is dead
//	TestArchives       the log archives of all releases restore a cluster and a tenant
//	TestStoredCells    two killed cells of 0.23.0 open with their moved, lost, suspended and deleted tenants, and HiveHub's users
//
// `.ci/long upgrade` runs quick sizes, NEXUS_FULL=1 (`make upgrade`) larger ones, and -short skips all of it. A test is skipped if
// the repository's history lacks a release that it runs.
//
// It must not import packages of the product.
package upgrade
