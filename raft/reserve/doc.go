// Package reserve keeps a node alive on a disk that fills up (R28).
//
// A file of ballast holds the reserve. Once less than the reserve is free beside it, the disk is [Low], and the cluster
// refuses growth, and soon after overwrites that would endanger the quorum ([Reserve.Tight]).
// If the disk fills further, the ballast is deleted, so that deletes and elections have room. If
// that room goes too, the disk is [Full], and writers that must not fail wait in [Reserve.Await]. With room, all of it
// is undone.
//
// It must never know what is written, or anything of other nodes.
package reserve
