package command

// A feature level says what every node of a cluster can apply. A new cluster has the newest level of the release that created
// it. After an upgrade the level stays the same until the operator raises it (nexus upgrade finalize); until then the earlier
// release can still be used.
//
// What Apply decides may change only with the level: nodes of two releases apply the same log, and a new release applies old
// logs again.
const (
	// LevelFirst is the level of the first release.
	LevelFirst = 1
	// LevelSizedWrites adds ChangeTenant and GraphWrite.Size, and keeps idempotency keys for their full time after an
	// outage (idempotencyExpiry in package fsm).
	LevelSizedWrites = 2
	// LevelLargeWrites adds writes in parts.
	LevelLargeWrites = 3
	// LevelBoltRows adds rows in Bolt's form, which nodes send each other and which a write's command may hold.
	LevelBoltRows = 4
	// LevelSearch adds vectors as values, and vector and full-text indexes.
	LevelSearch = 5
	// LevelSegments moves the entries of the Raft log into segments, and adds read leases. Apply decides as before.
	LevelSegments = 6
	// LevelOperations adds what restores, imports and the operation of a cluster need, and more kinds of indexes and constraints.
	LevelOperations = 7
	// LevelStandby lets nodes keep local rate tokens and standby units of quiet tenants. Apply decides as before.
	LevelStandby = 8
	// LevelBounds adds SetDatabaseLimit and lifts the default limit of a database, has raft-boltdb write the stable store, and
	// begins a new series of usage reports after a restore or a recovery.
	LevelBounds = 9
	// LevelPublishedHub adds HubPoll, for HiveHub's published contract.
	LevelPublishedHub = 10
	// LevelAnalyzers gives new full-text indexes the second version of the analysers, adds LOAD CSV, and lets a
	// transaction's reads be repeated from the basis of their plans. Apply decides as before.
	LevelAnalyzers = 11
	// LevelRestoreInPlace adds PrepareRestore, SwapRestore and DiscardRestore, and the databases that they hide from a tenant.
	LevelRestoreInPlace = 12
	// LevelNarrowKeys adds keys that are bound to databases or a scope, derived keys, and callers with OAuth tokens.
	LevelNarrowKeys = 13
	// LevelCells adds the commands of cells, of their directory and of moves.
	LevelCells = 14
	// LevelProbes changes which join order the basis of a plan gives, for the reads of a transaction that the leader repeats.
	// Apply decides as before.
	LevelProbes = 15
	// LevelFreeNames adds the operation that frees an unused label, type or property key.
	LevelFreeNames = 16
	// LevelRaiseIDs adds the operation that raises the next ids of a database, for copies.
	LevelRaiseIDs = 17
	// LevelClusterTime adds entries with a clock reading, from which the cluster's time follows.
	LevelClusterTime = 18
	// LevelOneService changes how cells treat lost, diverged and retained tenants, and their usage (docs/specs/storage-format.md).
	LevelOneService = 19
	// LevelLargeBatches raises the limits on indexes and on the size of a message (docs/specs/storage-format.md).
	LevelLargeBatches = 20
	// LevelPlans adds plans that operators define, and a plan's limit on derived keys (docs/specs/storage-format.md).
	// It also adds full-text indexes with partitions or terms, and limits for the scopes of the agents' memory.
	LevelPlans = 21
	// LevelRestores lets the directory remember names and revoked keys, and a copy's records be a little larger than their source's.
	LevelRestores = 22
	// LevelCypher adds the settings cypher and isolation of tenants, and the third version of the analysers.
	LevelCypher = 22
	// LevelHubLimits lets the operator set what HiveHub leaves open, and gives a rate without a burst a default one.
	LevelHubLimits = 22
	// LevelAuditHandover says that every node can inherit audit records. Apply decides as before.
	LevelAuditHandover = 22
	// LevelExpectBackups adds ExpectBackups.
	LevelExpectBackups = 22
	// LevelDegrees says that every node plans with measured degrees, and with literals as parameters. Apply decides as before.
	LevelDegrees = 22
	// LevelTemporaryKeys deletes the keys of "nexus tenant each" when they have ended.
	LevelTemporaryKeys = 22
	// LevelPartialMonths deletes the past months of a returning tenant that lack its usage in other cells.
	LevelPartialMonths = 22
	// LevelBilledWhereRun says that no node bills a query that it has forwarded and that has failed. Apply decides as before.
	LevelBilledWhereRun = 23
	// LevelGuardedSwaps adds SwapRestore.Guard.
	LevelGuardedSwaps = 23
	// LevelKeyOrigins lets a service remember the keys of deleted tenants and its cells' former cluster ids, and an import give a new key for one that is taken.
	LevelKeyOrigins = 23
	// LevelLastingRevocations keeps tombstones of revoked keys and the last change of each tenant's status, and adds NoteStatuses,
	// AddTombstone and CopyDirectory.
	LevelLastingRevocations = 23
	// LevelCapture adds change streams, and CreateWithWrite.
	LevelCapture = 23
	// LevelGuardedSeeks lets a read that the leader repeats use an index for a condition with a guard.
	LevelGuardedSeeks = 23
	// LevelIndexOptions adds two settings of vector indexes, and the fourth version of the analysers.
	LevelIndexOptions = 23
	// LevelState adds the state records of databases, and the operation that sets one.
	LevelState = 23
	// LevelAuditLinksLast puts seq and prev at the end of the lines of the audit log.
	LevelAuditLinksLast = 23
	// LevelLargeValues stores large values apart from their records.
	LevelLargeValues = 23
	// LevelCopies adds PrepareCopy, SwapCopy and ChangeDatabase, and lets a move carry what a copy has replaced.
	LevelCopies = 23
	// LevelExpiry adds expiry rules, their state in a database's meta record, the cluster's pause, and ResumeExpiry.
	LevelExpiry = 23
	// LevelOutdatedValidations keeps the record of a key that HiveHub validated at a wrong time, as one whose lifetime is over. Neither
	// does a leader's wrong clock remove a record.
	LevelOutdatedValidations = 23
	// LevelIncompleteImports lets a cell that leaves its service delete the lost tenants whose import has not ended.
	LevelIncompleteImports = 23
	// LevelDatabaseIDs says that every node checks the id that a query expects of its database, and adds ChangeDatabase.Expected.
	LevelDatabaseIDs = 24
	// LevelRequestRecords adds RecordRequest, and the idempotency records of operators.
	LevelRequestRecords = 24
	// LevelOneCypher says that every node follows the same rules of Cypher, and has the fifth version of the analysers and
	// constraints on the type of a vector.
	LevelOneCypher = 24
	// LevelBatchedMigrations says that every node knows the cursor of a migration. Apply decides as before.
	LevelBatchedMigrations = 24
	// LevelHubSDK adds HubUpdate, and keys that HiveHub has generated.
	LevelHubSDK = 24
	// LevelTenantBounds bounds the events of all databases of a tenant together and what its copies have replaced, and judges a write
	// in parts by its result.
	LevelTenantBounds = 24
	// LevelMemoryMarks says that every node marks the entities and relations that the memory's tools write. Apply decides as before.
	LevelMemoryMarks = 24
	// LevelIdentities gives each tenant an identity and a record, and adds the commands of imports.
	LevelIdentities = 24
	// LevelRoles adds data roles, the keys that have one, and the pause of the roles that a swap changes.
	LevelRoles = 24

	// MinServedLevel is the lowest level at which a node serves. Only Apply knows the levels below it: a cluster that opens at one
	// replays its log, and is raised to this level through the log before it accepts a request.
	MinServedLevel = 23
	// FeatureLevel is the highest level that this program can apply. All changes of one release share a level.
	FeatureLevel = 24
)
