// Package hivehub is the client of HiveHub, the control plane that manages users, plans, quotas and API keys, and bills usage.
//
// A walk:
//
//	database.go, accesskey.go   the calls of the published contract, which are those of HiveHub's SDK; api/internal/hubpoll makes them
//	permission.go        what the permissions of a key at the hub grant
//	published.go         the rows that the published contract puts into the log
//	wire.go, figure.go   the types of the extended contract, parsed leniently; check.go checks what matters
//	answer.go            the forms in which a hub may write a quota or an error
//	Client               the calls of both contracts, with retries and a circuit breaker
//	Verifier             verifies signed events, which only trigger a pull
//	Schedule             the intervals and windows, which can change while a node runs
//	Windows              fresh, stale or expired, by the age of the last complete pull
//	Reconciler           on the leader, in the extended contract: pulls users and keys, proposes changes, reports usage, looks up unknown keys
//	devhub               a working HiveHub for development and tests
//
// Invariants: the hub's data becomes state only as a [Change], a [Poll] or an [Update] in the log; an older row never replaces a newer one
// ([UserRow.Supersedes]); a cursor moves only together with the rows of its page; a response about another tenant is an
// error; bodies, pages, queues and caches are bounded; the service key prints as "***"; no goroutine outlives Close or Run.
//
// It must never delay a client's request, except briefly for a key that no node has seen yet. It must never know who leads or
// how state is stored: it uses the interfaces [Machine] and [Proposer].
package hivehub
