package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
)

// Commands as callers of the machine name them; what they are and how they are encoded stands in package command.
type (
	Command = command.Command
	Header  = command.Header
	// RequestID is one of our own ids of a request, random.
	RequestID = command.RequestID

	TermStart         = command.TermStart
	ClusterInit       = command.ClusterInit
	RaiseFeatureLevel = command.RaiseFeatureLevel
	SetDatabaseLimit  = command.SetDatabaseLimit
	DigestMark        = command.DigestMark
	StampedDigest     = command.StampedDigest
	SetClock          = command.SetClock
	RemoveMember      = command.RemoveMember
	MarkMember        = command.MarkMember
	AuditHeads        = command.AuditHeads
	AuditHead         = command.AuditHead
	AuditHash         = command.AuditHash

	CreateTenant   = command.CreateTenant
	AdoptTenant    = command.AdoptTenant
	UpdateTenant   = command.UpdateTenant
	ChangeTenant   = command.ChangeTenant
	PlanLimits     = command.PlanLimits
	DeleteTenant   = command.DeleteTenant
	CreateKey      = command.CreateKey
	Rotation       = command.Rotation
	RevokeKey      = command.RevokeKey
	CreateDatabase = command.CreateDatabase
	DropDatabase   = command.DropDatabase

	GraphWrite     = command.GraphWrite
	GiveUpWrite    = command.GiveUpWrite
	WritePart      = command.Part
	IdempotencyKey = command.IdempotencyKey
	LedgerTick     = command.LedgerTick
	HubChange      = command.HubChange
	HubPoll        = command.HubPoll

	// InvalidError says that a command asks for something that contradicts itself.
	InvalidError = command.InvalidError
)

// Bounds of commands.
const (
	MaxCommandBytes   = command.MaxBytes
	MaxMarkDigests    = command.MaxMarkDigests
	MaxIdempotencyKey = command.MaxIdempotencyKey
	MaxHubDrops       = command.MaxHubDrops
	MaxResident       = command.MaxResident
	FeatureLevel      = command.FeatureLevel
)

// DefaultMaxDatabaseBytes is what one database may hold in storage bytes below command.LevelBounds (R21).
const DefaultMaxDatabaseBytes = 2 << 30

// ErrMalformed is wrapped by every failure to decode a command, an entry or a stored record.
var ErrMalformed = fields.ErrMalformed

// Encode is [command.Encode]; [Machine.Encode] is for what is to be proposed.
func Encode(c Command) ([]byte, error) { return command.Encode(c) }

// Decode is [command.Decode].
func Decode(data []byte) (Command, error) { return command.Decode(data) }

// Pack is [command.Pack].
func Pack(commands [][]byte) []byte { return command.Pack(commands) }

// Unpack is [command.Unpack].
func Unpack(entry []byte) ([][]byte, error) { return command.Unpack(entry) }

func malformed(format string, args ...any) error { return fields.Malformed(format, args...) }
