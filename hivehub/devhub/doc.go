// Package devhub is a working HiveHub for development and tests. It supports every call of either contract and stores its data
// in one file.
//
// A walk:
//
//	hub.go, route.go     [Open]; the table of routes with their callers and handlers
//	internal.go          the calls of Nexus in the extended contract
//	published.go, publishedkeys.go, gateway.go   the calls of HiveHub's SDK, and the gateway
//	account.go, accesskey.go   the calls of users: register, login, plans, upgrade, keys
//	dev.go               routes for tests: users, usage, calls, faults, pushes
//	bulk.go              many users with keys in one call, for benchmarks
//	state.go, journal.go the data in memory; each change is a line in the journal
//	push.go              sends signed events to the configured addresses, with retries
//	fault.go             simulates latency, errors, lost, duplicate and reordered responses
//
// Invariants: acknowledged changes are on disk, with one fsync for concurrent ones; a change is one line, so it is atomic;
// limit_version and cursors only increase, unless a test sets them; the usage report with the highest seq wins; of passwords,
// keys and tokens only hashes are stored; bodies, tables, queues and concurrent requests are bounded; requests that violate the
// contract are rejected, so the hub also tests our client.
//
// It must never know how a Nexus cluster works, and nodes must never import it.
package devhub
