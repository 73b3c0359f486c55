package thresholds

// Threshold is a constant at which the product changes its method, but not its results.
type Threshold struct {
	// File has the constant Name, from the repository's root.
	File, Name string
	// Small is a value that ordinary tests cross.
	Small int
	// Beyond says what happens from that value on.
	Beyond string
}

// Table lists the thresholds. It has no limit at which the product refuses, as tests reach those with the real values, and no size
// that a format or the width of a type fixes.
var Table = []Threshold{
	// Read sets and transactions.
	{"graph/readset.go", "maxReadSpans", 2, "a whole index or property counts as read"},
	{"graph/readset.go", "maxReadNames", 2, "every new name conflicts"},
	{"graph/readsetpairs.go", "maxReadPairs", 2, "all relationships of the start count as read"},
	{"graph/readsetmarks.go", "shortList", 2, "a map finds the duplicates"},
	{"graph/lockkey.go", "keptRecentWrites", 1, "the list is dropped between statements"},
	{"api/txn/tx/serializable.go", "cheapReplay", 2, "a transaction stays on its version while its reads hold"},
	{"api/query/transaction/heldread.go", "maxReads", 2, "a transaction moves to the leader"},
	{"api/txn/lock/strict.go", "maxMissed", 8, "an attempt counts only if it has held its locks"},
	{"api/txn/lock/table.go", "largeMap", 2, "an emptied map is replaced"},

	// Parts and batches.
	{"graph/eventstore.go", "maxBundleBytes", 100, "the events of a write go on in another bundle"},
	{"api/txn/writequeue/set.go", "maxBatchJobs", 2, "a lane begins another batch"},
	{"api/txn/writequeue/set.go", "maxBatchBytes", 4 << 10, "a lane begins another batch"},
	{"raft/proposer/proposer.go", "maxEntryCommands", 2, "another log entry begins"},
	{"fsm/apply.go", "maxBatchBytes", 2 << 10, "the store's batch is committed"},
	{"fsm/ahead.go", "minAheadBytes", 1, "a follower looks for writes to compute ahead"},
	{"fsm/ahead.go", "minAheadOperations", 1, "another goroutine computes writes ahead"},
	{"fsm/layermerger.go", "mergeStepBytes", 512, "the merge of a large write pauses"},
	{"fsm/indexes.go", "maxInstallEntries", 8, "an index catches up outside the lock"},
	{"fsm/repair.go", "catchUpEntries", 4, "a copied store catches up outside the lock"},
	{"fsm/scrub.go", "scrubStepBytes", 1 << 10, "a recount pauses"},
	{"fsm/scrub.go", "scrubStepDatabases", 2, "a recount pauses"},
	{"api/transfer/batch.go", "stepStatements", 2, "an import begins another step"},
	{"api/transfer/batch.go", "stepMerges", 3, "an import begins another step"},
	{"api/transfer/keys.go", "lookupPage", 3, "an import reads another page of keys"},
	{"api/cells/publish.go", "routesTogether", 2, "a cell publishes in another call"},
	{"api/cells/examine.go", "holdingsScanned", 2, "the home compares in another call"},
	{"api/query/forward/relayvalues.go", "largeParameters", 32, "encoding parameters is scheduled like a query"},
	{"api/query/statement/parse.go", "longQueryBytes", 64, "parsing is scheduled like a query"},

	// Files and caches.
	{"raft/logstore/segments.go", "segmentBytes", 64 << 10, "the log begins another segment"},
	{"raft/logstore/cache.go", "maxCachedEntries", 4, "entries are read from the disk"},
	{"api/query/statement/prepare.go", "planCacheBytes", 256 << 10, "prepared queries are evicted"},
	{"fsm/cachestep.go", "blocksPerFlush", 2, "journals are flushed while an image is written"},
	{"graph/image.go", "imageBufferBytes", 256, "an image is written and read in pieces"},

	// Pages, lists and tables of a graph.
	{"graph/fields.go", "wideFields", 2, "a record may get a table of its fields"},
	{"graph/fields.go", "scansBeforeTable", 1, "a record gets a table of its fields"},
	{"graph/adjacency.go", "maxDelta", 2, "the delta of a page is merged into its base"},
	{"graph/edgelist.go", "maxListed", 8, "a node's relationships become a hub"},
	{"graph/hub.go", "maxLeafEdges", 4, "a leaf of a hub is split"},
	{"graph/packed.go", "maxInline", 32, "a record is stored outside the arena"},
	{"graph/slab.go", "maxSlabbed", 256, "a record gets its own allocation"},
	{"graph/digest.go", "maxCopiedBytes", 8, "a value is hashed in place"},
	{"graph/link.go", "minRadixSorted", 4, "a load sorts by digits"},
	{"graph/load.go", "recordsPerCompaction", 4, "a load compacts its pages"},
	{"graph/loadcount.go", "partPages", 1, "a load counts in another task"},
	{"graph/namefree.go", "maxSuspects", 2, "all names are checked for use"},
	{"graph/stringtable.go", "fewStrings", 2, "a table of names is hashed"},
	{"graph/schemacatalog.go", "manyIndexes", 1, "indexes are selected by property"},
	{"graph/schemaindexes.go", "headIndexes", 2, "indexes are kept in a tree"},
	{"graph/ends.go", "walkWidth", 2, "a walk extends another group of paths"},
	{"graph/cells.go", "maxCodedBytes", 4, "a value gets no code in its column"},
	{"graph/fulltext/page.go", "pageWords", 4, "a page of words is split"},
	{"graph/fulltext/writer.go", "knownAfter", 4, "a writer remembers words"},

	// Operators.
	{"graph/cypher/exec/branchruns.go", "runsAfter", 2, "a branch takes its relationships in runs"},
	{"graph/cypher/exec/branches.go", "rememberedAfter", 0, "a branch remembers every count"},
	{"graph/cypher/exec/cache.go", "hashedCountBits", 1, "remembered counts move to a dense table"},
	{"graph/cypher/exec/scangroups.go", "maxScanGroups", 2, "a scan passes its groups on, or gives them up"},
	{"graph/cypher/exec/columns.go", "minColumnNodes", 2, "a scan reads columns"},
	{"graph/cypher/exec/columnmemo.go", "maxMemoBits", 3, "a condition is evaluated for each node"},
	{"graph/cypher/exec/dynamic.go", "fewNames", 1, "dynamic labels are hashed"},
	{"graph/cypher/exec/hashlookup.go", "minHashedList", 2, "IN uses a hash table"},
	{"graph/cypher/exec/mergescan.go", "maxMergeTables", 1, "MERGE scans without a table"},
	{"graph/cypher/exec/mergescan.go", "writtenSlack", 1, "the table of a MERGE is dropped"},
	{"graph/cypher/exec/narrowedscan.go", "firstNarrowing", 2, "a scan looks for a narrower start"},
	{"graph/cypher/exec/pathpair.go", "maxAnchors", 1, "a search forgets earlier ends"},
	{"graph/cypher/exec/pathwalk.go", "scannedIDs", 2, "a path's relationships are hashed"},
	{"graph/cypher/exec/selectpaths.go", "fewTargets", 1, "one search serves all ends"},
	{"graph/cypher/exec/sort.go", "topSlack", 1, "a sort with a limit cuts its rows"},
	{"graph/cypher/exec/substring.go", "longString", 4, "a substring is copied"},
	{"graph/cypher/plan/degrees.go", "minMeasuredDegree", 2, "a plan follows measured degrees"},
	{"graph/cypher/plan/hashjoin.go", "minHashed", 2, "a join uses a hash table"},
	{"graph/cypher/plan/joinorder.go", "maxSearched", 5, "the join order is greedy"},
	{"graph/cypher/exec/recurring.go", "readsBeforeTable", 2, "an aggregate keeps the numbers of nodes"},
	{"graph/cypher/exec/recurring.go", "recurringPlaces", 4, "nodes share a place for their numbers"},
	{"graph/cypher/plan/topscan.go", "minSkipped", 2, "a scan with a limit skips by columns"},
}
