// Package hubpoll is the leader's side of HiveHub's published contract, which consists of the calls of HiveHub's SDK. That
// contract has no feed of changes, so the leader reads users one at a time, and keys in one listing.
//
//	poller.go     [Poller]; what runs for one term
//	users.go      first sight of a user, polls of active and idle users, the rule for 404, new months
//	keys.go       first sight of a key at the gateway; generating and revoking keys
//	keylisting.go the listing, which brings the revocations, ends and permissions of all keys
//	unlisted.go   keys that the listing lacks
//	usage.go      rounds of usage reports, and why none is counted twice
//	report.go     one user's report
//	pacer.go      the one rate of calls, and how the kinds of calls share it
//	flights.go    lookups that concurrent requests share, and their bounds
//	recorder.go   collects answers into few log entries
//
// Invariants: every try of every call waits for the pacer; answers become state only through the log; a term keeps nothing that
// the next leader needs; nothing visits all users at once; a failed call for one user or key never stops the calls for others.
//
// It knows nothing of frontends or other nodes: api/admission/control connects it to them.
package hubpoll
