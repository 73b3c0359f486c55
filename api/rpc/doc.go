// Package rpc is the frontend for the binary mode of the npm package @hivehub/nexus-sdk (docs/CLIENTS.md).
//
//	Server            accepts connections through package socket
//	 └ session.serve  reads requests (frame.go), checks the key of each, and lets up to maxCalls run at once
//	    └ call.run    runs a verb and answers by its id; api/frontend/lifecycle admits, counts, times and audits the request
//	cells.go          sends the requests of another cell's tenant there
//	verbs             the only table {name, permission, arguments, handler}; nothing else is served (LAW 5)
//
// To add a verb: a row in verbs.go, a sample in TestDoor and a line in docs/reference/rpc.md.
//
// Invariants: without a valid key a connection gets the fixed answers to HELLO and QUIT, and takes a bounded amount of memory
// and time. A request whose id can be read gets exactly one response. It runs with the key and the database that the
// connection had when it began. A lost connection ends its queries.
//
// It knows no rule of permissions or quotas: package api has them for all frontends.
package rpc
