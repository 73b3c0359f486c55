// Package clustertime derives the cluster's time from the clock readings in log entries (docs/specs/time.md). It reads no clock
// itself, and depends only on the encoding of commands.
//
// Invariants: ElapsedMs and RevisionMs never go back. SettledMs goes back only by Set, and is never after NowMs.
package clustertime
