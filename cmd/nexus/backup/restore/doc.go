// Package restore turns backups and the folders of stopped nodes into something that runs again.
//
//	Vault.Save     a backup's stream into a file or a folder of backups: incremental, encrypted
//	Vault.List     the backups of a folder, and how far each can be carried forward
//	Open           an Image: a machine in a temporary folder, from a backup with its bases or from a stopped node,
//	               carried forward through the log archive, and recounted
//	findEnding     the last entry up to a moment (moment.go), from the entries' times (wallclock.go, timeline.go)
//	Image.Seed     the image as the first state of a new cluster's nodes
//	Survivor       a stopped node: where its log ends, and Recover, which makes it a cluster of one
//
// A file or folder of backups may be in a bucket (package storage), and may be a node's backup.target.
//
// Nothing is written to where it is meant to stay before all of it was read and checked. Under Supervise, a full
// disk or an interruption ends the command and leaves no temporary files.
//
// It must never know flags, output formats, or a running cluster.
package restore
