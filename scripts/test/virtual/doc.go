// Package virtual checks a whole cluster in virtual time: the nodes, their HTTP handlers and the dev hub run in one
// process, in a bubble of testing/synctest, where waiting takes no time.
//
// The tests:
//
//	TestHub_UpHalfOfTheTime   the hub is down half of the time at random, around the turn of a month: known tenants
//	                          do not notice, changes at the hub apply, and every admitted request is billed once
//	TestLimits_UnderFaults    a monthly and a rate limit on nodes that are isolated, killed, slow and with wrong clocks:
//	                          neither is ever exceeded, and in the end the month can be used up and is billed
//	TestCells_*               cells: joining, placement, moves, a home that is away, and faults at each step of a move
//	TestCheckpoint_*          a tenant copies a database, and goes back
//	TestExpiry_*              what expiry rules delete, refuse and spare
//	TestAudit_*               the audit log after drains and losses of nodes and cells
//	TestStall_*               the disk of a leader, of a single node or of all nodes stalls
//	TestCatchUp_*             a follower behind a slow link, and archives after an outage, catch up while clients write
//	TestOverload_*            overload slows a tenant down, and does nothing else
//	TestInterleavings_*       drawn transactions at read committed keep the laws of locks (scripts/test/interleave)
//	TestPublished_*           HiveHub's published contract, against the dev hub and an independent mock: a user's life, the
//	                          rate of calls, an outage, and wrong answers
//
// Time stops while a goroutine waits for anything outside the bubble or for a mutex. Files do no harm, but sockets
// would, so the nodes communicate through apitest.Network. Code that sleeps while it holds a contended mutex stops the
// clock, and the test hangs until its timeout shows where.
//
// `go test` runs 6 minutes of the hub and 1 of faults, `.ci/long models` 30 and 3, NEXUS_FULL=1 (`make virtual`) a day and 30 minutes.
// NEXUS_SEED repeats random choices, but not the order in which goroutines run.
package virtual
