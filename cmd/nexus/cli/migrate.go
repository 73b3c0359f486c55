package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path/filepath"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/apierror"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

type migrateOptions struct {
	from, tenant string
	dryRun       bool
}

func (p backupCommands) migrateCommand() *cobra.Command {
	var o migrateOptions
	command := &cobra.Command{
		Use:   "migrate --from DIR --tenant TENANT",
		Short: "Copy a standalone node's databases to a tenant of a running cluster (operator key)",
		Long: "The standalone node must be stopped; its data is not changed. Each database is copied, including ids, to one with the same\n" +
			"name, which must be empty or missing. To continue an interrupted migration, run the same command again. At the end, the\n" +
			"digests of both databases are compared.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.migrate(c.Context(), o) },
	}
	flags := command.Flags()
	flags.StringVar(&o.from, "from", "", "data directory of the standalone node")
	flags.StringVar(&o.tenant, "tenant", "", "target `TENANT`, by name or id")
	flags.BoolVar(&o.dryRun, "dry-run", false, "only show what would be copied, and whether it fits the tenant's limits")
	return command
}

// migratedDatabase is a database in the command's output.
type migratedDatabase struct {
	Database      string `json:"database"`
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
	Digest        string `json:"digest"`
	// State is "fits", "copied" or "was there".
	State string `json:"state"`
}

func (p backupCommands) migrate(ctx context.Context, o migrateOptions) (err error) {
	if o.from == "" || o.tenant == "" {
		return usage("--from and --tenant are required: see nexus migrate --help")
	}
	cluster, err := p.client()
	if err != nil {
		return err
	}
	target, err := findTarget(ctx, cluster, o.tenant)
	if err != nil {
		return err
	}
	switch id, err := provision.StandaloneID(o.from); {
	case err != nil:
		return err
	case id == "":
		return usage("%s is not the data directory of a standalone node", o.from)
	}
	if id, err := provision.ReadNodeID(o.from); id == "" { // it would be read as a folder of backups
		return errors.Join(usage("%s lacks the id of its node", o.from), err)
	}
	image, err := restore.Open(ctx, restore.Source{Path: o.from}, "") // no node starts on the directory, since that would raise its level
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, image.Close()) }()
	if image.Warning != "" {
		p.printer().Note("warning: %s", image.Warning)
	}
	tenant, err := standaloneTenant(o.from, image.Registry())
	if err != nil {
		return err
	}
	from := sourceOf(image.StateMachine, tenant)
	from.pausesRoles = true
	list, err := from.migrate(ctx, p.program, cluster, target, o.dryRun)
	if err == nil && !o.dryRun {
		from.noteRules(p.program)
	}
	return errors.Join(err, p.printMigrated(list, o.dryRun))
}

// standaloneTenant returns the tenant that a standalone node serves: that of its default key, which survives a change of its name.
func standaloneTenant(dir string, registry *fsm.Registry) (tenancy.ID, error) {
	text, err := provision.ReadKey(filepath.Join(dir, provision.FileDefaultKey))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return tenancy.ID{}, err
	}
	if parsed, err := tenancy.ParseKey(text.Reveal()); err == nil {
		if key, known := registry.Key(parsed.ID); known && key.RevokedAtMs == 0 {
			return key.Tenant, nil
		}
	}
	for _, account := range registry.Tenants() {
		if account.Name == node.StandaloneTenant && account.Status != tenancy.StatusDeleted {
			return account.ID, nil
		}
	}
	return tenancy.ID{}, fmt.Errorf("%s has no tenant %q", dir, node.StandaloneTenant)
}

func (p backupCommands) printMigrated(list []migratedDatabase, dryRun bool) error {
	if len(list) == 0 {
		return nil
	}
	columns := []string{"database", "nodes", "relationships", "bytes", "digest", "state"}
	return p.printValue(map[string]any{"databases": list, "dry_run": dryRun}, "databases", columns)
}

// findTarget returns the tenant that receives the databases, by name or id.
func findTarget(ctx context.Context, cluster *client.Client, argument string) (types.Tenant, error) {
	admin := cluster.API().Admin()
	id, err := resolveTenant(ctx, admin, argument)
	if err != nil {
		return types.Tenant{}, err
	}
	return admin.Tenant(ctx, id)
}

// source is a tenant in a machine that serves no clients.
type source struct {
	machine   *fsm.StateMachine
	tenant    tenancy.ID
	databases []fsm.Database
	// pausesRoles says that the copies go into live databases, which take only paused roles.
	pausesRoles bool
}

func sourceOf(machine *fsm.StateMachine, tenant tenancy.ID) *source {
	return &source{machine: machine, tenant: tenant, databases: machine.Registry().Databases(tenant)}
}

