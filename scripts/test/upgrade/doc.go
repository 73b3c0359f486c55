// Package upgrade checks that this release and the previous one (cluster.Neighbour) work together, with the real
// binaries of both.
//
// The tests:
//
//	TestUpgrade  a cluster is upgraded node by node under load, in both orders, downgraded and upgraded again; every
//	             response is checked, operators can use every node, and monthly limits are exact, in every mix of releases
//	TestCompat   the data folders of killed nodes of earlier releases open without loss; that of the previous one in both
//
// `.ci/long upgrade` runs quick sizes, NEXUS_FULL=1 (`make upgrade`) larger ones, and -short skips all of it. Both tests are
// skipped if the repository's history does not contain the previous release.
//
// It must not import packages of the product.
package upgrade
