package restores

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// ImportPiece is one piece of a copy (graph.Copy) for a tenant's database. The database must hold exactly what the previous
// pieces made, and be empty before the first one, so that an import never mixes with other data. Sending a piece again has
// no effect.
type ImportPiece struct {
	// Before and After are the digests of the database without and with the piece.
	Before, After graph.Digest
	Changes       graph.Changes
}

// EncodeImportPiece returns the request body for a piece.
func EncodeImportPiece(piece *ImportPiece) ([]byte, error) { return peer.Marshal(piece) }

// DecodeImportPiece decodes a request body.
func DecodeImportPiece(encoded []byte) (*ImportPiece, error) {
	piece := new(ImportPiece)
	if err := peer.Unmarshal(encoded, piece); err != nil {
		return nil, apierror.New(apierror.BadRequest, "The body is not a valid chunk of a database copy: %s", err)
	}
	return piece, nil
}

// Import names where a piece goes.
type Import struct {
	// Tenant is the tenant's id, Database a name. A database that does not exist is created.
	Tenant, Database string
	// Piece is nil to ask for the state of an import.
	Piece *ImportPiece
}

// ImportState describes the current content of the database.
type ImportState struct {
	Digest                      graph.Digest
	Nodes, Relationships, Bytes uint64
	// UsedSchemaIDs counts the indexes and constraints that the database ever had. The node that received the request sets
	// it, so it is never sent between nodes.
	UsedSchemaIDs uint64 `msgpack:"-"`
}

// Import adds a piece of a copy to a tenant's database, within the tenant's storage quotas, and returns what the
// database holds. A database with anything but the previous pieces is left alone: ALREADY_EXISTS.
func (a *Admin) Import(ctx context.Context, p tenancy.Principal, in Import) (ImportState, error) {
	state, err := a.importInto.Do(ctx, p, in)
	if err != nil {
		return state, err
	}
	if tenant, err := tenancy.ParseID(in.Tenant); err == nil { // Do has waited until this node has applied what the leader saw
		if database, ok := a.config.Machine.Registry().Database(tenant, in.Database); ok {
			meta, _ := a.config.Machine.Meta(tenant, database.Number) // a database that was dropped meanwhile has used none
			state.UsedSchemaIDs = meta.NextSchema
		}
	}
	return state, nil
}

// FeatureLevel returns the cluster's feature level as this node has applied it.
func (a *Admin) FeatureLevel() uint32 { return a.config.Machine.FeatureLevel() }

func (a *Admin) importTenant(ctx context.Context, _ tenancy.Principal, in Import) (ImportState, uint64, error) {
	account, err := admission.FindTenant(a.config.Machine, in.Tenant)
	if err != nil {
		return ImportState{}, 0, err
	}
	if in.Piece == nil {
		return a.importedSoFar(ctx, account.ID, in.Database)
	}
	place, err := a.importPlace(ctx, account.ID, in.Database)
	if err != nil {
		return ImportState{}, 0, err
	}
	return a.writePiece(ctx, place, false, func(on *graph.Graph, draft *graph.Draft) error {
		if err := importPiece(on, draft, in.Piece); err != nil {
			return err
		}
		return refuseActiveRoles(on, draft)
	})
}

// writePiece runs the write of a piece in the database's write queue, and returns what the database holds after it.
func (a *Admin) writePiece(ctx context.Context, place fsm.Place, background bool, write func(*graph.Graph, *graph.Draft) error) (ImportState, uint64, error) {
	var made graph.Meta
	job := &writequeue.Job{
		Request: leader.NewRequestID(), Background: background,
		Draft: func(on *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
			if err := write(on, draft); err != nil {
				return cypher.Summary{}, err
			}
			if err := a.refuseEarlyRoles(draft); err != nil {
				return cypher.Summary{}, err
			}
			made = draft.Graph().Meta()
			return cypher.Summary{}, nil
		},
	}
	result, err := a.config.WriteQueues.Run(ctx, a.config.Leader.Term(), place, job)
	if err != nil {
		return ImportState{}, 0, err
	}
	return importStateOf(made), result.Index, nil
}

func importStateOf(m graph.Meta) ImportState {
	return ImportState{Digest: m.Digest, Nodes: m.Nodes, Relationships: m.Relationships, Bytes: m.Bytes}
}

// importedSoFar returns what the database holds, as a strong read sees it; nothing if it does not exist.
func (a *Admin) importedSoFar(ctx context.Context, tenant tenancy.ID, name string) (ImportState, uint64, error) {
	if err := a.config.Leader.CatchUp(ctx); err != nil {
		return ImportState{}, 0, err
	}
	index := a.config.Machine.Applied()
	database, err := admission.FindDatabase(a.config.Machine.Registry(), tenant, name)
	if admission.IsNotFound(err) {
		return ImportState{}, index, nil
	}
	if err != nil {
		return ImportState{}, 0, err
	}
	meta, err := a.config.Machine.Meta(tenant, database.Number)
	return importStateOf(meta), index, err
}

// importPlace finds the database, or creates it.
func (a *Admin) importPlace(ctx context.Context, tenant tenancy.ID, name string) (fsm.Place, error) {
	database, err := admission.FindDatabase(a.config.Machine.Registry(), tenant, name)
	if admission.IsNotFound(err) {
		database, _, err = operation.Made[fsm.Database](a.config.Leader.Command(ctx, func(h command.Header) command.Command {
			return &command.CreateDatabase{Header: h, Tenant: tenant, Name: name}
		}))
	}
	return fsm.Place{Tenant: tenant, Database: database.Number}, err
}

// importPiece replays a piece on the version it gets. All limits and constraints apply as for any write, and the storage
// size is computed here.
func importPiece(on *graph.Graph, draft *graph.Draft, piece *ImportPiece) error {
	has := on.Meta().Digest
	switch {
	case writequeue.HasCopyPiece(on, piece.Before, piece.After, piece.Changes):
		return nil
	case has != piece.Before && has == (graph.Digest{}):
		return apierror.New(apierror.Conflict, "The database is empty: start the import with its first chunk")
	case has != piece.Before:
		return apierror.New(apierror.AlreadyExists, "The database contains data that this import did not write (digest %s): import into an empty database", has)
	}
	var limit *graph.LimitError
	switch err := draft.ReplayCopy(piece.Changes); {
	case errors.Is(err, graph.ErrBuilding), errors.As(err, &limit), err != nil && draft.HandOutFailed():
		return err
	case err != nil:
		return apierror.New(apierror.BadRequest, "The chunk cannot be applied: %s", err)
	}
	switch made := draft.Graph().Meta().Digest; {
	case made == piece.After:
		return nil
	case has == (graph.Digest{}) && on.Meta().NextSchema > 0:
		return apierror.New(apierror.AlreadyExists,
			"The database has had indexes or constraints, so those of the copy cannot keep their ids: import into a new database, or restore with --replace")
	default:
		return apierror.New(apierror.BadRequest, "The chunk results in digest %s instead of %s: it was corrupted in transit", made, piece.After)
	}
}
