// Package socket accepts the connections of the frontends whose clients log in once and stay: Bolt and RPC. All frontends
// share its delay after invalid credentials (damping.go) and its division of connections among tenants (share.go).
//
// Invariants: the number of connections is bounded, that of connections without a login more tightly, and a connection
// without a login is closed after LoginTimeout. No tenant can take all connections or all of the memory that they keep, and
// no address all places for logins. Shutdown returns when every handler has.
//
// It must never know a protocol or the service.
package socket
