// Package audit keeps a node's record of who did what: append-only JSON lines in rotated files, chained by hashes.
//
//	Append ─▶ number, chain, encode ─▶ the current file, memory-mapped ─▶ (when it is full) the next file
//	                                       └▶ keeper: syncs it once a second
//
// [Open] finds the last whole line in a directory, cuts off an incomplete one that a crash left, and continues from there.
// [Log.Append] gives a [Record] the next sequence number and the hash of the previous line, and writes it into mapped
// memory: that takes no system call, and a killed process loses nothing. The keeper syncs once a second, finishes full files
// and removes the oldest. [Log.Read] pages through what is kept. [Verify] reads the files of a directory and finds an edit,
// a deletion, a swap, and, given a head that was kept elsewhere, a truncation.
//
// Invariants: the sequence has no gaps; a line's hash is SHA-256 over everything in the line before it, which includes the
// previous line's hash; the first line is chained to the node's id; when Append returns, the record is in the file. While
// the disk refuses writes, Check returns an error, requests in progress are recorded in space reserved for them, and no
// record is silently dropped. Lines, files and the number of files are bounded.
//
// It knows nothing of secrets, parameters, property values or query texts: a [Record] has no field for them, and the
// values of a [Change] are those that api/audit/attribution lists.
package audit
