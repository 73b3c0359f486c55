package main

// row is one bug and the test that catches it.
type row struct {
	// plant is what NEXUS_PLANT is set to: one name, or names that do harm together only.
	plant string
	// rule is the rule of docs/specs/protocol.md, or the subject, that the bug breaks.
	rule string
	// pkg is the test's package, from the repository's root.
	pkg string
	// test is the name of one test, or of one of its subtests.
	test string
}

// smallRule is the rule of the bugs whose tests are built with small thresholds (scripts/test/thresholds).
const smallRule = "thresholds"

// table is ordered by rule. Each comment describes the bug, and the situation in which it does harm.
//
// Two likely mistakes have no row. A write queue cannot refuse by an outdated quota, because write queues never refuse by quota (docs/decisions/replication.md).
// A constraint cannot be validated before its place in the write queue, because it is a member of a batch like any other write.
var table = []row{
	// Write queues and reads open with the election, not with the machine's own TermStart. Trigger: a new leader's first read with its apply
	// behind.
	{"term-start-skipped", "R1", "./raft", "TestLeadership_WaitsForItsOwnMachine"},
	// The library's VerifyLeader in place of our round among voters. Trigger: a learner present, the other voters cut off.
	{"verify-leader", "R3", "./raft", "TestRound_CountsVotersOnly"},
	// A voter enters a term while its promise lasts. Trigger: a transfer of leadership.
	{"promise-not-kept", "R3", "./raft", "TestLease_ATransferWaitsForThePromises"},
	// A voter that starts thinks it has promised nothing. Trigger: a restart and an election within one lease.
	{"promise-forgotten", "R3", "./raft/round", "TestLease_EndsBeforeAVoterLeavesTheTerm"},
	// A voter promises while it waits to leave the term. Trigger: reads that keep coming during an election.
	{"promise-while-leaving", "R3", "./raft/round", "TestLease_EndsBeforeAVoterLeavesTheTerm"},
	// A lease is counted from the answer, not from the question. Trigger: an answer that is long on its way.
	{"lease-from-answer", "R3", "./raft/round", "TestLease_EndsBeforeAVoterLeavesTheTerm"},
	// A damaged last append is dropped like a torn one. Trigger: a flipped byte in an acknowledged entry.
	{"damage-taken-for-torn", "R28", "./raft/logstore", "TestSegments_AFlippedByteIsDetectedOrHarmless"},
	// Raft-wal goes on after a truncation that failed. Trigger: a full disk, the same truncation again, a restart.
	{"truncation-not-undone", "R28", "./raft/logstore", "TestSegments_ATruncationIsRepeatedAfterAFullDisk"},
	// The log counts as committed up to the machine's index. Trigger: the archive reads while a former leader installs a snapshot.
	{"applied-taken-for-committed", "R24", "./raft", "TestEntries_AreOnlyCommittedOnes"},
	// The read index is what the leader's machine applied. Trigger: slow apply on the leader, a follower has shown more.
	{"read-applied", "R4", "./raft", "TestRead_IndexIsTheCommitIndexNotTheLeadersApplied"},
	// A read waits for the library's applied index. Trigger: entries are queued for the machine, not applied.
	{"raft-applied-index", "R4", "./raft", "TestRead_IndexIsTheCommitIndexNotTheLeadersApplied"},
	// A read joins a shared call that is sent already. Trigger: a read arrives while a call is under way.
	{"join-sent-round", "R4", "./raft/round", "TestGroup_ServesOnlyThoseWhoArrivedBeforeItWasSent"},
	// All databases share one write queue. Trigger: one tenant's write runs long; another tenant, and another database, write.
	{"one-global-lane", "R7", "./api", "TestScenario_LanesDoNotWaitForEachOther"},
	// Apply does not look at a command's base. Trigger: two databases of a tenant at its quota; a batch whose first write the other
	// database's use makes Apply refuse.
	{"base-check-skipped", "R8", "./fsm", "TestScenario_WhatStoodBehindARefusedWriteDoesNotLand"},
	// A built version is installed by its stamp, without its database. Trigger: two write queues with different writes and the same sequence.
	{"install-by-stamp", "R8", "./fsm", "TestRehearse_OfferIsInstalledOnlyInItsPlace"},
	// A constraint is made beside the write queue and takes no stamp. Trigger: it is applied between a batch's run and the batch's apply.
	{"ddl-beside-lane", "R8", "./api", "TestScenario_ConstraintTakesItsPlaceInTheLane"},
	// A version that a write queue built takes the place of one with an index that the node has finished meanwhile. Trigger: the build ends
	// between a batch's run and its apply.
	{"built-index-lost", "R8", "./fsm", "TestScenario_ABuiltIndexIsCarriedOver"},
	// Apply takes a command of another term than its entry's. Trigger: a batch left in the proposer's queue, 503 given, the node elected
	// again.
	{"term-check-skipped", "R8", "./fsm", "TestScenario_CommandOfAnEarlierTermIsRefused"},
	// A MERGE that found is answered before its batch is applied. Trigger: what it found was made by a write of the same batch, which
	// Apply refuses.
	{"answered-early", "R9", "./api", "TestScenario_WhatFoundARefusedWriteIsNotAnswered"},
	// Apply looks the kept id up after the base check. Trigger: request and retry computed on one version.
	{"kept-after-base", "R10", "./fsm", "TestScenario_IdempotencyKeyIsLookedUpBeforeBase"},
	// The leader does not look a key up before it runs. Trigger: a write that cannot run a second time, retried.
	{"kept-lookup-off", "R10", "./api", "TestScenario_RetriedKeyIsAnsweredByItsRecord"},
	// No table of keys in flight. Trigger: a retry waits for the same batch as its first attempt.
	{"in-flight-off", "R10", "./api", "TestScenario_KeyInFlightWaitsForTheFirst"},
	{"kept-after-base,kept-lookup-off,in-flight-off", "R10", "./api", "TestScenario_KeyInFlightWaitsForTheFirst"},
	// A keyed write that changed nothing leaves no record. Trigger: first attempt slow, retry answered, another client writes, first
	// attempt arrives.
	{"op-less-forgotten", "R10", "./api", "TestScenario_WriteThatChangedNothingIsRemembered"},
	// A write runs again at once when its outcome is unknown. Trigger: entry on a majority, its leader fell without learning so; no
	// client key.
	{"rerun-on-unknown", "R10", "./api", "TestScenario_EntryOnAMajorityWhoseLeaderFell"},
	// 503 at once when leadership is lost. Trigger: that of rerun-on-unknown, with the holder's apply behind.
	{"503-by-raft-term", "R10", "./api", "TestScenario_EntryOnAMajorityWhoseLeaderFell"},
	// A forwarded write is sent again without a refusal. Trigger: the way breaks while the first copy is under way; no client key.
	{"forward-again", "R10", "./api", "TestScenario_ForwardedWriteWhoseAnswerIsLost"},
	// A forwarded write is taken in whatever term the node leads. Trigger: it arrives when the node leads again, in a later term.
	{"forward-any-term", "R10", "./api", "TestScenario_ForwardOfAnEarlierTermArrivesLate"},
	// A snapshot at the holder counts as a later term only. Trigger: forwarder behind, term changes, a snapshot covers both entries.
	{"snapshot-unnoticed", "R10", "./fsm", "TestScenario_SnapshotAtTheHolderLeavesTheOutcomeUnknown"},
	// Who watches is told after the term is published. Trigger: write and TermStart applied in one go.
	{"watch-after-publish", "R10", "./fsm", "TestScenario_WatchIsToldBeforeTheTermIsPublished"},
	// A transaction's commit is answered 409 without asking what became of it. Trigger: its entry is on a majority, its leader falls
	// unanswered, the client commits again.
	{"tx-commit-409-though-applied", "R14", "./api", "TestTransactions_CommitWhoseAnswerIsLost"},
	// A commit goes on the newest version whatever changed in what it read. Trigger: clients move money among few accounts.
	{"read-set-unchecked", "R15", "./api", "TestTransactions_HistoryIsSerializable"},
	// A transaction that moves to the leader forgets what it has read elsewhere. Trigger: transfers through connections to all nodes.
	{"held-reads-forgotten", "R15", "./api", "TestTransactions_HistoryIsSerializable"},
	// A transaction with locks moves to a later version whatever changed in what it read. Trigger: transfers through all nodes.
	{"moved-unchecked", "R15", "./api", "TestTransactions_HistoryIsSerializable"},
	{"merge-forgets-ignored", "R15", "./api/txn/tx", "TestCommit_SeesWhatAnIgnoredNodeBecomes"},
	{"ends-unlocked", "R15", "./api", "TestReadCommitted_History"},
	{"statements-stay-behind", "R15", "./api", "TestReadCommitted_History"},
	// A free lock counts, although its holder has committed during the attempt. Trigger: a commit in the middle of a statement.
	{"last-holder-missed", "R15", "./api", "TestReadCommitted_LockCoversReads"},
	// A commit adds a relationship to a locked node. Trigger: the holder counts the node's relationships twice.
	{"commit-ignores-locked-ends", "R15", "./api", "TestReadCommitted_LockedNodeKeepsItsRelationships"},
	// MERGE takes no lock for the two ends of a relationship. Trigger: two transactions merge it in different words.
	{"merge-ends-unlocked", "R15", "./api", "TestReadCommitted_MergesOfOneRelationshipTakeTurns"},
	// No lock is ever taken. The histories stay serializable with it. Trigger: clients update one counter, and none may fail.
	{"locks-off", "R15", "./api", "TestLocks_NobodyFails"},
	// A rebase takes the numbers that the draft gave new labels. Trigger: another write has given the same number to another label
	// meanwhile.
	{"rebase-with-draft-ids", "R15", "./api/txn/tx", "TestCommit_BringsNamesNotNumbers"},
	// What a transaction looked for and did not find is not noted. Trigger: two look for the same thing, find nothing, and make it.
	{"absent-reads-untracked", "R15", "./api/txn/tx", "TestCommit_AbsentReadsConflict"},
	// A range that a transaction looked through, with an index or without, and found something in, is not noted. Trigger: two look at a
	// range, and each adds to it.
	{"ranges-untracked", "R15", "./api/txn/tx", "TestCommit_RangeReadsConflict"},
	// That a transaction searched in a vector or full-text index is not noted. Trigger: a text changes that another search would find.
	{"search-untracked", "R15", "./graph", "TestReadSet_NamesWhatDiffers"},
	// The version of the schema is not compared. Trigger: a transaction looks for an index, finds none, and one is made.
	{"schema-untracked", "R15", "./api/txn/tx", "TestCommit_SchemaReadsConflict"},
	// That a property exists is asked of new nodes, not of those that lose it or get the label. Trigger: random statements under random
	// constraints.
	{"existence-of-new-nodes-only", "R15", "./graph", "TestConstraint_AgainstBruteForce"},
	// The part of an index for STARTS WITH ends behind the letters of ASCII. Trigger: texts at the edges of prefixes.
	{"prefix-bound-short", "R19", "./graph", "TestIndex_SpansAgainstBruteForce"},
	// What is deleted or loses its label stays in a vector index. Trigger: random changes, and a search for the nearest of all.
	{"vectors-stay", "R19", "./graph", "TestDigest_AfterManyOperations"},
	// The relationships of two MATCH clauses must differ. Trigger: random graphs and queries, planned for invented statistics and
	// without any rule.
	{"merged-clauses-share-uniqueness", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A semi-join passes a node on for each of its matches. Trigger: random graphs and queries, planned for invented statistics and
	// without any rule.
	{"semi-join-repeats-nodes", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A join order starts at a variable-length relationship as at a single one. Trigger: random graphs and queries, planned for invented
	// statistics and without any rule.
	{"join-order-starts-at-a-path", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// The hash table of a MERGE misses what ON MATCH has changed. Trigger: random searches and batches, with and without rules.
	{"merge-table-misses-changes", "planner", "./graph/cypher/internal/differential", "TestChoicesOfTheRun_ChangeNoAnswer"},
	// A vector search that filters first returns nodes without the index's label. Trigger: random searches and batches, with and without
	// rules.
	{"prefilter-ignores-labels", "planner", "./graph/cypher/internal/differential", "TestChoicesOfTheRun_ChangeNoAnswer"},
	// A hash join finds one node for a value. Trigger: random graphs and queries, planned for invented statistics and without any rule.
	{"hash-join-first-only", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A Cutoff drops rows that only a later sort key tells apart.
	{"cutoff-drops-ties", "planner", "./graph/cypher/internal/differential", "TestPages_ChangeNoAnswer"},
	// The range for a page's cursor leaves out its own value.
	{"cursor-skips-ties", "planner", "./graph/cypher/internal/differential", "TestPages_ChangeNoAnswer"},
	// A projection waits for the sort that reads it.
	{"sort-key-postponed", "planner", "./graph/cypher/internal/differential", "TestPages_ChangeNoAnswer"},
	// A plan relies on an index that no longer has all nodes.
	{"incomplete-index-used", "planner", "./graph/cypher/internal/differential", "TestPages_ChangeNoAnswer"},
	// The neighbours of one node are intersected in the place of the next one's. Trigger: cycles on a graph with hubs.
	{"filter-of-another-node", "planner", "./graph/cypher/exec", "TestCycles_GiveTheSameRowsWithIntersections"},
	// A hashed IN is false where its list has a null. Trigger: random graphs and queries, planned for invented statistics and without
	// any rule.
	{"hashed-in-forgets-null", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A seek by a list of ids finds an entity twice. Trigger: random graphs and queries, planned for invented statistics and without any
	// rule.
	{"id-list-keeps-duplicates", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A pruned search comes back to its start along the relationship that it left by. Trigger: random graphs and queries, planned for
	// invented statistics and without any rule.
	{"prune-returns-over-one-relationship", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// Rows share a search for paths although its conditions read the row. Trigger: generated searches for paths.
	{"path-tree-shared-across-conditions", "planner", "./graph/cypher/internal/differential", "TestPathSearches_ChangeNoAnswer"},
	// A walk towards a known end gives up the paths of the greatest length. Trigger: generated searches for paths.
	{"path-bound-too-tight", "planner", "./graph/cypher/internal/differential", "TestPathSearches_ChangeNoAnswer"},
	// A counted branch uses a relationship of the row again. Trigger: random graphs and queries, planned for invented statistics and
	// without any rule.
	{"branch-takes-known-relationship", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A scan for the top rows ends after its best band of values, although that had too few rows.
	{"only-the-first-band", "planner", "./graph/cypher/exec", "TestSkipWorse_KeepsTheFirstRows"},
	// An aggregate takes the remembered number of another node that has the same place in the table.
	{"number-of-another-node", "planner", "./graph/cypher/exec", "TestRecurringNumbers_GiveTheSameSums"},
	// A scan before n.x = 1 skips the nodes with 1.0.
	{"screen-drops-equal-float", "planner", "./graph/cypher/exec", "TestLookAhead_KeepsWhatTheConditionsAccept"},
	// Two counted branches may begin with the same relationship.
	{"pair-shares-a-relationship", "planner", "./graph/cypher/internal/differential", "TestCounts_ChangeNoAnswer"},
	// NOT (a)--(c) rules a pair out once for each link.
	{"parallel-links-subtracted-twice", "planner", "./graph/cypher/internal/differential", "TestCounts_ChangeNoAnswer"},
	// The count of an OPTIONAL MATCH replaces the row's weight.
	{"optional-match-forgets-weight", "planner", "./graph/cypher/internal/differential", "TestCounts_ChangeNoAnswer"},
	// A grouped scan without a direction counts a loop twice.
	{"grouped-loop-counted-twice", "planner", "./graph/cypher/internal/differential", "TestCounts_ChangeNoAnswer"},
	// A variable that WITH passes on gets a new slot, which a moved condition reads too early. Trigger: generated queries.
	{"passed-variable-stale", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// The normal form separates a guard from the pattern. Trigger: a guard within OR, and no match.
	{"guard-detached", "planner", "./graph/cypher/internal/differential", "TestNormalForm_AddsNoErrorOfAGuard"},
	// A subquery runs before a condition that the written order checks first. Trigger: another join order.
	{"subquery-before-condition", "planner", "./graph/cypher/internal/differential", "TestJoinOrders_KeepConditionsBeforeASubquery"},
	// A condition raises its error before its guard. Trigger: generated queries.
	{"moved-condition-raises", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A row whose condition has failed is returned. Trigger: generated queries.
	{"moved-error-lost", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A branch counts a row whose condition has failed. Trigger: generated queries.
	{"moved-error-counted", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A seek raises the error of its value before its guard. Trigger: generated queries.
	{"moved-seek-raises", "planner", "./graph/cypher/internal/differential", "TestRewrites_ChangeNoAnswer"},
	// A sort key that repeats an item reads the column that took its name. Trigger: written cases; generated ones are rare.
	{"repeated-item-redefined", "planner", "./graph/cypher", "TestRun_Names"},
	// A named path is built after all merged clauses. Trigger: generated queries.
	{"path-filter-waits", "planner", "./graph/cypher/internal/differential", "TestJoinOrders_AreNotFarWorseThanTheWrittenOne"},
	// A join order trusts its guesses. Trigger: generated queries.
	{"selective-start-left", "planner", "./graph/cypher/internal/differential", "TestJoinOrders_AreNotFarWorseThanTheWrittenOne"},
	// An index walked for ORDER BY leaves out what lacks the property. Trigger: random graphs, with indexes and without.
	{"ordered-scan-loses-nulls", "R19", "./graph/cypher/exec", "TestQuery_OrderByIndexIsASort"},
	// An index of two properties is used where the second may be absent. Trigger: a graph in which half of the entities lack it.
	{"composite-misses-absent", "R19", "./graph/cypher/exec", "TestQuery_SameAnswerUnderEveryRule"},
	// An index on one type stands for a pattern of several. Trigger: random patterns by relationships, with indexes and without.
	{"relationship-index-first-type", "R19", "./graph/cypher/exec", "TestQuery_RelationshipIndexes"},
	// One record of many is not written. Trigger: the node starts again, and loading compares digests.
	{"skipped-record", "R18", "./fsm", "TestScenario_ASkippedRecordIsFound"},
	// Neither load nor scrub compares the records with their digest. Trigger: one property changed in a stopped node's store.
	{"digest-never-recomputed", "R18", "./fsm", "TestScenario_DamageIsFoundByLoad"},
	// The scrub skips a database in memory that came from the graph cache. Trigger: a record is damaged behind an intact image.
	{"image-never-scrubbed", "R18", "./fsm", "TestScrub_ChecksTheRecordsBehindAnImage"},
	// The checksums of an image are not compared. Trigger: a flipped bit in the file.
	{"image-unchecked", "R18", "./fsm", "TestCache_ADamagedFileIsReplaced"},
	// The vote of a node that found its own damage counts like any other. Trigger: two copies damaged alike.
	{"damaged-vote-wins", "R18", "./api/cluster/digest", "TestJudge_ByMajorityOfTheVoters"},
	// A majority of those who answered is enough. Trigger: one node silent, one of two damaged.
	{"majority-of-answers", "R18", "./api/cluster/digest", "TestJudge_ByMajorityOfTheVoters"},
	// A member that does not vote is not held against the majority. Trigger: a learner's copy is damaged.
	{"learners-uncompared", "R18", "./api/cluster/digest", "TestJudge_LearnersAreComparedAndDoNotCount"},
	// A write that a damaged record keeps from being applied stops the node. Trigger: the record of a cold database cannot be read.
	{"damage-stops-node", "R18", "./fsm", "TestScenario_ATornRecordStopsItsDatabaseAlone"},
	// A node takes another's store without the entries it has applied since. Trigger: the log goes on while the stream comes.
	{"adopt-without-log", "R18", "./fsm", "TestAdopt_MakesWholeWhileTheLogGoesOn"},
	// A running query does not look whether its database is still there. Trigger: a database and a tenant are dropped under long
	// queries.
	{"dropped-goes-on", "R20", "./api", "TestDrop_EndsWhatRuns"},
	// A key may use every function. Trigger: a key with all functions but the route's own, on every route.
	{"grant-unchecked", "LAW 5", "./api/rest", "TestDoor/Law5"},
	// A bound key finds every database. Trigger: another database in USE, a path or a parameter.
	{"binding-unchecked", "LAW 5", "./api/rest", "TestDoor/KeyBoundToADatabase"},
	// A derived key works without its parent. Trigger: the parent is revoked or rotated.
	{"parent-unchecked", "LAW 5", "./api", "TestDerivedKey_EndsWithItsTimeOrItsParent"},
	// A token that names a known key passes. Trigger: one token's signature under another's claims.
	{"token-signature-unchecked", "LAW 5", "./api/admission/oauth", "TestVerify_RefusesWithTheReason"},
	// Verified tokens stay cached when the keys change. Trigger: the issuer withdraws a key that has signed.
	{"token-outlives-its-key", "LAW 5", "./api/admission/oauth", "TestVerify_FollowsTheRotationOfKeys"},
	// A refusal leaves no record. Trigger: every kind of caller that a route refuses, on every route.
	{"denial-not-audited", "LAW 5", "./api/rest", "TestDoor/Law5"},
	// A sort does not look whether its query was ended. Trigger: a sort of many rows, its checkpoints counted.
	{"sort-goes-on", "R20", "./graph/cypher", "TestInterrupt_ASortHasCheckpoints"},
	// A read keeps the database that it found before it waited for its index. Trigger: a follower applies a swap while a read waits for
	// it.
	{"replaced-is-read", "R20", "./api", "TestRestoreInPlace_AWaitingReadSeesTheSwap"},
	// Apply accepts a write to a database that a restore has replaced. Trigger: a write that was computed before a swap follows it in
	// the log.
	{"replaced-is-written", "R20", "./fsm", "TestSwap_RejectsWritesComputedBeforeIt"},
	// The memory budget is not kept. Trigger: more tenants than fit are read in turn.
	{"never-evicted", "R21", "./fsm", "TestResidency_LeastRecentlyUsedGoFirst"},
	// A tenant is evicted although somebody uses it. Trigger: it was pinned long ago, others are used since.
	{"evict-pinned", "R21", "./fsm", "TestResidency_PinnedTenantStays"},
	// Apply makes a cold database resident by a write queue's offer. Trigger: evicted between rehearsal and apply.
	{"install-cold", "R21", "./fsm", "TestApply_ColdTouchesTheStoreOnly"},
	// The checkpoint is taken without a flush. Trigger: anything written since the last flush.
	{"checkpoint-without-flush", "R23", "./fsm", "TestScenario_SnapshotHoldsWhatWasApplied"},
	// The store is not compared with the newest snapshot before Raft starts. Trigger: a crash between closing the snapshot's sink and
	// restore.
	{"restore-check-skipped", "R24", "./fsm", "TestBeforeStart_RepairsACrashBetweenSinkAndRestore"},
	// No bug of its own: it makes a node die there. Trigger: an install.
	{"crash-before-restore", "R24", "./fsm", "TestBeforeStart_RepairsACrashBetweenSinkAndRestore"},
	// Only the log counts for how far the store may be. Trigger: a follower that installed is killed before its first append.
	{"refuse-after-install", "R24", "./fsm", "TestBeforeStart_HeadersAppliedCounts"},
	// A node that is drained goes on taking work. Trigger: a request comes after the mark.
	{"draining-takes-work", "drain", "./api", "TestMembers_Leave"},
	// A node is demoted with requests under way. Trigger: one is under way when the drain begins.
	{"drain-waits-for-nothing", "drain", "./api", "TestMembers_Leave"},
	// A space's keys do not name their tenant. Trigger: two tenants write the same ids, the node starts again.
	{"forget-prefix", "keys", "./fsm", "TestScenario_TenantsKeepTheirRecords"},
	// The client does not look at whom an answer is about. Trigger: a hub answers with another user's quota.
	{"hub-wrong-tenant", "HiveHub", "./hivehub", "TestClient_TriesAgainWhatMayPass"},
	// Nonces are not remembered. Trigger: a signed event comes a second time.
	{"hub-event-replayed", "R33", "./hivehub", "TestVerifier_TakesWhatTheHubSignedOnce"},
	// An event's signature is not looked at. Trigger: events that nobody signed, or with another body.
	{"hub-event-unsigned", "R33", "./api", "TestPlane_ForgedEventsAskNobody"},
	// A cursor moves wherever it stands. Trigger: an older page is applied behind a newer one.
	{"hub-older-page", "HiveHub", "./fsm", "TestHub_RowsMoveForwardOnly"},
	// Apply takes a user's limits and not its status. Trigger: a user is suspended while a write of its is on the way.
	{"hub-suspension-ignored", "HiveHub", "./fsm", "TestHub_SuspensionRefusesAtOnce"},
	// Any difference supersedes, not only a higher limit_version. Trigger: a page holds an older row behind a newer one.
	{"hub-older-row", "HiveHub", "./hivehub", "TestReconciler_OlderTwiceAndOutOfOrder"},
	// The hub's word brings a revoked key back. Trigger: a page tells of it without its revocation.
	{"hub-revived-key", "HiveHub", "./hivehub", "TestReconciler_KeysThatMustNotBeTaken"},
	// The hub keeps the report that came last. Trigger: reports out of order.
	{"hub-older-usage", "HiveHub", "./hivehub/devhub", "TestContract_UsageOfTheHighestSeqStays"},
	// Any secret proves the gateway. Trigger: a client sends the gateway's headers with a wrong secret.
	{"hub-gateway-unproven", "R33", "./api", "TestGateway_WithoutProofReachesNoTenant"},
	// The gateway's secret counts without TLS. Trigger: the right secret in plain text.
	{"hub-gateway-without-tls", "R33", "./api", "TestGateway_WithoutProofReachesNoTenant"},
	// A valid key in a request of the gateway takes precedence. Trigger: the operator's key is sent through the gateway.
	{"hub-gateway-operator", "R33", "./api", "TestGateway_HasOnlyThePermissionsThatTheOperatorSet"},
	// The listing does not revoke a key. Trigger: a key is revoked at the hub.
	{"hub-key-never-ends", "R33", "./scripts/test/simulation", "TestSimulation/tour_of_the_published_hub"},
	// A key that the listing lacks is revoked. Trigger: the hub comes up without its data.
	{"hub-unlisted-key-ends", "HiveHub", "./scripts/test/virtual", "TestPublished_AKeyEndsOnlyByItsOwnAnswer"},
	// A usage report is tried again like any other call. Trigger: the hub adds a report, and its response is lost.
	{"hub-reports-twice", "HiveHub", "./scripts/test/simulation", "TestSimulation/tour_of_the_published_hub"},
	// A round reads the hub's figures at once. Trigger: an election while the hub still works on a report.
	{"hub-report-not-delayed", "HiveHub", "./scripts/test/virtual", "TestPublished_ANewLeaderReportsNothingAgain"},
	// Reporting goes on although the last report has not shown. Trigger: the hub does not add reports.
	{"hub-report-not-awaited", "HiveHub", "./scripts/test/virtual", "TestPublished_ReportingStopsForAHubThatDoesNotAdd"},
	// Calls to the hub are not paced. Trigger: 1 000 users are active.
	{"hub-rate-ignored", "HiveHub", "./scripts/test/virtual", "TestPublished_ManyUsersStayWithinTheRate"},
	// A 404 suspends a user although the route answers for nobody. Trigger: the hub answers everything with 404.
	{"hub-404-believed", "HiveHub", "./scripts/test/virtual", "TestPublished_AnHoursOutage"},
	// Requests do not have their user's limits read again. Trigger: a user upgrades.
	{"hub-users-never-polled", "HiveHub", "./scripts/test/virtual", "TestPublished_AUsersLife"},
	// A report's whole count goes into the totals, not what it grew by. Trigger: a report comes twice.
	{"ledger-settled-twice", "ledger", "./tenancy/ledger", "TestApply_ALateReportOfADeadProcessCountsNothing"},
	// A report of an incarnation that is over is taken. Trigger: it comes after the next one's.
	{"ledger-late-report-counted", "R30", "./tenancy/ledger", "TestApply_ALateReportOfADeadProcessCountsNothing"},
	// A new incarnation is granted before the old one is settled. Trigger: kill, restart, grant.
	{"ledger-unsettled-replaced", "R30", "./tenancy/ledger", "TestApply_OldLeaseMustBeSettledBeforeANewGrant"},
	// What a power loss hides counts as unspent. Trigger: a lease closed as unknown.
	{"ledger-lost-forgotten", "R30", "./tenancy/ledger", "TestApply_LostUnitsAreEnforcedButNotBilled"},
	// A grant is not held against what is left. Trigger: two grants of nearly all.
	{"ledger-grant-unchecked", "ledger", "./tenancy/ledger", "TestApply_AGrantIsCutToWhatIsLeft"},
	// A lease's end is taken although it was renewed meanwhile. Trigger: the renewal stands between the leader's look and its word.
	{"ledger-renewed-lease-expired", "R30", "./tenancy/ledger", "TestApply_ARenewedLeaseDoesNotExpire"},
	// What a share loses is free before its node knows. Trigger: one tick takes from one and gives to another.
	{"ledger-share-moved-at-once", "ledger", "./tenancy/ledger", "TestApply_ShareReductionIsFreedOnlyAfterConfirmation"},
	// A node's word frees whatever share it has now. Trigger: the word comes late, after a new share.
	{"ledger-any-share-given-up", "ledger", "./tenancy/ledger", "TestScenario_ALateGiveUpDoesNotFreeANewShare"},
	// A node uses its share beyond its lease. Trigger: a request after the end.
	{"ledger-ended-share-used", "ledger", "./tenancy/ledger", "TestAllowance_ExpiresToItsMinShare"},
	// A process begins with a full bucket. Trigger: a restart.
	{"ledger-bucket-starts-full", "ledger", "./tenancy/ledger", "TestAllowance_StartsEmpty"},
	// A process begins with its local tokens ready. Trigger: a restart during a flood.
	{"ledger-local-starts-full", "ledger", "./tenancy/ledger", "TestLocal_ARestartAddsNoTokens"},
	// The lender keeps tokens that it recalled from an earlier process. Trigger: a restart during a flood.
	{"ledger-recall-outlives-process", "ledger", "./tenancy/ledger", "TestLocal_ARestartAddsNoTokens"},
	// A new lender reserves only the local tokens that it has allowed itself. Trigger: a node that is cut off with the old leader.
	{"ledger-earlier-leave-forgotten", "ledger", "./tenancy/ledger", "TestLocal_NewLenderReservesTheTokensOfAllNodes"},
	// Each round follows every tenant. Trigger: many idle tenants.
	{"meter-visits-all", "ledger", "./api/admission/meter", "TestRound_CostsNothingForIdleTenants"},
	// A node that starts does not read what earlier processes spent. Trigger: kills between two reports.
	{"meter-file-forgotten", "R30", "./api/admission/meter", "TestMeter_KillsLoseNothing"},
	// What can write is not charged at the frontend. Trigger: one call of every frontend.
	{"charge-skipped", "R13", "./api/rest", "TestLimits_EachDoorIsChargedOnce"},
	// A listed name is dialled wherever it leads. Trigger: the name resolves to loopback or a private network.
	{"load-address-unchecked", "LOAD CSV", "./api/query/loadcsv", "TestFetch_DialsOnlyAllowedAddresses"},
	// A string grows without a charge. Trigger: a long delimiter between many words.
	{"builder-uncharged", "memory", "./graph/cypher", "TestAmplifyingArguments_AreCharged/apoc.text.slug#01"},
	// A move goes on although a node has not confirmed the fence. Trigger: local reads at a source node that is cut off.
	{"cut-off-node-not-awaited", "cells", "./scripts/test/virtual", "TestCells_Fencing"},
	// A fenced tenant still takes writes. Trigger: a write after the seal.
	{"fenced-tenant-served", "cells", "./tenancy", "TestResidence_Model"},
	// A step does not compare its epoch. Trigger: a message of an earlier attempt arrives.
	{"late-step-applied", "cells", "./tenancy", "TestResidence_Model"},
	// The target serves as soon as the source is fenced. Trigger: the source rolls back.
	{"fence-taken-for-decision", "cells", "./tenancy", "TestResidence_Model"},
	// A tool that a key may not call is listed, and refused in other words than one that is not there. Trigger: any call without the
	// grant.
	{"mcp-tool-not-hidden", "LAW 5", "./mcp", "TestTools_Walk"},
	// Read_cypher runs whatever plan it is given. Trigger: a query that writes.
	{"mcp-reader-writes", "MCP", "./mcp", "TestReadCypher_NeverWrites"},
	// What a terminal obeys goes out as it is. Trigger: a text with U+0085 or a mark of direction.
	{"mcp-loud-answers", "MCP", "./mcp", "TestHostile_StaysHome"},
	// An append to the log is not synced. Trigger: a node loses power after it has acknowledged writes.
	{"log-not-synced", "durability", "./scripts/test/simulation", "TestSimulation/power_loss_after_writes"},
	// A snapshot's metadata is not synced. Trigger: a node loses power after it has truncated its log.
	{"snapshot-not-synced", "durability", "./scripts/test/simulation", "TestSimulation/power_loss_after_snapshots"},
	// The files of a received snapshot are not synced. Trigger: a node loses power after it has joined.
	{"received-snapshot-not-synced", "durability", "./scripts/test/simulation", "TestSimulation/power_loss_after_snapshots"},
	// The goroutine that resigns first asks for the free space. Trigger: the leader's mount hangs, statfs too.
	{"resigner-asks-disk", "R28", "./scripts/test/simulation", "TestSimulation/hung_mount_keeps_leader"},
	// The audit log's allowance counts as free. Trigger: clients read on a disk that a tenant has filled.
	{"audit-log-not-counted", "R28", "./scripts/test/simulation", "TestSimulation/audit_log_fills_disk"},
	// Invitations lack [backup]. Trigger: a node is replaced.
	{"invitation-omits-backup", "R32", "./scripts/test/simulation", "TestSimulation/replaced_node_stops_backups"},
	// A node that is drained hands nothing over. Trigger: it has written audit records.
	{"drain-drops-audit", "R32", "./scripts/test/simulation", "TestSimulation/drain_drops_audit_records"},
	// Beyond its threshold, a read set keeps only the label of a look-up. Trigger: another write changes the property.
	{"coarse-look-forgets-property", smallRule, "./api/txn/tx", "TestCommit_IsTheSerialRun"},
	// A restored cell publishes its tenants as if it knew them best. Trigger: a tenant was deleted or renamed since the backup.
	{"restored-cell-taken-for-current", "restores", "./scripts/test/simulation", "TestSimulation/restored_cell_revives_names"},
	// A rename only asks whether the name is free. Trigger: two cells ask at once.
	{"name-not-claimed", "restores", "./scripts/test/virtual", "TestCells_TwoRenamesAtOnceGiveTheNameToOne"},
	// The home answers for a name from its copy of a moving tenant. Trigger: the owner renames or deletes the tenant.
	{"copy-keeps-name", "restores", "./scripts/test/virtual", "TestCells_TheCopyOfAMoveKeepsNoNameAndNoUser"},
	// The name of one of the home's first tenants is free between its departure and its publication. Trigger: another takes it then.
	{"departure-frees-name", "restores", "./scripts/test/virtual", "TestCells_AMovingTenantKeepsItsName"},
	// A restore to a moment goes by the times of commands. Trigger: a fast clock was corrected, and cluster time is still ahead.
	{"moment-by-cluster-time", "restores", "./scripts/test/simulation", "TestSimulation/moment_after_corrected_clock"},
	// A copy in another cell takes its original's keys, and the home admits that. Trigger: a restore with --name and --cell.
	{"copy-keeps-keys", "restores", "./scripts/test/simulation", "TestSimulation/copy_in_other_cell_shares_key"},
	// A tenant's id serves as its identity. Trigger: the file of another service's first tenant.
	{"identity-is-id", "restores", "./scripts/test/simulation", "TestSimulation/file_of_another_tenant"},
	// --into takes any file. Trigger: that of another tenant, without --from-other-tenant.
	{"into-unchecked", "restores", "./scripts/test/simulation", "TestSimulation/file_of_another_tenant"},
	// --from-other-tenant also covers HiveHub's users. Trigger: one user's file for the tenant of another.
	{"other-user-allowed", "restores", "./scripts/test/simulation", "TestSimulation/file_of_another_tenant"},
	// An admission takes the file's word on a key. Trigger: it was revoked after the backup.
	{"admission-forgets-endings", "restores", "./scripts/test/virtual", "TestImport_ServesNoKeyThatAnotherCellHasRevoked"},
	// A name is free as soon as its tenant has given it up. Trigger: tokens name their tenants.
	{"name-reused-silently", "restores", "./scripts/test/simulation", "TestSimulation/tour_of_identities"},
	// A tenant that is lost with its cell gives up its name. Trigger: another tenant asks for it.
	{"lost-frees-name", "restores", "./scripts/test/simulation", "TestSimulation/tour_of_identities"},
	// An import ignores what the archive shows after its moment. Trigger: a revocation that the home never heard of.
	{"file-endings-ignored", "restores", "./scripts/test/virtual", "TestRestore_AKeyThatOnlyTheArchiveShowsAsRevokedStaysSo"},
	// An import has the status of its file. Trigger: the tenant was suspended after the export.
	{"file-lifts-holds", "restores", "./scripts/test/virtual", "TestRestore_OfADeletedTenantKeepsWhatWasRevokedAndSuspended"},
	// A merge takes the sender's word on whether a hold has ended. Trigger: the backup of a cell has a tenant that was resumed since.
	{"merge-forgets-endings", "restores", "./scripts/test/virtual", "TestCells_TheLaterOfASuspensionAndAResumptionHolds"},
	// A restored cell serves its tenants as its backup has them. Trigger: one was suspended since.
	{"restored-serves-unmerged", "restores", "./scripts/test/virtual", "TestCells_TheLaterOfASuspensionAndAResumptionHolds"},
	// Every tenant keeps its last name. Trigger: another has taken it after the backup of the home.
	{"contest-ignored", "restores", "./scripts/test/virtual", "TestRecord_ANameNeverReturnsToAnEarlierTenant"},
	// Only the present holders of a name count. Trigger: the later one has given it up again.
	{"former-holders-ignored", "restores", "./scripts/test/virtual", "TestRecord_ANameNeverReturnsToAnEarlierTenant"},
	// A deletion ends only the copy that it meets. Trigger: a restored home has an outdated one.
	{"deletion-ignored", "restores", "./scripts/test/virtual", "TestRecord_ADeletionAtARestoredHomeHolds"},
	// A copy has the identity of its original. Trigger: a copy beside it.
	{"copy-keeps-identity", "restores", "./scripts/test/virtual", "TestImport_ACopyIsAnotherTenant"},
	// Only the command asks the home about a sealed import. Trigger: the home is away until the command has given up.
	{"seal-not-repeated", "restores", "./scripts/test/virtual", "TestImport_IsFinishedByItsCellOnceItIsSealed"},
	// Only the beginning of an import asks whether the tenant is to come back. Trigger: another import and a deletion overtake it.
	{"admit-checked-at-begin", "restores", "./scripts/test/virtual", "TestImport_ThatWasOvertakenAtAnyRequestUndoesNoDeletion"},
	// A restored cell takes its copy for the tenant that the directory has there. Trigger: that was deleted and imported since.
	{"earlier-stay-served", "restores", "./scripts/test/virtual", "TestRecord_ARestoreBringsNothingOfADeletedStayBack"},
	// Every diverged copy is deleted. Trigger: a restored home has written to one.
	{"aside-always-dropped", "restores", "./scripts/test/virtual", "TestCells_KeepBothCopiesThatTookWrites"},
	// An import keeps a foreign id that is free here. Trigger: a restore has erased the tenant that had it.
	{"import-keeps-foreign-id", "restores", "./scripts/test/virtual", "TestImport_OfAFormerCellsTenantTakesNoIDThatARestoreHasSkipped"},
	// An import is admitted before its last piece. Trigger: the request to admit it comes too early.
	{"admit-unsealed", "restores", "./scripts/test/virtual", "TestImport_IsNotAdmittedBeforeItsLastPiece"},
	// A restored cell serves a half copy whose move has ended since. Trigger: a backup of the target during the move.
	{"serve-unsealed", "restores", "./scripts/test/virtual", "TestRestore_OfATargetServesNoHalfCopy"},
	// A restored home decides before its cells have reported. Trigger: one of them has imported the tenant since.
	{"admit-while-waiting", "restores", "./scripts/test/virtual", "TestImport_WaitsForTheCellsOfARestoredHome"},
	// The tenants of a removed cell are lost without asking the targets of their moves. Trigger: the home has not heard of the end of one.
	{"removal-forgets-moves", "restores", "./scripts/test/virtual", "TestCells_TheTargetOfAnUnreportedMoveIsAwaited/removed"},
	// A restored cell does not ask the targets of its moves. Trigger: likewise.
	{"restore-forgets-moves", "restores", "./scripts/test/virtual", "TestCells_TheTargetOfAnUnreportedMoveIsAwaited/restored"},
	// The home does not note the target of a move that it grants. Trigger: likewise.
	{"report-lacks-moves", "restores", "./scripts/test/virtual", "TestCells_TheTargetOfAnUnreportedMoveIsAwaited"},
	// A restored home ignores a cell that it knows only from another. Trigger: that cell has one of its tenants.
	{"unknown-cell-ignored", "restores", "./scripts/test/virtual", "TestCells_TheHomeWaitsForACellThatItLearnsOf"},
	// The directory takes the last publication instead of the one with the higher epoch. Trigger: a restored cell publishes.
	{"merge-takes-last-place", "restores", "./scripts/test/virtual", "TestCells_ARecoveredCellGivesUpWhatHasMovedSince"},
	// The former cell of a deleted tenant revokes its key without the home. Trigger: the tenant is imported elsewhere.
	{"deleted-kept-by-cell", "restores", "./scripts/test/virtual", "TestRevoke_OfADeletedTenantsKeyNeedsTheHome"},
	// A cell tells a restored home nothing of the tenants that have left it. Trigger: they have moved to the home.
	{"departed-record-dropped", "restores", "./scripts/test/virtual", "TestRestore_AHomeLearnsWhatASurvivingCellHasSeen"},
	// The home frees a name before the tenant's cell has given it up. Trigger: that cell dies during the rename.
	{"home-ends-old-name", "restores", "./scripts/test/virtual", "TestCells_ARenameThatFailsFreesItsName"},
	// An import overwrites a diverged copy. Trigger: the cell has also lost the tenant.
	{"import-displaces-copy", "restores", "./scripts/test/virtual", "TestRecord_ARestoredCellServesNoCopyFromBeforeAnImport"},
	// A revocation ends only the record of a key that HiveHub has generated. Trigger: that record is lost.
	{"gateway-forgets-endings", "restores", "./scripts/test/virtual", "TestRestore_ARevokedKeyOfTheHubEndsAtTheGatewayWithoutItsRecord"},
	// A restore to a moment repeats only the cluster's own deletions. Trigger: the tenant has moved first.
	{"moment-forgets-deletion", "restores", "./scripts/test/virtual", "TestRestore_ToAMomentKeepsWhatALostCellHasReported"},
	// Two tenants keep one key. Trigger: an import of an earlier release has given it to the second.
	{"shared-key-kept", "restores", "./scripts/test/virtual", "TestUpgrade_RevokesAKeyThatTwoTenantsStillShare"},
	// A fill above the limits swaps whatever the target holds, and discards that. Trigger: the target writes before the swap.
	{"fill-erases-writes", "restores", "./scripts/test/simulation", "TestSimulation/fill_above_limits_erases_write"},
	// A restored cell repeats only the revocations of its tenants' keys. Trigger: its own operator key was revoked after the backup.
	{"restore-revives-operator-key", "restores", "./scripts/test/simulation", "TestSimulation/restored_cell_revives_operator_key"},
	// A copy ends after its first piece, and nobody compares digests. Trigger: a source of several pieces.
	{"copy-ends-early", "copies", "./scripts/test/simulation", "TestSimulation/tour_of_copies"},
	// A swap ends the pause of what it brings in. Trigger: data in a copy becomes due.
	{"swap-resumes-expiry", "copies", "./scripts/test/simulation", "TestSimulation/tour_of_expiry"},
	// Expiry goes by the nodes' clocks. Trigger: they are years ahead.
	{"expiry-believes-clocks", "copies", "./scripts/test/simulation", "TestSimulation/tour_of_expiry"},
	// A write only raises the due time. Trigger: new data is due before the old.
	{"due-time-never-lowered", "copies", "./scripts/test/simulation", "TestSimulation/tour_of_expiry"},
	// The updates of some nodes get no event. Trigger: a mirror keeps the old value.
	{"event-lost", "changes", "./scripts/test/simulation", "TestSimulation/tour_of_changes"},
	// An answer has one of its events twice. Trigger: a mirror reads more than three.
	{"event-repeated", "changes", "./scripts/test/simulation", "TestSimulation/tour_of_changes"},
	// Nodes are deleted before their relationships. Trigger: DETACH DELETE.
	{"events-reordered", "changes", "./scripts/test/simulation", "TestSimulation/tour_of_changes"},
	// A move leaves the events behind. Trigger: a mirror that is behind when its tenant moves.
	{"move-drops-events", "changes", "./scripts/test/simulation", "TestSimulation/tour_of_changes"},
	// Every query is parsed and planned again. Trigger: the allocations of a read.
	{"plan-cache-off", "budgets", "./scripts/test/budget", "TestBudgets_Requests"},
	// Each command gets a log entry of its own. Trigger: the entries of concurrent creates.
	{"group-commit-off", "budgets", "./scripts/test/budget", "TestBudgets_Requests"},
	// The node is assembled without the read lease. Trigger: the peer calls of a strong read.
	{"read-lease-off", "budgets", "./scripts/test/budget", "TestBudgets_Requests"},
	// The node is assembled without the image cache. Trigger: the first read after a restart.
	{"image-cache-off", "budgets", "./scripts/test/budget", "TestBudgets_ColdLoad"},
	// The planner seeks in no index. Trigger: the hits of the query shapes.
	{"index-seeks-off", "budgets", "./scripts/bench/shapes", "TestBudgets_ShapeHits"},
	// A view that catches up misses one page of nodes. Trigger: a write to a node that is not among the first.
	{"view-skips-a-page", "views", "./graph", "TestView_EqualsANaiveStrip"},
	// Views are cached by their role alone. Trigger: two users with one role read on one node.
	{"view-key-without-attributes", "views", "./api", "TestRights_EachKeySeesItsOwnRows"},
	// A cached view keeps the rules that it was built with. Trigger: a denial after a read.
	{"view-outlives-its-rules", "views", "./api", "TestRights_EachKeySeesItsOwnRows"},
	// A swap leaves roles as they were in the backup. Trigger: a restore to before a denial.
	{"role-not-paused", "views", "./api", "TestRights_GoingBackPausesChangedRoles"},
	// A copy that replaces nothing keeps its roles active. Trigger: a database is dropped, and copied from a checkpoint.
	{"role-not-paused-after-drop", "views", "./api", "TestRights_ADatabaseThatComesBackIsPaused"},
}
