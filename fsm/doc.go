// Package fsm is the replicated state machine. It applies committed Raft log entries to the store, and publishes the
// resulting state to readers as immutable snapshots.
//
// All nodes must reach the same state from the same log, whatever their clocks, their memory and their speed. So every decision that a
// client can see is made here, from the entry and the stored state alone.
//
// An example: a tenant may store 100 nodes, and has 99. Two of its databases each create one, and both writes enter the log. Every node
// applies the first and refuses the second with the same quota error, whether or not it has either database in memory.
//
// # Overview
//
//	Open, Load            open the store; tenants, keys and databases are read while Raft elects a leader
//	DryRun                applies a write in memory before it is proposed; a panic becomes the query's error (R12)
//	Encode, Pack          encode commands for proposing, within the cluster's feature level (package command)
//	ApplyBatch            skips entries that are already applied; passes each command to a component of batch (apply.go)
//	 ├ computeAhead       on a follower, first computes the writes of different databases in parallel (ahead.go)
//	 ├ writes             checks tenant, database, idempotency key, term, base version and quotas, then writes records
//	 ├ parts              stages one part of a large write, invisible until the last (multipart.go, layers.go)
//	 ├ tenants, keys, …   update the registry and the cluster (tenants.go, keys.go, databases.go, members.go, cluster.go)
//	 ├ restores           prepares databases that their tenant does not see, and swaps them in (restores.go, copies.go)
//	 ├ cells, moves, …    keep the service's cells, a tenant's moves, and the home's directory (cells.go, moves.go, directory.go)
//	 ├ imports            fills a hidden tenant, and admits it under its identity (imports.go, admission.go, identities.go)
//	 ├ records            merges what the service knows of each tenant: its names, suspensions and keys (record*.go)
//	 ├ streams            trims the events of change streams (streams.go)
//	 ├ ledger             updates the usage ledger by the rules of tenancy/ledger (StateMachine.Ledger)
//	 ├ hub, billing       turn HiveHub's users and keys into tenants and API keys, and usage into reports (hub*.go)
//	 └ commit             stores data, index and term atomically; then publishes versions, watch outcomes and the index
//	Pin                   returns a database's applied version, loading it on first use and preventing its eviction
//	Writable              is like Pin, but also waits for the indexes that constraints need
//	Snapshot, Restore     stream store checkpoints, which are verified before CURRENT points at them (R23–R25)
//
// # Components
//
// StateMachine applies the log and owns the store. Each component owns its own state, and is reached by the method of
// StateMachine with its name:
//
//	GraphCache    loads, pins and evicts databases within the memory budget (R21)
//	Cache        keeps images and journals of large databases on disk, from which GraphCache loads them quickly
//	Indexer      builds indexes in the background (R19)
//	LayerMerger  merges the store layers of multi-part writes in the background
//	Reclaimer    removes deleted data from the store, the snapshot and the images
//	Integrity    compares digests, scrubs records and restricts damaged databases (R18)
//	LedgerFeed   reports which tenants' accounts and usage have changed
//	Feed         reads the events of change streams, and wakes their readers
//	Watches      tells waiting requests the outcome of their commands (R10; watchtable.go)
//	Tap          collects a tenant's changes for the source of a move
//	Offers       caches dry-run results for Apply
//	Features     reports what the cluster's feature level allows (R17; featurelevel.go)
//
// # Databases in memory (R21)
//
// Queries run on databases in memory. A database is loaded on first use, from its image in the cache or else from its
// records. A node loads nothing at its start, but a follower loads what its leader has in memory, as far as that fits
// (R22).
//
// When memory is needed, whole tenants are evicted, the least recently used first, until the rest is within memory.budget.
// If part of a tenant could be evicted, its own requests would evict each other's databases. Applying a write does not
// count as use. A tenant is pinned until the last row of a read, the last answer of a batch, and the end of a transaction
// or an index build, unless that is one beyond maxPinnedBuilds.
// Old versions that slow clients hold count as the memory of their queries (api/txn/running). Columns count
// towards the budget from the end of the request that made them, and are dropped if they do not fit, and before their
// tenant is evicted.
//
//   - If everything in memory is pinned, a load waits until the request's deadline, and the request then gets OVERLOADED.
//   - If a tenant's databases together exceed the budget, the request gets DATABASE_UNAVAILABLE with both sizes. Another
//     node may have a larger budget.
//   - Once a tenant takes 7/8 of the budget, the leader refuses writes that add data with OVERLOADED. The last eighth keeps
//     the tenant loadable, so that it can be read and reduced.
//   - The prepared databases of a restore in place must fit beside the live ones, but the live ones need no room for them.
//     Replaced databases leave memory after 5 s, or before any tenant is evicted.
//
// Apply never depends on memory. A write to a database that is not in memory goes to the store only, and produces the same
// bytes. It may trust the leader's checks of constraints, because it is applied to exactly the version on which they were
// made (R8).
//
// A load reads a snapshot of the store while the log goes on. Writes that are applied meanwhile wait in a queue of 32 MiB,
// and are applied at the end. If the queue overflows, the load starts again, and after four attempts it holds up the log. A
// load reserves the estimated size, and gives up if the database turns out to exceed the budget. A request that ends during
// a load is answered at once, and the load goes on for later requests.
//
// The size of a cold database is estimated from its counts, and can be several times too high or too low. So a tenant's
// cold databases are loaded before a write or an index is refused because of them. They are also loaded in the background
// once eight times their estimates would not fit beside a write.
//
// An index counts from its definition on, even while it is being built, so CREATE INDEX is refused if the result would not
// fit. If a write fits only without the estimate of a search index that is being rebuilt after a load, it waits up to five
// seconds for that build, and then gets OVERLOADED. A load never takes a tenant above the budget. If a search index of
// another of the tenant's databases is in the way, the tenant is evicted, and that database loads without the index. While
// a query or a transaction pins the tenant, such a load gets DATABASE_UNAVAILABLE.
//
// Before Raft starts, the machine reads only the cluster, its clock and its members. Until Load has read the rest, Apply
// waits and the node answers nobody. So a node with ten thousand tenants starts about as fast as one with ten.
//
// # The cache
//
// The cache has an image and a journal (internal/imagefiles) for each database of at least 512 KiB, in cache/ of the data
// directory. A smaller database loads quickly enough from its records. The cache is not replicated, and commands that open
// a stopped node do not use it.
//
//   - An applied write is appended to the journal within about a second, whether the database is in memory or not. At most
//     32 MiB wait for that on a node.
//   - A load replays the journal up to the store's stamp, and uses the result only if its counts, digest, names, schema and
//     state equal the store's. It does not read the records, so the scrub checks them although the database is in memory.
//   - A new image is needed if there is none, if it lacks an index, or if replaying the journal would take half as long as
//     reading the image.
//   - A needed image is written when its database has been unchanged for 2 s, or else after 10 s, in both cases at an
//     average of at most 1 MiB a second for one database. Images are also written at an eviction, and for up to 5 s when
//     the node stops. Evicted versions that wait for that take at most 128 MiB beyond the budget. A cold database of up to
//     128 MiB gets a new image from its two files.
//   - A search index that does not fit beside the estimates of the tenant's other databases is left out of a load, and
//     built in the background. The build loads those databases to measure them before it fails. If the whole image does not
//     fit, the load reads the records.
//
// Both files of a database are removed in these cases, after which a load reads the records:
//
//   - The journal has a gap, as after a write in parts, a restore in place or a snapshot from the leader.
//   - The journal is so long that the records would load faster, or its replay has cost about four loads of the records
//     because it copies or analyses large entities again and again.
//   - A checksum is wrong, or a file is short or missing.
//   - Erasure runs, and the journal has done more than create entities. After such writes a database therefore gets a new
//     image once it has been unchanged for five minutes.
//   - The database or its tenant is deleted. After a start, the removal takes up to a minute, because the log may still
//     bring the store up to an image.
//   - Less than three times the reserve is free on the disk. No image is written then.
//
// # Corruption (R18)
//
//	digestmark.go       nodes compare database digests at a DigestMark command; a minority stops serving the database
//	scrub.go            verifies the records of databases that are not in memory, or came from the cache
//	lostdatabase.go     a corrupt record prevents a write: only that database stops on this node
//	unreadablestore.go  the system space is corrupt: entries are skipped and requests rejected
//	repair.go           replaces the store with another node's, at the same log index
//	skipped.go          a malformed command is skipped by every node, and reported
//
// # Invariants
//
//   - The results and records of Apply depend only on the log and the store (LAW 4). They do not depend on how entries
//     are grouped into batches, or on which databases are in memory.
//   - A rejected command changes no data.
//   - A name resolves only to a live database, and only those count as usage. A retained database never changes.
//   - A cached dry-run result is used only for the same database, base version and stamp.
//   - The databases in memory stay within the memory budget, unless pinned tenants exceed it.
//   - The behaviour of Apply changes only with the cluster's feature level. An entry that only a newer release can
//     decode stops the node with an error that names its index.
//   - Locks are acquired in this order: StateMachine.handles, the scrubber's lock, StateMachine.apply, then any other.
//
// This package must not depend on Cypher, client protocols, the system clock, or which node is the leader.
package fsm
