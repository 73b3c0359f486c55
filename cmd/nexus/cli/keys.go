package cli

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// keyColumns are the columns of a key in tables.
var keyColumns = []string{"key_id", "name", "role", "tenant_id", "allowed_functions", "created_at", "expires_at", "revoked_at", "databases", "scope", "parent_key_id", "hub_key_id", "data_role", "attributes"}

// keyCommands manage API keys, and explain OAuth tokens.
type keyCommands struct{ *program }

func (p *program) keys() keyCommands { return keyCommands{p} }

func (p keyCommands) keyCommand() *cobra.Command {
	command := &cobra.Command{Use: "key", Short: "Create, list, rotate and revoke API keys (operator key), or derive narrower ones", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(
		p.keyListCommand(),
		p.keyCreateCommand(),
		p.keyDeriveCommand(),
		p.keyRevokeCommand(),
		p.keyRotateCommand(),
	)
	return command
}

func (p keyCommands) keyListCommand() *cobra.Command {
	var derived bool
	var tenant string
	command := &cobra.Command{
		Use: "ls", Short: "List all keys, or those of a tenant, without their secrets", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			switch {
			case derived && tenant != "":
				return usage("--derived lists the keys of the calling key, and cannot be combined with --tenant")
			case derived:
				return p.list(c.Context(), "/keys/derived", "keys", keyColumns)
			case tenant != "":
				id, err := p.tenantID(c.Context(), tenant)
				if err != nil {
					return err
				}
				return p.list(c.Context(), "/admin/tenants/"+id+"/keys", "keys", keyColumns)
			}
			return p.listAll(c.Context(), "/admin/keys", "keys", keyColumns)
		},
	}
	command.Flags().BoolVar(&derived, "derived", false, "with a tenant's key: list the keys that it has derived")
	command.Flags().StringVar(&tenant, "tenant", "", "list only the keys of this `TENANT`, by name or id")
	return command
}

// keyRights are the flags that say what a new key may do.
type keyRights struct {
	flags            *pflag.FlagSet
	allow, databases []string
	scope            string
	role             keyRole
}

func (r *keyRights) register(flags *pflag.FlagSet, allowByDefault string) {
	r.flags = flags
	flags.StringSliceVar(&r.allow, "allow", nil, "permissions of the key, such as cypher.read (default: "+allowByDefault+")")
	flags.StringSliceVar(&r.databases, "databases", nil, "bind the key to these databases; the first serves requests that name none")
	flags.StringVar(&r.scope, "scope", "", "bind the key to one scope of the agents' memory")
	r.role.register(flags)
}

func (r *keyRights) given() bool {
	return slices.ContainsFunc([]string{"allow", "databases", "scope", "data-role", "attributes"}, r.flags.Changed)
}

// fields returns the flags as a request has them. One that is given but empty is sent, since an absent one allows everything.
func (r *keyRights) fields() (allow, databases []string, scope *string) {
	if r.flags.Changed("allow") {
		allow = append([]string{}, r.allow...)
	}
	if r.flags.Changed("databases") {
		databases = append([]string{}, r.databases...)
	}
	if r.flags.Changed("scope") {
		scope = &r.scope
	}
	return allow, databases, scope
}

// newKeyColumns are the columns of a new key, whose text is shown only once.
var newKeyColumns = []string{"key_id", "name", "role", "tenant_id", "key"}

func (p keyCommands) keyCreateCommand() *cobra.Command {
	var name, tenant, expires, dir string
	var operator, offline, hub bool
	var permissions []string
	var rights keyRights
	command := &cobra.Command{
		Use: "create --name NAME (--tenant TENANT | --operator)", Short: "Create a key; its secret is shown only once", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			body := types.KeyRequest{Name: name, ExpiresAt: expires, Hub: hub}
			switch {
			case name == "":
				return usage("--name is required")
			case offline != (dir != ""), offline && (tenant != "" || expires != "" || hub || rights.given()):
				return usage("--offline goes with --data and creates an operator key with all permissions")
			case c.Flags().Changed("permissions") && !hub:
				return usage("--permissions goes with --hub; a key of Nexus has --allow")
			case hub && (operator || c.Flags().Changed("allow")):
				return usage("--hub goes with --tenant, and has --permissions in place of --allow")
			case offline:
				return p.setup().createOfflineKey(c.Context(), dir, name)
			case operator == (tenant != ""):
				return usage("either --tenant TENANT or --operator is required")
			case operator:
				body.Role = "operator"
			default:
				if body.TenantID, err = p.tenantID(c.Context(), tenant); err != nil {
					return err
				}
			}
			body.AllowedFunctions, body.Databases, body.Scope = rights.fields()
			if body.DataRole, body.Attributes, err = rights.role.fields(c.Flags()); err != nil {
				return err
			}
			if c.Flags().Changed("permissions") {
				body.HubPermissions = append([]string{}, permissions...)
			}
			return p.printObject(c.Context(), http.MethodPost, "/admin/keys", body, newKeyColumns)
		},
	}
	flags := command.Flags()
	flags.StringVar(&name, "name", "", "name that describes the key")
	flags.StringVar(&tenant, "tenant", "", "the key's `TENANT`, by name or id")
	flags.BoolVar(&operator, "operator", false, "create an operator key")
	flags.BoolVar(&hub, "hub", false, "have HiveHub generate the key; the hub then decides whether it works and what it may do")
	flags.StringSliceVar(&permissions, "permissions", nil, "with --hub: any of read, write, delete and admin (default: all four)")
	flags.BoolVar(&offline, "offline", false, "without a key, on the machine of a node: replace a lost operator key")
	flags.StringVar(&dir, "data", "", "with --offline: the node's data directory")
	rights.register(flags, "all of its role")
	flags.StringVar(&expires, "expires", "", "when the key expires, such as 2027-01-31T12:00:00Z (default: never)")
	return command
}

