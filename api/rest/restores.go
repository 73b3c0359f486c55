package rest

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// restoreHandlers serves restores in place, and imports of copies.
type restoreHandlers struct {
	restores *restores.Admin
	tenants  tenantHandlers
}

func (restoreHandlers) From(s *Server) restoreHandlers {
	return restoreHandlers{s.service.Components().Restores, tenantHandlers{}.From(s)}
}

func restoreRowOf(info restores.Info) types.Restore {
	row := types.Restore{
		ID: info.Set.ID, State: types.RestorePrepared, Database: orNull(info.Set.Only), AsOf: timestamp(info.Set.AsOfMs),
		ExpiresAt: timestamp(info.Set.ExpiresAtMs), Databases: make([]types.RestoreDatabase, 0, len(info.Databases)), Copy: info.Set.Copy,
	}
	if info.Set.Retained() {
		row.State = types.RestoreReplaced
	}
	for _, d := range info.Databases {
		row.Databases = append(row.Databases, types.RestoreDatabase{
			Name: d.Name, Digest: d.State.Digest.String(), Nodes: d.State.Nodes, Relationships: d.State.Relationships, Bytes: d.State.Bytes, ExpiryRules: uint64(d.ExpiryRules),
			HasRoles: d.HasRoles,
		})
	}
	return row
}

// auditRestore names a restore and what is done with it in the request's audit record, since all share one permission.
func (c *call) auditRestore(id uint32, action string) {
	lifecycleOf(c.echo).Object = fmt.Sprintf("restore %d %s", id, action)
}

// restoreID returns the restore that the path names.
func (c *call) restoreID(action string) (restores.ID, error) {
	set, err := strconv.ParseUint(c.parameter("restore"), 10, 32)
	if err != nil {
		return restores.ID{}, apierror.New(apierror.NotFound, "There is no restore %q", c.parameter("restore"))
	}
	c.auditRestore(uint32(set), action)
	return restores.ID{Tenant: c.parameter("id"), Set: uint32(set)}, nil
}

func (h restoreHandlers) list(c *call) error {
	list, err := h.restores.List(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	rows := make([]types.Restore, 0, len(list))
	for _, info := range list {
		rows = append(rows, restoreRowOf(info))
	}
	return c.answer(http.StatusOK, types.RestoreList{Restores: rows})
}

func (h restoreHandlers) prepare(c *call) error {
	var request types.RestoreRequest
	plan := restores.Plan{Tenant: c.parameter("id")}
	err := c.fields(func(o *body.Object) {
		o.Decode(&request)
		request.Database = o.Name("database")
		plan.AsOfMs = parseTime(o, "as_of", request.AsOf)
		for _, d := range request.Databases {
			plan.Databases = append(plan.Databases, command.RestoreDatabase{
				Name: d.Name, CreatedAtMs: parseTime(o, "created_at", d.CreatedAt),
				Size: command.Size{Nodes: d.Nodes, Relationships: d.Relationships, Bytes: d.Bytes},
			})
		}
	})
	if err == nil {
		request.Database, err = c.databaseWith(request.Database)
	}
	if err == nil {
		err = completePlan(&plan, request)
	}
	if err != nil {
		return err
	}
	info, err := h.restores.Prepare(c.context, c.principal, plan)
	if err != nil {
		return err
	}
	c.auditRestore(info.Set.ID, "prepare")
	return c.answer(http.StatusCreated, restoreRowOf(info))
}

// completePlan checks the names of a request, and adds its scope and digests to the plan.
func completePlan(plan *restores.Plan, request types.RestoreRequest) error {
	if len(request.Databases) > command.MaxRestoreDatabases {
		return apierror.New(apierror.BadRequest, "A restore may have at most %d databases", command.MaxRestoreDatabases)
	}
	plan.IgnoreLimits = request.IgnoreLimits
	if request.Database != "" {
		plan.Only = tenancy.CanonicalDatabase(request.Database)
		if err := tenancy.CheckDatabaseName(plan.Only); err != nil {
			return apierror.New(apierror.BadRequest, "%s", err)
		}
	}
	for i, d := range request.Databases {
		if err := tenancy.CheckDatabaseName(d.Name); err != nil {
			return apierror.New(apierror.BadRequest, "%s", err)
		}
		digest, ok := parseDigest(d.Digest)
		if !ok {
			return apierror.New(apierror.BadRequest, "The digest of the database %q must be 32 hexadecimal digits", d.Name)
		}
		plan.Databases[i].Digest = digest
	}
	return nil
}

func parseDigest(text string) (digest graph.Digest, ok bool) {
	raw, err := hex.DecodeString(text)
	copy(digest[:], raw)
	return digest, err == nil && len(raw) == len(digest)
}

// fill is importTenant for a prepared database.
func (h restoreHandlers) fill(c *call) (err error) {
	var in restores.Piece
	if in.Restore, err = c.restoreID("import"); err != nil {
		return err
	}
	if in.Database, in.Piece, err = c.importPiece(); err != nil {
		return err
	}
	state, err := h.restores.Fill(c.context, c.principal, in)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, h.copyRowOf(state))
}

func (h restoreHandlers) swap(c *call) error {
	var request types.SwapRequest
	err := c.optionalFields(func(o *body.Object) {
		o.Decode(&request)
		request.IfDigest = o.Name("if_digest")
	})
	if err != nil {
		return err
	}
	id, err := c.restoreID("swap")
	if err != nil {
		return err
	}
	if err := h.restores.RefuseUnadmitted(id); err != nil {
		return err
	}
	keep := cmp.Or(time.Duration(request.KeepSeconds)*time.Second, restores.DefaultRetention)
	swap := restores.Swap{Restore: id, Keep: keep, IgnoreLimits: request.IgnoreLimits}
	if swap.Terms.ExactKeep, err = c.boolQuery("exact_keep"); err != nil {
		return err
	}
	if request.IfDigest != "" {
		digest, ok := parseDigest(request.IfDigest)
		if !ok {
			return apierror.New(apierror.BadRequest, "The field if_digest must be 32 hexadecimal digits")
		}
		swap.Terms.IfDigest = &digest
	}
	info, err := h.restores.Swap(c.context, c.principal, swap)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, restoreRowOf(info))
}

func (h restoreHandlers) discard(c *call) error {
	id, err := c.restoreID("discard")
	if err != nil {
		return err
	}
	if err := h.restores.Discard(c.context, c.principal, id); err != nil {
		return err
	}
	return c.done()
}

// importTenant imports a piece of a copy. An empty body only returns the state of the import.
func (h restoreHandlers) importTenant(c *call) (err error) {
	in := restores.Import{Tenant: c.parameter("id")}
	if in.Database, in.Piece, err = c.importPiece(); err != nil {
		return err
	}
	state, err := h.restores.Import(c.context, c.principal, in)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, h.copyRowOf(state))
}

// importPiece returns the database that a request names, and the piece in its body, nil if that is empty.
func (c *call) importPiece() (database string, piece *restores.ImportPiece, err error) {
	if len(c.body) > 0 {
		piece, err = restores.DecodeImportPiece(c.body)
	}
	return c.database(), piece, err
}

func (h restoreHandlers) copyRowOf(state restores.ImportState) types.Copy {
	return types.Copy{
		Digest: state.Digest.String(), Nodes: state.Nodes, Relationships: state.Relationships, Bytes: state.Bytes, UsedSchemaIDs: state.UsedSchemaIDs,
		FeatureLevel: h.restores.FeatureLevel(),
	}
}
