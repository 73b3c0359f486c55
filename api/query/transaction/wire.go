package transaction

import (
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/forward"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// MethodTx is the peer method that carries a step to the node where its transaction lives.
const MethodTx = "api.tx"

// Step is the kind of a forwarded step.
type Step uint8

// The kinds of steps. Their values are part of the peer protocol.
const (
	StepBegin Step = iota + 1
	StepStatement
	StepCommit
	StepRollback
	// StepFirst begins a held transaction and runs its first statement on the leader.
	StepFirst
)

// TxHop is a forwarded step of a transaction.
type TxHop struct {
	Step Step
	// Term is the term that StepBegin and StepFirst are meant for. In other steps the id contains the term.
	Term        uint64
	KeyID       string
	AuthVersion uint64
	ID          string
	Spec        TxSpec
	ArrivedMs   int64

	Query      string
	Parameters []byte // canonical
	Database   string
	TimeoutMs  int64

	More TxHopMore `msgpack:"-"`
}

// TxHopMore holds the fields that are sent as an extension.
type TxHopMore struct {
	Format answer.Format
	// BeganNs and Reads are set for StepFirst: when the transaction began, in Unix nanoseconds, and its reads so far.
	BeganNs int64
	Reads   []Read
	// Bases has Read.Basis for each of Reads, or is empty.
	Bases    []*cypher.PlanBasis `msgpack:",omitempty"`
	Metadata []byte              // canonical
	// Locks is Spec.Locks.
	Locks bool
	Files loadcsv.Origin
	// Current is Spec.Current, and the others are those of StepFirst.
	Current, ReadCommitted, Stoppable bool `msgpack:",omitempty"`
	// Claim is set for StepFirst, and so is ReadFrom if the transaction has read at read committed.
	Claim    uint64              `msgpack:",omitempty"`
	ReadFrom *tenancy.DatabaseID `msgpack:",omitempty"`
	// RequestID and TraceID identify the request that sent the statement.
	RequestID, TraceID string
	// Span is the traceparent for the spans of the other node, if the request is sampled.
	Span string `msgpack:",omitempty"`
}

// Extension implements peer.Extended.
func (s *TxHop) Extension() any { return &s.More }

// stepResponse is the response to a step. Which field is set depends on the kind of the step.
type stepResponse struct {
	Info    TxInfo
	Summary statement.Summary
	Commit  TxCommit

	More struct {
		Locks    bool   // Info.Locks
		Database string // of a statement
	} `msgpack:"-"`
}

// Extension implements peer.Extended.
func (a *stepResponse) Extension() any { return &a.More }

// statementStep encodes a statement for the node where its transaction lives.
func statementStep(request statement.Input) (TxHop, error) {
	parameters, err := forward.EncodeCounted(request.Parameters, request.Load)
	return TxHop{
		Step: StepStatement, Query: request.Query, Parameters: parameters, Database: request.Database,
		TimeoutMs: request.Timeout.Milliseconds(), ArrivedMs: request.ArrivedMs,
		More: TxHopMore{
			Format: request.Format, Metadata: forward.EncodeMetadata(request.Metadata), Files: request.Files.Origin(),
			RequestID: request.RequestID, TraceID: request.TraceID,
		},
	}, err
}
