package tenantcopy

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/hivellm/nexus/api/apierror"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Database says what was copied of a database.
type Database struct {
	Database      string `json:"database"`
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
	Digest        string `json:"digest"`
	// State is "fits", "copied" or "was there".
	State string `json:"state"`
}

// Console is where a copy tells the operator what it does.
type Console interface {
	Note(format string, args ...any)
	// Progress begins to show how much of a database is copied.
	Progress(database string) (update restore.CopyProgress, end func())
}

// Source is a tenant in a state machine that serves no clients.
type Source struct {
	machine   *fsm.StateMachine
	tenant    tenancy.ID
	databases []fsm.Database
	console   Console
	// pausesRoles says that the copies go into live databases, which take only paused roles.
	pausesRoles bool
}

// NewSource returns a tenant of an image with all its databases.
func NewSource(image *restore.Image, tenant tenancy.ID, console Console) *Source {
	return &Source{machine: image.StateMachine, tenant: tenant, databases: image.Registry().Databases(tenant), console: console}
}

// PausedRules returns the databases whose expiry rules, and those whose data roles, may be paused at the target.
func (s *Source) PausedRules() (expiry, roles []string) {
	for _, d := range s.databases {
		if meta, err := s.machine.Meta(s.tenant, d.Number); err == nil && meta.Expiry.Rules > 0 {
			expiry = append(expiry, d.Name)
		}
		if _, state, err := s.machine.DatabaseState(fsm.Place{Tenant: s.tenant, Database: d.Number}); err == nil && graph.HasRoles(state) {
			roles = append(roles, d.Name)
		}
	}
	return expiry, roles
}

// Migrate copies all databases into the live ones of a tenant, or with dryRun only checks the limits.
func (s *Source) Migrate(ctx context.Context, cluster *client.Client, to types.Tenant, dryRun bool) ([]Database, error) {
	s.pausesRoles = true
	if err := s.checkFits(to.Limits); err != nil {
		return nil, err
	}
	if err := s.giveIDForm(ctx, cluster, to, dryRun); err != nil {
		return nil, err
	}
	var list []Database
	for _, d := range s.databases {
		result, err := s.copyDatabase(ctx, tenantTarget(cluster, to.ID, d.Name), d, dryRun)
		if err != nil {
			return list, fmt.Errorf("database %s: %w", d.Name, err)
		}
		list = append(list, result)
	}
	return list, nil
}

// giveIDForm gives a tenant the source's form of element ids, which the data may hold as text. That is refused if the tenant
// has nodes.
func (s *Source) giveIDForm(ctx context.Context, cluster *client.Client, to types.Tenant, dryRun bool) error {
	account, ok := s.machine.Registry().Account(s.tenant)
	if !ok {
		return fsm.ErrTenantUnknown
	}
	form := account.Cypher.String()
	if to.Cypher == form {
		return nil
	}
	if dryRun {
		s.console.Note("tenant %s would take the source's setting cypher, %s, for which it must have no nodes", to.ID, form)
		return nil
	}
	err := CheckIDFormChange(ctx, cluster)
	if err == nil {
		_, err = cluster.API().Admin().UpdateTenant(ctx, to.ID, types.TenantChange{Cypher: &form})
	}
	if err != nil {
		return fmt.Errorf("nothing was copied: the source's setting cypher is %s, so it needs a tenant with that setting or without nodes: %w", form, client.Adapt(err))
	}
	s.console.Note("tenant %s has taken the source's setting cypher, %s", to.ID, form)
	return nil
}

// CheckIDFormChange refuses what a node of release 0.23.0 would accept for a tenant with nodes. If the key cannot read the feature
// level, the check is left to the nodes.
func CheckIDFormChange(ctx context.Context, cluster *client.Client) error {
	status, err := cluster.API().Cluster().Status(ctx)
	switch {
	case apiclient.ErrorCode(err) == types.CodeFunctionNotAllowed:
		return nil
	case err != nil || status.FeatureLevel >= command.LevelOneCypher:
		return client.Adapt(err)
	}
	return &client.Problem{Code: apierror.Conflict, Detail: `a tenant's setting cypher can change only after "nexus upgrade finalize": until then, create a tenant with that setting`}
}

// checkFits checks the tenant's limits before anything is sent. Its other databases are only counted when pieces
// arrive.
func (s *Source) checkFits(wire types.Limits) error {
	limits, err := client.TenancyLimits(wire)
	if err != nil {
		return err
	}
	sum := tenancy.Usage{Databases: uint64(len(s.databases))}
	for _, d := range s.databases {
		meta, err := s.machine.Meta(s.tenant, d.Number)
		if err != nil {
			return err
		}
		sum = sum.Plus(tenancy.Usage{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes})
	}
	if refused := tenancy.CheckGrowth(limits, tenancy.Usage{}, sum); refused != nil {
		return &client.Problem{Code: apierror.StorageQuotaExceeded, Status: http.StatusForbidden, Detail: "nothing was copied: " + refused.Error()}
	}
	return nil
}

func (s *Source) copyDatabase(ctx context.Context, to importTarget, d fsm.Database, dryRun bool) (Database, error) {
	pinned, err := s.machine.Pin(ctx, s.tenant, d.Number)
	if err != nil {
		return Database{}, err
	}
	defer pinned.Release()
	version := pinned.Graph
	if s.pausesRoles {
		if version, err = withPausedRoles(version); err != nil {
			return Database{}, err
		}
	}
	meta := version.Meta()
	result := Database{d.Name, meta.Nodes, meta.Relationships, meta.Bytes, meta.Digest.String(), "fits"}
	if dryRun {
		state, err := to.Send(ctx, nil)
		if err == nil && state.Nodes+state.Relationships > 0 && state.Digest != result.Digest {
			s.console.Note("database %s: the target already has %d nodes; the migration continues only if they were copied from this source", d.Name, state.Nodes)
		}
		return result, err
	}
	update, end := s.console.Progress(d.Name)
	defer end()
	report, err := restore.CopyDatabase(ctx, version, to, update)
	if errors.Is(err, restore.ErrCopyDiffers) {
		err = &client.Problem{Code: apierror.AlreadyExists, Status: http.StatusConflict, Detail: err.Error()}
	}
	result.State = "copied"
	if report.Pieces == 0 {
		result.State = "was there"
	}
	return result, err
}

// withPausedRoles returns a version in which all data roles are paused.
func withPausedRoles(g *graph.Graph) (*graph.Graph, error) {
	changes, err := graph.PauseChangedRoles(g.Stamp(), graph.StateOf(g), graph.State{})
	if err != nil || changes.Count == 0 {
		return g, err
	}
	out, err := graph.Apply(graph.Input{Meta: g.Meta(), Graph: g, Changes: changes})
	return out.Graph, err
}
