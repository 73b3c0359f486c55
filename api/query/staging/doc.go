// Package staging copies the files of LOAD CSV to the node's disk before a query reads them.
//
//	Store.Fetch   reads a URL: from the tenant's directory (directory.go), or from a listed host (download.go, hosts.go)
//	Set           the copies of one statement, unpacked, in a file without a name
//
// A query reads only copies. So it never waits for a network while it holds a lane or a processor, and sees the same bytes
// when it runs again.
//
// Invariants: without settings nothing is read. A file URL never leaves its tenant's directory. Every request, also after a
// redirect, goes to a listed host, over a connection to an address that was checked. The bytes on disk are bounded for each
// tenant and for the node.
//
// It must not know Cypher, permissions or other nodes.
package staging
