// Package celllink connects the nodes of different cells: mutual TLS on the peer port, between the authorities that the records
// of the cells name.
//
//	Link.Dial, Link.Listener   a connection for one [Purpose]: the first byte names it, and one byte answers
//	Link.Call, Link.Serve      calls between cells, as HTTP (call.go)
//	Link.Join                  the one call of a cluster that is not yet a cell
//
// Invariants: a connection's cell is taken only from a verified certificate. An error that wraps [ErrUnreachable] means that no
// byte of a request was sent. Connections are bounded, and so is the time of one from a stranger. No connection outlasts a node
// that has stopped answering (watch.go).
//
// It knows nothing of tenants, or of what a call means.
package celllink
