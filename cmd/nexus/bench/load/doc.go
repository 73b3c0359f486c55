// Package load puts load on a server at the lowest possible cost, since it may share its processors with the server
// that it measures.
//
// A walk:
//
//	Request     a whole request as bytes, built once; only its number changes with each use
//	Conn        one persistent connection: one write, then reads to the end of the answer, which is decoded only for checks
//	Endpoint    makes a Conn to a node, over HTTP or Bolt
//	Run         one goroutine per connection sends one request after another for a given time; a Histogram of latencies
//
// Invariants: a refusal ends the run with its text; each connection is used by one goroutine.
//
// It must never know what the statements mean.
package load