func (p keyCommands) keyDeriveCommand() *cobra.Command {
	var name string
	var lifetime time.Duration
	var rights keyRights
	command := &cobra.Command{
		Use: "derive --name NAME", Short: "With a tenant's key: create a narrower key that expires, and ends with that key", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			switch {
			case name == "":
				return usage("--name is required")
			case lifetime < time.Second || lifetime > keys.MaxDerivedLifetime:
				return usage("--lifetime must be between 1s and %dh", keys.MaxDerivedLifetime/time.Hour)
			}
			body := types.DerivedKeyRequest{Name: name, LifetimeSeconds: int64(lifetime / time.Second)}
			body.AllowedFunctions, body.Databases, body.Scope = rights.fields()
			if body.DataRole, body.Attributes, err = rights.role.fields(c.Flags()); err != nil {
				return err
			}
			return p.printObject(c.Context(), http.MethodPost, "/keys/derived", body, []string{"key_id", "name", "expires_at", "key"})
		},
	}
	command.Flags().StringVar(&name, "name", "", "name that describes the key")
	command.Flags().DurationVar(&lifetime, "lifetime", keys.DefaultDerivedLifetime, "how long the key works")
	rights.register(command.Flags(), "those of the calling key")
	return command
}

func (p keyCommands) keyRevokeCommand() *cobra.Command {
	var force, derived bool
	command := &cobra.Command{
		Use: "revoke KEY_ID", Short: "Revoke a key", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			if derived {
				return p.printObject(c.Context(), http.MethodDelete, "/keys/derived/"+url.PathEscape(arguments[0]), nil, keyColumns)
			}
			return p.revokeKey(c.Context(), fmt.Sprintf("/admin/keys/%s/revoke?force=%t", url.PathEscape(arguments[0]), force))
		},
	}
	command.Flags().BoolVar(&force, "force", false, "also if it is the last operator key that can create keys")
	command.Flags().BoolVar(&derived, "derived", false, "with a tenant's key: revoke a key that it has derived")
	command.MarkFlagsMutuallyExclusive("force", "derived")
	return command
}

// revokeKey also asks each cell for a key that the directory lacks, as an operator's key that is newer than a restored home.
func (p keyCommands) revokeKey(ctx context.Context, path string) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	answer, err := cluster.Do(ctx, http.MethodPost, path, nil)
	var cells types.CellList
	if hasCode(err, apierror.NotFound) && p.cell == "" && cluster.Into(ctx, http.MethodGet, cellsPath, nil, &cells) == nil {
		for _, cell := range cells.Cells {
			if found, failed := cluster.InCell(cell.Name).Do(ctx, http.MethodPost, path, nil); failed == nil {
				answer, err = found, nil
			}
		}
	}
	if err != nil {
		return err
	}
	return p.printEncodedRow(answer, withCell(answer, keyColumns))
}

func (p keyCommands) keyRotateCommand() *cobra.Command {
	var grace int64
	command := &cobra.Command{
		Use: "rotate KEY_ID", Short: "Replace a key by a new one; the old key can stay valid for a grace period", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			return p.printObject(c.Context(), http.MethodPost, "/admin/keys/"+url.PathEscape(arguments[0])+"/rotate",
				types.RotateRequest{GraceSeconds: grace}, newKeyColumns)
		},
	}
	command.Flags().Int64Var(&grace, "grace-seconds", 0, "how long the old key stays valid")
	return command
}
