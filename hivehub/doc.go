// Package hivehub is the client of HiveHub, the control plane that manages users, plans, quotas and API keys, and bills usage.
//
// A walk:
//
//	database.go, accesskey.go   the calls of the published contract, which are those of HiveHub's SDK; api/admission/hubpoll makes them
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
// An example: HiveHub lowers a user's quota. The leader learns that with its next pull, and proposes the new row. Every node enforces the
// quota once it has applied that entry. While the hub cannot be reached, the nodes go on with the last row, so no request waits for the hub.
//
// Invariants: the hub's data becomes state only as a [Change], a [Poll] or an [Update] in the log; an older row never replaces a newer one
// ([UserRow.Supersedes]); a cursor moves only together with the rows of its page; a response about another tenant is an
// error; bodies, pages, queues and caches are bounded; the service key prints as "***"; no goroutine outlives Close or Run.
//
// It must never delay a client's request, except briefly for a key that no node has seen yet. It must never know who leads or
// how state is stored: it uses the interfaces [Machine] and [Proposer].
//
// # The client
//
// docs/specs/hivehub.md lists the calls. A call has three attempts of hivehub.timeout each, with pauses of 100 and 200 ms
// and a jitter of half. Only 5xx responses, timeouts and network errors are retried. Redirects are not followed, so the
// service key goes to one address only. Bodies have at most 1 MiB in both directions, except the listing of keys. One
// invalid row does not invalidate the rest of its page.
//
// The calls of the published contract are paced, and have no circuit breaker. In the extended contract, the breaker opens
// after five consecutive failed attempts, and lets one attempt through after 5 s. Any response of the hub, even a 4xx,
// shows that it is up. A call whose own deadline has expired counts neither way. A 400, 404, 410 or 422 for the id of a key
// counts only if GET /health then succeeds, and is otherwise [ErrServiceUnavailable].
//
// Each error has one of the SDK's kinds: [ErrAuthentication] (401, 403), [ErrNotFound] (404), [ErrQuotaExceeded] (402,
// 429), [ErrValidation] (409, 422), [ErrBadRequest] (other 4xx), [ErrServiceUnavailable] (502 to 504, or an open breaker),
// [ErrHTTP] (other 5xx, 3xx, or no response), [ErrSerialization], [ErrConfiguration] or [ErrUnknown].
//
// # The reconciler
//
// Every 10 s, give or take a fifth, the [Reconciler] pulls the changed users and then the changed keys, page by page. If
// the hub does not know the cursor, the pull starts from the beginning, which changes no known row. The time of a complete
// pull enters the log only if the recorded time is older than a third of hivehub.fresh, which by default makes one entry
// every 20 s.
//
// A row with neither a plan nor limits is an error. A known user then keeps the last known limits, and takes only the row's
// status, if it has one. "nexus doctor" reports this until the hub sends a usable row for that user, or the leader changes.
//
// When billing periods end, each pull looks up 100 of the affected users. As long as their new periods do begin, the next
// pull follows at once, so changes of users and keys never wait behind the change of month. Usage is reported every 60 s
// and at the end of a period, at about 250 calls a second. A report that is not accepted stays in the outbox.
//
// A key id that the cluster does not know is looked up at the hub, and concurrent requests with the same id share one
// lookup. If the lookup fails or takes more than 300 ms, the request gets NOT_READY. An id that the hub does not know
// either is not looked up again for 60 s. The cluster makes at most 20 lookups a second, and each node sends its leader at
// most 5 a second. Beyond those rates a request gets 401, or 503 if the node's last lookup has failed.
package hivehub
