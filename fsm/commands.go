package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
)

// These aliases let callers name log commands without importing package command, which defines and encodes them.
type (
	Command = command.Command
	Header  = command.Header
	// RequestID is a random id that the server assigns to a request.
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

	PrepareRestore  = command.PrepareRestore
	RestoreDatabase = command.RestoreDatabase
	SwapRestore     = command.SwapRestore
	DiscardRestore  = command.DiscardRestore

	SetCells           = command.SetCells
	Membership         = command.Membership
	PlaceTenants       = command.PlaceTenants
	NewPlacement       = command.NewPlacement
	PublishTenants     = command.PublishTenants
	Publication        = command.Publication
	Alias              = command.Alias
	GrantMove          = command.GrantMove
	NoteDirectory      = command.NoteDirectory
	Reservation        = command.Reservation
	PublishedMark      = command.PublishedMark
	MoveTenant         = command.MoveTenant
	BeginArrival       = command.BeginArrival
	ArrivingDatabase   = command.ArrivingDatabase
	AddArrivingRecords = command.AddArrivingRecords
	StoredOutcome      = command.StoredOutcome
	SealArrival        = command.SealArrival
	SealedDatabase     = command.SealedDatabase
	ArrivingUser       = command.ArrivingUser

	GraphWrite     = command.GraphWrite
	GiveUpWrite    = command.GiveUpWrite
	WritePart      = command.Part
	IdempotencyKey = command.IdempotencyKey
	LedgerTick     = command.LedgerTick
	HubChange      = command.HubChange
	HubPoll        = command.HubPoll

	// InvalidError reports that a command has invalid or inconsistent fields.
	InvalidError = command.InvalidError
)

// Size limits of commands, and the highest feature level that this release supports.
const (
	MaxCommandBytes   = command.MaxBytes
	MaxMarkDigests    = command.MaxMarkDigests
	MaxIdempotencyKey = command.MaxIdempotencyKey
	MaxHubDrops       = command.MaxHubDrops
	MaxResident       = command.MaxResident
	FeatureLevel      = command.FeatureLevel
)

// DefaultMaxDatabaseBytes is the default limit on a database's stored size in clusters below feature level
// command.LevelBounds (R21).
const DefaultMaxDatabaseBytes = 2 << 30

// ErrMalformed is wrapped by every failure to decode a command, an entry or a stored record.
var ErrMalformed = fields.ErrMalformed

// Encode calls [command.Encode]. Use [Machine.Encode] for a command that will be proposed: it also checks the feature
// level.
func Encode(c Command) ([]byte, error) { return command.Encode(c) }

// Decode is [command.Decode].
func Decode(data []byte) (Command, error) { return command.Decode(data) }

// Pack is [command.Pack].
func Pack(commands [][]byte) []byte { return command.Pack(commands) }

// Unpack is [command.Unpack].
func Unpack(entry []byte) ([][]byte, error) { return command.Unpack(entry) }

func malformed(format string, args ...any) error { return fields.Malformed(format, args...) }
