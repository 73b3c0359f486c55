// Package digest makes sure that the nodes of a cluster hold the same data, and replaces a store that is damaged (R18).
//
//	Keeper.Lead     on the leader, every 10 s or when a node reports damage: proposes a DigestMark, collects the votes of all
//	                 members at that entry, judges them and sends verdicts
//	screen           before that, compares a window of databases outside the log: the mark names only those that differ
//	judge            finds, by majority of the voters, nodes that differ, databases without a majority, and undamaged nodes
//	methodVotes      returns a node's votes at a mark or in a window, or that they equal the leader's
//	methodVerdict    tells a node which databases to stop reading or writing, and where to fetch a store
//	repair           streams a whole store from an undamaged node; the machine adopts it at its own index
//	replacements     does the same when files are damaged; the node then asks for a source itself
//	methodSources    asks the leader which nodes' stores may be copied
//	methodStore      serves the stream
//	scrub            recounts databases that are not in memory, with at most a two-hundredth of a processor
//
// Invariants: only voters count, and a vote that its own node found damaged never wins; a store is fetched only from a node
// that is in the majority for every database of the mark; one repair runs at a time; every wait is bounded.
//
// It knows nothing of requests, keys or the clients' wire formats.
package digest
