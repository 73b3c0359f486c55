// Package snapshot stores Raft's snapshots: checkpoints of the store, which are streamed to followers that need one.
//
// Overview:
//
//	Store.Create          a sink with its own temporary directory
//	 ├ Sink.Adopt         this node's own snapshot: a checkpoint made of hard links
//	 └ Sink.Write         another node's snapshot: the stream is verified and unpacked as it arrives
//	Sink.Close            syncs the snapshot and gives it its name; only then is it listed
//	Store.Open            a snapshot as a stream of known length: header, files in blocks with CRCs, a SHA-256
//	Store.Renew           replaces the newest snapshot by a later checkpoint, to free the tables that it pins
//	unpack                unpacks a stream into a new directory, verified and synced
//
// Invariants: a listed snapshot is complete and durable, except between Release and Renew.
// Only the newest is kept, besides those being streamed. No part of a
// stream is used before its checksum was verified.
//
// The package does not interpret the contents of a store, and does not decide whether a snapshot may be used.
package snapshot
