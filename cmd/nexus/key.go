package main

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
)

// keyColumns are the columns of a key in tables.
var keyColumns = []string{"key_id", "name", "role", "tenant_id", "allowed_functions", "created_at", "expires_at", "revoked_at"}

func (p *program) keyCommand() *cobra.Command {
	command := &cobra.Command{Use: "key", Short: "Create, list, rotate and revoke API keys (operator key)", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(
		&cobra.Command{
			Use: "ls", Short: "List all keys, without their secrets", Args: cobra.NoArgs,
			RunE: func(c *cobra.Command, _ []string) error {
				return p.list(c.Context(), "/admin/keys", "keys", keyColumns)
			},
		},
		p.keyCreateCommand(),
		p.keyRevokeCommand(),
		p.keyRotateCommand(),
	)
	return command
}

// newKeyColumns are the columns of a new key, whose text is shown only once.
var newKeyColumns = []string{"key_id", "name", "role", "tenant_id", "key"}

func (p *program) keyCreateCommand() *cobra.Command {
	var name, tenant, expires, dir string
	var operator, offline bool
	var allow []string
	command := &cobra.Command{
		Use: "create --name NAME (--tenant TENANT | --operator)", Short: "Create a key; its secret is shown only once", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			body := types.KeyRequest{Name: name, ExpiresAt: expires}
			switch {
			case name == "":
				return usage("--name is required")
			case offline != (dir != ""), offline && (tenant != "" || expires != "" || c.Flags().Changed("allow")):
				return usage("--offline goes with --data and creates an operator key with all permissions")
			case offline:
				return p.createOfflineKey(c.Context(), dir, name)
			case operator == (tenant != ""):
				return usage("either --tenant TENANT or --operator is required")
			case operator:
				body.Role = "operator"
			default:
				var err error
				if body.TenantID, err = p.tenantID(c.Context(), tenant); err != nil {
					return err
				}
			}
			if c.Flags().Changed("allow") {
				body.AllowedFunctions = append([]string{}, allow...) // an empty list allows nothing, an absent one everything
			}
			return p.printObject(c.Context(), http.MethodPost, "/admin/keys", body, newKeyColumns)
		},
	}
	flags := command.Flags()
	flags.StringVar(&name, "name", "", "name that describes the key")
	flags.StringVar(&tenant, "tenant", "", "the key's `TENANT`, by name or id")
	flags.BoolVar(&operator, "operator", false, "create an operator key")
	flags.BoolVar(&offline, "offline", false, "without a key, on the machine of a node: replace a lost operator key")
	flags.StringVar(&dir, "data", "", "with --offline: the node's data directory")
	flags.StringSliceVar(&allow, "allow", nil, "permissions of the key, such as cypher.read (default: all of its role)")
	flags.StringVar(&expires, "expires", "", "when the key expires, such as 2027-01-31T12:00:00Z (default: never)")
	return command
}

func (p *program) keyRevokeCommand() *cobra.Command {
	var force bool
	command := &cobra.Command{
		Use: "revoke KEY_ID", Short: "Revoke a key", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			return p.printObject(c.Context(), http.MethodPost, fmt.Sprintf("/admin/keys/%s/revoke?force=%t", url.PathEscape(arguments[0]), force), nil, keyColumns)
		},
	}
	command.Flags().BoolVar(&force, "force", false, "also if it is the last operator key that can create keys")
	return command
}

func (p *program) keyRotateCommand() *cobra.Command {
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
