// Package backup is the format of backups and of the log archive (docs/specs/backup.md).
//
//	Write     a machine's dump as a stream: a header, chunks of records, an end with the sum of it all
//	Copy      that stream again, checked, with references in place of the chunks that an earlier backup has
//	Restore   the records of a backup, and those that it refers to from the backups before it
//	Archiver  appends what a node has applied to files, so that a restore can go on from a backup
//	Archive   reads the files of any nodes as one log, and compares them where they overlap
//	Batch     encodes the archive's entries in memory, for the Archiver and for a backup target
//
// A chunk ends where its keys say, so the same records make the same chunks on every node and in every backup.
//
// It must never know what a record or an entry means, or who asks.
package backup
