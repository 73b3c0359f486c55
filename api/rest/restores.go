package rest

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

func restoreRowOf(info api.RestoreInfo) types.Restore {
	row := types.Restore{
		ID: info.Set.ID, State: types.RestorePrepared, Database: orNull(info.Set.Only), AsOf: timestamp(info.Set.AsOfMs),
		ExpiresAt: timestamp(info.Set.ExpiresAtMs), Databases: make([]types.RestoreDatabase, 0, len(info.Databases)),
	}
	if info.Set.Retained() {
		row.State = types.RestoreReplaced
	}
	for _, d := range info.Databases {
		row.Databases = append(row.Databases, types.RestoreDatabase{
			Name: d.Name, Digest: d.State.Digest.String(), Nodes: d.State.Nodes, Relationships: d.State.Relationships, Bytes: d.State.Bytes,
		})
	}
	return row
}

// auditRestore names a restore and what is done with it in the request's audit record, since all share one permission.
func (c *call) auditRestore(id uint32, action string) {
	lifecycleOf(c.echo).Object = fmt.Sprintf("restore %d %s", id, action)
}

// restoreID returns the restore that the path names.
func (c *call) restoreID(action string) (api.RestoreID, error) {
	set, err := strconv.ParseUint(c.parameter("restore"), 10, 32)
	if err != nil {
		return api.RestoreID{}, refusal.New(refusal.NotFound, "There is no restore %q", c.parameter("restore"))
	}
	c.auditRestore(uint32(set), action)
	return api.RestoreID{Tenant: c.parameter("id"), Set: uint32(set)}, nil
}

func (s *Server) listRestores(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	list, err := s.service.Restores(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	rows := make([]types.Restore, 0, len(list))
	for _, info := range list {
		rows = append(rows, restoreRowOf(info))
	}
	return c.answer(http.StatusOK, types.RestoreList{Restores: rows})
}

func (s *Server) prepareRestore(c *call) error {
	var request types.RestoreRequest
	plan := api.RestorePlan{Tenant: c.parameter("id")}
	err := c.fields(func(o *body.Object) {
		o.Decode(&request)
		plan.AsOfMs = parseTime(o, "as_of", request.AsOf)
		for _, d := range request.Databases {
			plan.Databases = append(plan.Databases, fsm.RestoreDatabase{
				Name: d.Name, CreatedAtMs: parseTime(o, "created_at", d.CreatedAt),
				Size: command.Size{Nodes: d.Nodes, Relationships: d.Relationships, Bytes: d.Bytes},
			})
		}
	})
	if err == nil {
		err = completePlan(&plan, request)
	}
	if err != nil {
		return err
	}
	info, err := s.service.PrepareRestore(c.context, c.principal, plan)
	if err != nil {
		return err
	}
	c.auditRestore(info.Set.ID, "prepare")
	return c.answer(http.StatusCreated, restoreRowOf(info))
}

// completePlan checks the names of a request, and adds its scope and digests to the plan.
func completePlan(plan *api.RestorePlan, request types.RestoreRequest) error {
	if len(request.Databases) > command.MaxRestoreDatabases {
		return refusal.New(refusal.BadRequest, "A restore may have at most %d databases", command.MaxRestoreDatabases)
	}
	if plan.IgnoreLimits = request.IgnoreLimits; request.Database != "" {
		plan.Only = tenancy.CanonicalDatabase(request.Database)
		if err := tenancy.CheckDatabaseName(plan.Only); err != nil {
			return refusal.New(refusal.BadRequest, "%s", err)
		}
	}
	for i, d := range request.Databases {
		if err := tenancy.CheckDatabaseName(d.Name); err != nil {
			return refusal.New(refusal.BadRequest, "%s", err)
		}
		digest, err := hex.DecodeString(d.Digest)
		if err != nil || len(digest) != len(graph.Digest{}) {
			return refusal.New(refusal.BadRequest, "The digest of the database %q must be 32 hexadecimal digits", d.Name)
		}
		plan.Databases[i].Digest = graph.Digest(digest)
	}
	return nil
}

// fillRestore is importTenant for a prepared database.
func (s *Server) fillRestore(c *call) (err error) {
	var in api.RestorePiece
	if in.Restore, err = c.restoreID("import"); err != nil {
		return err
	}
	if in.Database, in.Piece, err = c.importPiece(); err != nil {
		return err
	}
	state, err := s.service.FillRestore(c.context, c.principal, in)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, s.copyRowOf(state))
}

func (s *Server) swapRestore(c *call) error {
	var request types.SwapRequest
	if err := c.decodeOptional(&request); err != nil {
		return err
	}
	id, err := c.restoreID("swap")
	if err != nil {
		return err
	}
	keep := cmp.Or(time.Duration(request.KeepSeconds)*time.Second, api.DefaultRestoreRetention)
	swap := api.RestoreSwap{Restore: id, Keep: keep, IgnoreLimits: request.IgnoreLimits}
	info, err := s.service.SwapRestore(c.context, c.principal, swap)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, restoreRowOf(info))
}

func (s *Server) discardRestore(c *call) error {
	id, err := c.restoreID("discard")
	if err != nil {
		return err
	}
	if err := c.noBody(); err != nil {
		return err
	}
	if err := s.service.DiscardRestore(c.context, c.principal, id); err != nil {
		return err
	}
	return c.done()
}
