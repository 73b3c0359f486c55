// Package hubpoll is the leader's side of HiveHub's published contract, which has no feed of changes: everything is asked
// for, one user or key at a time.
//
//	poller.go    [Poller]; what runs for one term
//	users.go     first sight of a user, polls of active and idle users, the rule for 404, new months
//	keys.go      validation and renewal of the hub's keys
//	usage.go     reports of current totals
//	pacer.go     the one rate of calls, and how the kinds of calls share it
//	flights.go   lookups that concurrent requests share, and their bounds
//	recorder.go  collects answers into few log entries
//
// Invariants: every try of every call waits for the pacer; answers become state only through the log; the text of a key is
// held only until the hub has answered; a term keeps nothing that the next leader needs; nothing visits all users at once.
//
// It knows nothing of frontends, other nodes or permissions: api/control connects it to them.
package hubpoll
