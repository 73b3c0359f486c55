// Package bolt is the frontend for Neo4j's drivers and the programs written for them.
//
//	Server.Serve       accepts connections through package socket, with TLS and over WebSocket
//	 ├ handshake       chooses a version of the protocol (version.go)
//	 └ session.run     answers one message after another: login.go, statement.go, transaction.go, route.go
//	    ├ inbox        reads messages; while a query runs it reads ahead, so that RESET and a lost connection end the query
//	    ├ outbox       writes messages in chunks, and signs of life during a long query
//	    └ result       sends the rows that the client asks for, while the query runs (result.go)
//	lifecycle.go       begins requests in api/frontend/lifecycle, which admits, counts, times and audits them
//	cells.go           finds the cell of the session's tenant; upstream.go relays the session to another one, on a connection
//	                   that spare.go keeps between logins
//	heartbeat.go       ends the transaction of a relay that has died
//	stop.go            what a session answers while its server stops, and when it ends
//	failure.go         sends errors, with the codes of api/frontend/neostatus
//
// To add a message: a row in the table in requests.go.
//
// Invariants: without a valid key a connection gets a handshake and the fixed answer to HELLO, and takes a bounded amount of
// memory and time. A code that clients retry is never sent for a write that may have been applied. A session has one
// goroutine, and a second one only while a query takes long. What it keeps between requests is small and bounded, or counts
// for its tenant (idle.go).
//
// It knows no rule of permissions, quotas or transactions: package api has them for all frontends.
package bolt
