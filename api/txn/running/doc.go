// Package running tracks the queries in progress on a node, and shares the node's concurrency, memory and processor time
// fairly among their tenants.
//
// A slot is the right to be in progress. The node and each tenant have a fixed number of them; further queries wait in
// their tenant's queue.
//
//	Table.Begin     gives a query a slot, at once or after queueing, or fails with ErrFull
//	Query.Pace      is called at the evaluator's checkpoints: it records progress, charges memory, and makes a long
//	                query wait for its next time slice
//	Query.Block     releases the slot while the query waits for locks
//	Table.Kill      cancels a query by its number
//	Table.Watch     cancels queries whose tenant, database or API key has been removed or restricted (R20)
//	Query.End       releases the slot, and bills the processor time
//	Table.Load      does the same for all other work for a tenant, without a slot: a request's body, parameters and
//	                response, a read of changes, a list of migrations, the rest of a write in its write queue
//	Load.AwaitClient marks the waits for a slow client, which are not processor time, and ends them after a cancellation
//	Table.Retain    accounts for memory that outlives a request
//
// Invariants: slots, queues and slices are bounded; a waiting query still notices its deadline, a kill and the
// revocation of its key; the cause of a query's context is the reason why it was cancelled.
//
// The package never sees a query's parameters or rows. It reveals a query's text only to the API key that sent it.
//
// # Bounds
//
// A tenant may have 256 queries in progress on a node, and 256 more waiting. Further queries get OVERLOADED. A node has
// 1,536 slots, and gives a free one to the tenant that has the fewest. A tenant's request bodies of more than 1 MiB are
// read at 64 MiB a second. A body or a message of Bolt that consists of tiny chunks is read much more slowly.
//
// The memory of all queries follows from memory.budget. When it runs out, queries of the tenants that hold more than an
// equal share end with OVERLOADED, and so do their requests (loadend.go). That memory is what the evaluator estimates at its checkpoints, plus large bodies,
// parameters, buffered answers and whatever outlives a request (docs/specs/reclaiming.md#what-outlives-a-request). A query
// whose client reads slowly keeps its version of the graph. What later writes have replaced of that version is estimated
// once a second, and counts as the query's memory.
//
// # Time slices
//
// A time slice is the right to use one processor for up to a millisecond, and there is one for each processor
// (scheduler.go). Evaluating a query and decoding a large request need one.
//
//   - A query runs for its first 100 µs without a slice (evaluation.go). Most queries end within this head start, and
//     waiting would cost more than they do.
//   - A tenant's head starts may take 50 ms at once, and an eighth of the processors in the long run (credit.go). Beyond
//     that its queries wait for a slice before they begin, so a flood of short queries gets no more time than a long query.
//   - A tenant has at most two head starts for each processor at a time, because their cost is known only when they end.
//   - A query's first slice ends at the first checkpoint after 250 µs. A later one lasts a quarter of the time that the
//     query has had, between 100 µs and 1 ms. So equal queries end together, and nobody waits long for the next slice.
//   - Tenants are served in deficit round robin: each earns 1 ms a round, and pays for the time that it held slices. All
//     get equal time, however many queries they have and however far apart their checkpoints are.
//   - Within a tenant, a query waits while the others have two rounds of slices as long as its own. So a short query passes
//     long ones, a late one catches up, and none starves.
//   - For a second after a short query ran beside other tenants' long ones, slices last at most 250 µs, and one slice is
//     held back unless it is the only one. A request also needs a processor to arrive and to be answered.
//   - A slice without a checkpoint for 50 ms is taken back, since its query is waiting for a client.
//
// The operating system's priorities are not used. A garbage collection waits for every thread, so one thread of low
// priority would hold up the whole node. Instead exec.Throttle makes a query pause for 50 µs in each millisecond after its
// first 20 ms, so that a thread that woke up on its processor runs at once. Background work, such as an index build, sleeps
// 5.5 ms after each 0.5 ms of work. Unless the environment sets GOMAXPROCS, a node runs two more goroutines at once than it
// has processors. They serve the network and the log while all slices are held. Nodes that share a machine do not know of
// each other's slices.
//
// # Loads and billing
//
// A [Load] covers a tenant's work outside a query: enlarging the buffer of a large request, decoding a request, preparing a
// query that is not cached, reading changes, audit records or a schema, checking migrations, a copy, a large commit, and a
// batch of expiry. It uses the same memory limit and time slices as a query. It is listed while it has or awaits a slice,
// or waits between two queries. It stops when it is killed, its client leaves, its key ends or its tenant is suspended. The events, the dry run and the
// encoding of a write run in the slices of its query.
//
// Every slice is billed as compute_ms, whatever the outcome, except the slices of expiry. The first build of a new index is billed
// too, by the node that ran its statement. It takes turns with other tenants' builds on one goroutine, and DROP INDEX ends it.
// Storing and applying a write take no slices, and are billed by the write's size (api/txn/writequeue/bill.go). Loading a cold database
// with its indexes, and moving bytes over the network, take no slices and are not billed as time.
//
// A write pauses within the update of a search index, even within one text. A node that applies it leaves what takes more than half a
// second to the background (graph/indexbehind.go).
//
// scripts/test/bounds checks this for every route, procedure and tool, so a new route needs an input there. A rule in
// scripts/test/lint lists the files that may open a database, read its events or parse Cypher, each with the query or load
// that accounts for it.
//
// # Charging memory
//
// Callers charge memory before they allocate it:
//
//   - A string, list or map that a function builds is charged by its builder before it grows (fn.TextBuilder, and items,
//     entries and bag in package apoc).
//   - A substring of 512 bytes or more is copied and charged, unless it is nearly as long as the whole string, which it
//     would otherwise keep in memory.
//   - A regular expression is charged by its length, its Unicode classes, its size with counted repetitions written out,
//     and the copies of its classes in a one-pass matcher (graph/internal/regexcost). A match that backtracks starts with a
//     stack of 65,536 slots, and is charged for each larger stack.
//   - A full-text query is charged 128 bytes for each byte of its text, and then for readers, positions and hits as the
//     search allocates them.
//   - The index entries of one entity count as the query's memory while they are built, if they take 1 MiB or more
//     (graph/indexcost.go). Afterwards they count as the database's.
//   - A query is charged 320 bytes for each variable as the binder declares it. A text of 16 KiB or more is also charged 96
//     bytes for each token before it is parsed.
//   - The text and the tree of a plan for EXPLAIN or PROFILE are charged four times as they grow.
//   - An MCP message is charged five times its size. The SDK has no checkpoints, so it gets at most 1 MiB. Larger arguments
//     of a tool are cut out, and decoded in time slices. Each of their values is charged as it is decoded.
//   - The memory's tools are charged for the parts of their plans (mcp/memory/cost.go), and for a statement's parameters until the call ends.
//   - An event is charged twice by its write before it is appended. A reader is charged for the event's records, and then
//     for each property or key before it decodes that.
//   - An entity of more than 8 KiB is charged the size of its decoded properties (graph.DecodedBytes) before a row, an
//     export or properties() decodes them. The memory's tools and the notes on empty results read through graph.Reserving, which asks for that.
//   - All rows, of reads and of writes, are encoded by one answer.Encoder, whose checkpoints follow the items and records that it
//     reads. An encoded row of more than 64 KiB is charged twice the size of its buffer, which grows by doubling, until the query
//     ends. This counts for the node's memory, and not for the query's limit.
//   - The rows that a write returns are charged the size of their buffer, from 64 KiB on. The charge begins before the
//     write has an effect, and lasts until the query ends.
//   - A row of 16 KiB or more that another node has computed is charged three times on a follower, until the request ends.
//     A node that relays Bolt to another cell charges one row at a time, twice.
//   - A write of 256 KiB or more to an HTTP client, or a summary of that size over Bolt, is charged twice more once it has
//     waited for 100 ms. A node that is short of memory aborts the largest such writes of a tenant above its share.
//   - An answer over RPC is charged twice as it is encoded, from 32 KiB on. While it waits for its client, other tenants'
//     need for memory can close its connection.
//   - An export is charged twice the escaped texts of its largest entity and of all names in the database, and once the statements
//     of its schema.
//   - A record of an import is charged by its characters, punctuation most, as they go to the parser. The largest record so
//     far counts.
//
// TestAmplifyingArguments_AreCharged calls every function, aggregate and procedure with arguments of 16 KiB or 8,192 items
// whose product is hundreds of megabytes. A second test does so for every form of the full-text syntax. A query fails these
// tests if the heap grows by more than three times its charges plus 16 MiB, or if it uses 300 ms of processor time between
// two checkpoints. ".ci/long models" tries each argument and a sample of pairs, and "make amplify" tries all pairs.
//
// # Listing and ending queries
//
// GET /admin/queries shows each query's tenant, key, permission, database, state, age, rows and memory. The text and its
// structure belong to the tenant and may contain data, so the list has a fingerprint instead: the first 8 bytes of an HMAC
// over tenant and text, keyed from the cluster secret. A tenant's text has the same fingerprint on every node, and cannot
// be found from it by guessing.
//
// A query ends when it is killed, reaches a limit, or loses the right to run (R20). The evaluator notices that at every
// step, and sorts, percentiles and text matching check for it while they work. Checkpoints, which count memory and renew
// time slices, come about once a millisecond. The wait for a slot or a slice counts towards the query's time limit. A write
// that ends while it is being computed has no effect, and one that is already in the log is answered with UNKNOWN_OUTCOME.
package running
