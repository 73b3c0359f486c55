// Package command defines the commands in the replicated log: their fields, their bytes, and the feature level that each one
// needs.
//
// Overview:
//
//	Encode, Decode   one command; both use the same description of its fields, so whatever is encoded can be decoded
//	Pack, Unpack     a log entry: several commands, each preceded by its length
//	Administrative   reports whether a command belongs to the audited chain of administrative changes
//	FeatureLevel     what every node of a cluster can apply (level.go)
//
// A new command needs a type with its fields in the file of its subject, a row in the table, a case in fsm's Machine, and a
// line in docs/specs/commands.md. Commands never get new fields, because old logs must keep their meaning: a new field needs
// a new command.
//
// Invariants: Decode accepts whatever Encode returns. Whether given bytes are malformed never changes: all nodes skip a
// malformed command, so a release that decided otherwise would diverge. A command that a release does not know (ErrUnknown)
// is not malformed, because other nodes apply it.
//
// The package does not depend on the state machine or its state.
package command
