// Package graph is the property graph: immutable versions, private drafts, and the application of changes.
//
// Readers must never wait for a writer, and a write must cost little more than what it changes. So versions are immutable, and share their pages.
//
// An example: a query reads version 7 while a write sets a property of node 5. The write's draft copies the page of node 5, and the path to
// it, and records one operation. Version 8 shares all other pages with version 7, in which the query still sees the old value. A follower
// applies the operation to its own version 7, and reaches the same digest.
//
// Overview: Load builds a [Graph] from a database's records, a version that any number of goroutines can read without a
// lock. NewDraft creates a private version on top of it. The draft's methods change pages that the draft owns, copying each
// page of the base once, and record what they did as operations. Graph() freezes the current state: later writes copy again,
// so readers never see a page change. Changes() returns the operations with their own string table. Apply applies them to the
// version for which they were made, or to the stored records if the database is not in memory. It returns an Output: the next
// version, its Meta with exact counts, size and digest, and the records to write. WriteTo writes them into a store batch.
// Drafts, Apply and Load all change entities through the same type, mutation, so memory, disk and digest cannot diverge.
//
// Memory follows live data: before a version is frozen, the pages that were written are removed, trimmed or merged (compact.go).
// Draft.FreeUnusedNames does the like for labels, types and keys (docs/specs/reclaiming.md).
//
// There are three kinds of constraints. Uniqueness is checked by each write, with the constraint's index. Existence, which is
// also part of a key constraint, is checked at the end of a statement (Draft.Check), a replay, applied changes or a load: only
// entities that lacked a property when they were written are checked again.
//
// A version also has state records, which are content but not graph data (state.go), and may have expiry rules (expiry.go)
// and a stream of its changes (capture.go). Its roles (role.go) say what restricted readers see, and a View is a graph with only that.
//
// Every version knows how much memory it takes (MemoryBytes): pages are counted as they are written, trees by their size.
// LoadWithin stops loading a version that takes too much, a draft estimates index entries before it builds them
// (indexcost.go), and a Build gives up an index that does not fit.
//
// For aggregations there are reads in bulk: a Column holds a property of a label's nodes side by side, Reach and
// CountPaths count relationships and paths by degrees, and a Walk finds the ends of many paths at once. Columns are all
// that readers write; they have a lock of their own.
//
// Invariants: a page is changed in place only by the mutation whose token it has; a frozen version is never written; interned
// ids are private to one database, and keep their names for as long as those are in use; ids of entities are never reused; the Meta of a frozen version is
// up to date.
//
// The package must never know tenants, the log, queries or files. Only a draft reads a clock, to time its operations (applytime.go).
//
// # Layout in memory
//
// The layout is not replicated: records, digests and quotas do not depend on it. Nodes and relationships are stored by id
// in pages of 32, under a persistent radix tree with 16 entries a level. A write copies the pages that it changes and the
// path to them.
//
// A page of nodes packs their records into one byte array, and keeps large records apart. A page of relationships has the
// type, start and end of each in 8 bytes, up to 16 million node ids, and has packed properties only if one of its
// relationships has any. A record of more than 1 KiB keeps its digest, and a directory of 4 bytes for each property, so
// that a read goes straight to its property. Lists of 64 to 16,384 floats stay in their encoding from Bolt or JSON to the
// record, and from there to the similarity functions. These functions add in the order of the items, without the vector
// index's kernels, so that a score has the same bits in every release.
//
// A node's relationships are a list, sorted by direction, type and relationship id. A list is a byte string without
// pointers. Each entry has the ids of the relationship and of the other node, in as many bytes as the largest in the list
// needs: 6 bytes together up to 16 million ids.
//
// An adjacency page is an immutable base, which has the lists of its 32 nodes in one array, and a delta of up to 12 lists
// that have changed since. A list is whole in one of the two, so a read never combines them. The write that would add a
// 13th list merges the page. That copies about 3 KB at an average degree of 13, so it needs no background task. A statement
// that creates many relationships collects their ends, sorts them by node, and rewrites each page once.
// docs/decisions/storage.md compares this with other designs, and says why lists are not sorted by neighbour.
//
// A node with more than 255 relationships is a hub, until it has only 128 again. A hub's lists are the leaves of a
// persistent B-tree, with up to 128 entries each. A write copies one leaf and its path for each run of new entries.
//
// # Loads and images
//
// Load reads nodes and relationships into their pages, and checks them against the digest. Up to four processors then
// derive adjacency, range indexes, and the sets of labels and types in bulk. Adjacency is built by a counting sort in two
// passes, first into buckets of 512 nodes, which causes fewer cache misses. The sort takes 16 bytes for each relationship,
// and 2 more for each further byte that ids beyond 16 million or types beyond 63 need. It also takes 8 bytes for each end
// of a relationship in the fullest bucket, and 24 for each at the node with the most. The load's memory limit does not
// count this temporary memory.
//
// WriteImage and LoadImage copy a version's names, schema, pages, sets and indexes to and from a stream as they are in
// memory, which is much faster than Load. Search indexes keep traces of deleted values in memory, and an image must have
// none. So it omits the spare capacity and the page keys of a full-text index. Of a vector index it has only which entities
// share a partition, and the origin, centres and rows are computed again from their vectors. Approximate answers may then
// differ, as they do between nodes.
//
// # Columns
//
// A [Column] has cells for each segment, which is 512 node ids, or up to 512 nodes where ids are sparse. The first scan
// that needs a column makes it. It exists only in memory, counts for no quota, and never holds a query's result. Cells have
// two forms:
//
//   - Numbers hold a segment's values if all are integers or all are floats, in 8 bytes a node, or 9 if some are missing.
//     They serve count, sum, avg, min, max, and comparisons with a literal or a parameter.
//   - Codes give each different value a number, in 2 bytes a node. There are at most 4,096 values of up to 128 bytes, and
//     beyond 32 values only one for every four nodes. They serve grouping keys and conditions that read only properties,
//     which a scan evaluates once for each combination of codes, of up to 14 bits.
//
// A scan evaluates everything else, and each segment without such cells, node by node.
//
// All versions and drafts of a database share its columns. Writing a node's record gives its segment a new edition, a
// number that is never used again. A scan takes the cells whose edition matches its own version, and makes the others
// again. So a write costs the next scan one segment, whatever the size of the label.
//
// A database has at most 64 columns, and they stop growing at half the memory of its nodes plus 16 KiB. A column gives up
// its room only if it was not among the last 64 that were asked for. Otherwise a scan that finds no room goes node by node.
//
// # Counting paths
//
// A path may not take a relationship twice, so products of degrees are corrected:
//
//   - One hop is the sum of the degrees of the first nodes.
//   - Two hops are a sum over the middle nodes: the ways to the left times the ways to the right, less the relationships
//     that are both.
//   - Three hops are the same sum over the middle relationships, each time without that relationship. This takes 16 bytes
//     for each node id or 48 for each node, whichever is less.
//   - The last hop of a row is the node's degree, less those of the row's relationships that the degree includes.
//
// A label at the far end costs one bit test for each relationship, unless every node has it. A [Walk] does visit every
// path, but extends 128 at a time, so that their waits for memory overlap.
package graph
