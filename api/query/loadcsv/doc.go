// Package loadcsv provides the files that a statement reads with LOAD CSV.
//
// The origin is the node that received the statement from the client. It accepts uploads or fetches URLs, copies them to its
// disk (staging.go), and charges the tenant for their size. If the statement is forwarded, the executing node copies
// the files from the origin over the peer method api.file.
//
//	Store    one per node: the staging area, and the registry of the statements for which this node is the origin
//	Files    the staged files of one statement
//	Source   the cypher.Files through which a running statement opens them
//
// Invariants: only the origin fetches a URL, under its own settings and the permissions of the statement's key. A URL is staged
// at most once per statement, so that a repeated execution reads the same bytes. A write queue never waits for a file. Files.staging
// is locked before Files.mu.
package loadcsv
