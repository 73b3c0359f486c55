// Package peer starts the servers that Nexus is compared with, and has a load.Conn for each.
//
// A walk:
//
//	Server      processes on free ports of loopback, with a temporary folder
//	falkordb    one server; resp.go is its client
//	postgres    one server, and the workloads in SQL; pgwire.go is its client, with prepared statements
//	etcd        three members, over gRPC
//	raft        three members of hashicorp/raft with nothing around it; raftmember.go is their program
//	empty       three HTTP servers that do nothing: the most that a database behind net/http could reach
//
// Invariants: like those of Nexus, the clients encode a request once and decode answers only for checks; Close ends and
// deletes everything.
//
// It must never know what is compared with what.
package peer
