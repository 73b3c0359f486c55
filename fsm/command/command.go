package command

import (
	"github.com/hivellm/nexus/fsm/fields"
)

// Command is a command in the log: a pointer to one of this package's structs with a Header.
type Command interface {
	// Head returns the command's header.
	Head() *Header
	kind() kind
	fields(*fields.Codec)
}

// Header is part of every command.
type Header struct {
	// Term is the Raft term in which the command was created. The command is rejected if its log entry has another
	// term.
	Term uint64
	// TimeMs is the leader's time in Unix milliseconds. Below LevelClusterTime, log time is derived from it.
	TimeMs int64
	// Request lets a node watch for the outcome of this command. It is zero if no node needs to.
	Request RequestID
}

// Head implements Command.
func (h *Header) Head() *Header { return h }

func (h *Header) fields(f *fields.Codec) {
	f.Uint(&h.Term)
	f.Int(&h.TimeMs)
	f.Fixed(h.Request[:])
}

// RequestID is a random id that the cluster gives a request. The zero value means none.
type RequestID [16]byte

// IsZero reports whether id is the zero value.
func (id RequestID) IsZero() bool { return id == RequestID{} }

// Limits of commands. They are part of the log format and must never be lowered, because old logs must stay readable.
const (
	// MaxBytes bounds an encoded command (R7).
	MaxBytes = 4 << 20
	// MaxMarkDigests bounds the digests of one DigestMark.
	MaxMarkDigests = 4096
	// MaxIdempotencyKey bounds a client's idempotency key, in bytes.
	MaxIdempotencyKey = 255
	// MaxHubDrops bounds the tenants that one HubChange drops.
	MaxHubDrops = 16
	// MaxResident bounds the tenants of one LedgerTick that the leader has in memory.
	MaxResident = 256
	// MaxAuditHeads bounds the heads of one AuditHeads.
	MaxAuditHeads = 64
	// MaxNodeID and MaxClusterID bound the ids of nodes and clusters, in bytes.
	MaxNodeID    = 128
	MaxClusterID = 128

	// MaxTextBytes limits the length of string fields that have no lower limit of their own.
	MaxTextBytes = 64 << 10

	maxRecordBytes = 64 << 10
)