// migrate copies all databases, or only checks the limits.
func (s *source) migrate(ctx context.Context, p *program, cluster *client.Client, to types.Tenant, dryRun bool) ([]migratedDatabase, error) {
	if err := s.checkFits(to.Limits); err != nil {
		return nil, err
	}
	if err := s.giveIDForm(ctx, p, cluster, to, dryRun); err != nil {
		return nil, err
	}
	var list []migratedDatabase
	for _, d := range s.databases {
		result, err := s.migrateDatabase(ctx, p, tenantTarget(cluster, to.ID, d.Name), d, dryRun)
		if err != nil {
			return list, fmt.Errorf("database %s: %w", d.Name, err)
		}
		list = append(list, result)
	}
	return list, nil
}

// giveIDForm gives a tenant the source's form of element ids, which the data may hold as text. That is refused if the tenant
// has nodes.
func (s *source) giveIDForm(ctx context.Context, p *program, cluster *client.Client, to types.Tenant, dryRun bool) error {
	account, ok := s.machine.Registry().Account(s.tenant)
	if !ok {
		return fsm.ErrTenantUnknown
	}
	form := account.Cypher.String()
	if to.Cypher == form {
		return nil
	}
	if dryRun {
		p.printer().Note("tenant %s would take the source's setting cypher, %s, for which it must have no nodes", to.ID, form)
		return nil
	}
	err := checkIDFormChange(ctx, cluster)
	if err == nil {
		_, err = cluster.API().Admin().UpdateTenant(ctx, to.ID, types.TenantChange{Cypher: &form})
	}
	if err != nil {
		return fmt.Errorf("nothing was copied: the source's setting cypher is %s, so it needs a tenant with that setting or without nodes: %w", form, client.Adapt(err))
	}
	p.printer().Note("tenant %s has taken the source's setting cypher, %s", to.ID, form)
	return nil
}

// checkIDFormChange refuses what a node of release 0.23.0 would accept for a tenant with nodes. If the key cannot read the feature
// level, the check is left to the nodes.
func checkIDFormChange(ctx context.Context, cluster *client.Client) error {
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
func (s *source) checkFits(wire types.Limits) error {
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

func (s *source) migrateDatabase(ctx context.Context, p *program, to importTarget, d fsm.Database, dryRun bool) (migratedDatabase, error) {
	pinned, err := s.machine.Pin(ctx, s.tenant, d.Number)
	if err != nil {
		return migratedDatabase{}, err
	}
	defer pinned.Release()
	version := pinned.Graph
	if s.pausesRoles {
		if version, err = withPausedRoles(version); err != nil {
			return migratedDatabase{}, err
		}
	}
	meta := version.Meta()
	result := migratedDatabase{d.Name, meta.Nodes, meta.Relationships, meta.Bytes, meta.Digest.String(), "fits"}
	if dryRun {
		state, err := to.Send(ctx, nil)
		if err == nil && state.Nodes+state.Relationships > 0 && state.Digest != result.Digest {
			p.printer().Note("database %s: the target already has %d nodes; the migration continues only if they were copied from this source", d.Name, state.Nodes)
		}
		return result, err
	}
	progress := p.progress(d.Name)
	defer progress.end()
	report, err := restore.CopyDatabase(ctx, version, to, progress.update)
	if errors.Is(err, restore.ErrCopyDiffers) {
		err = &client.Problem{Code: apierror.AlreadyExists, Status: http.StatusConflict, Detail: err.Error()}
	}
	result.State = "copied"
	if report.Pieces == 0 {
		result.State = "was there"
	}
	return result, err
}

// importTarget is a database of the target tenant, or of a restore that is prepared for it. parent is the path of either.
type importTarget struct {
	cluster          *client.Client
	parent, database string
}

func tenantTarget(cluster *client.Client, tenant, database string) importTarget {
	return importTarget{cluster, "/admin/tenants/" + url.PathEscape(tenant), database}
}

// Send implements restore.CopyTarget.
func (t importTarget) Send(ctx context.Context, piece []byte) (restore.CopyState, error) {
	has, err := t.send(ctx, piece)
	return restore.CopyState{Digest: has.Digest, Nodes: has.Nodes, Relationships: has.Relationships, Bytes: has.Bytes}, markUnknown(err)
}

func (t importTarget) send(ctx context.Context, piece []byte) (has types.Copy, err error) {
	var body any
	if piece != nil {
		body = client.Raw(piece)
	}
	err = t.cluster.Into(ctx, http.MethodPost, t.parent+"/import?database="+url.QueryEscape(t.database), body, &has)
	return has, err
}

// markUnknown wraps the error of a call that may have had its effect, or may have it when it is repeated.
func markUnknown(err error) error {
	var (
		interrupted *client.Interrupted
		unreachable *client.Unreachable
		problem     *client.Problem
	)
	switch {
	case errors.As(err, &interrupted), errors.As(err, &unreachable):
		return &restore.UnknownOutcome{Cause: err}
	case errors.As(err, &problem) && (problem.Code == apierror.UnknownOutcome || problem.Status == http.StatusServiceUnavailable):
		return &restore.UnknownOutcome{Cause: err}
	}
	return err
}
