// Package graph is the property graph: immutable versions, private drafts, and the application of changes.
//
// Overview: Load builds a [Graph] from a database's records, a version that any number of goroutines can read without a
// lock. NewDraft creates a private version on top of it. The draft's methods change pages that the draft owns, copying each
// page of the base once, and record what they did as operations. Graph() freezes the current state: later writes copy again,
// so readers never see a page change. Changes() returns the operations with their own string table. Apply applies them to the
// version for which they were made, or to the stored records if the database is not in memory. It returns an Output: the next
// version, its Meta with exact counts, size and digest, and the records to write. WriteTo writes them into a store batch.
// Drafts, Apply and Load all change entities through the same type, mutation, so memory, disk and digest cannot diverge.
//
// A node's relationships are a packed list in the base or the delta of its page, or the leaves of a hub. WriteImage and LoadImage
// copy a version to and from a stream, much faster than Load builds it (docs/specs/compact-graph.md).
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
// The package must never know tenants, the log, queries, clocks or files.
package graph
