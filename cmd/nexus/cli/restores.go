package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/backup/tenantcopy"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// swapOptions are the flags of the commands that swap databases in.
type swapOptions struct {
	keep         retention
	ignoreLimits bool
}

func (o *swapOptions) addFlags(command *cobra.Command) {
	command.Flags().Var(&o.keep, "keep", "how long what is replaced can be brought back, from 1s to 2160h (default 168h)")
	command.Flags().BoolVar(&o.ignoreLimits, "ignore-limits", false, "restore even if the data exceeds the tenant's limits")
}

// retention is the value of --keep; 0 if the flag is absent.
type retention time.Duration

// Set implements pflag.Value.
func (r *retention) Set(text string) error {
	keep, err := time.ParseDuration(text)
	if err != nil || keep < time.Second || keep > restores.MaxRetention {
		return fmt.Errorf("expected a duration from 1s to %.0fh", restores.MaxRetention.Hours())
	}
	*r = retention(keep)
	return nil
}

// String implements pflag.Value.
func (r *retention) String() string {
	if *r == 0 {
		return ""
	}
	return time.Duration(*r).String()
}

// Type implements pflag.Value.
func (*retention) Type() string { return "duration" }

// swapIn makes a restore the tenant's live databases, and returns the restore that holds the replaced ones.
func (p backupCommands) swapIn(ctx context.Context, cluster *client.Client, tenant string, id uint32, o swapOptions) (replaced types.Restore, err error) {
	request := types.SwapRequest{KeepSeconds: int64(time.Duration(o.keep) / time.Second), IgnoreLimits: o.ignoreLimits}
	err = tenantcopy.UntilKnown(ctx, func() error {
		return cluster.Into(ctx, http.MethodPost, fmt.Sprintf("%s/%d/swap?exact_keep=true", tenantcopy.RestoresPath(tenant), id), request, &replaced)
	})
	if errors.As(err, new(*restore.UnknownOutcome)) || err != nil && ctx.Err() != nil {
		p.printer().Note(`restore %d may have been swapped in: if so, "nexus tenant restores ls %s" no longer lists it`, id, tenant)
	}
	return replaced, err
}

// hasCode reports whether an error is a response with a code, from either of the two clients.
func hasCode(err error, code apierror.Code) bool {
	problem, refused := errors.AsType[*client.Problem](client.Adapt(err))
	return refused && problem.Code == code
}

func undoHint(tenant string, replaced types.Restore) string {
	return fmt.Sprintf(`what was replaced is kept until %s: "nexus tenant restores undo %s %d" brings it back`, *replaced.ExpiresAt, tenant, replaced.ID)
}

func (p backupCommands) tenantRestoresCommand() *cobra.Command {
	command := &cobra.Command{
		Use: "restores", Short: "List, bring back and discard what restores with --replace have replaced", Args: cobra.NoArgs, RunE: needsSubcommand,
	}
	command.AddCommand(
		&cobra.Command{
			Use: "ls TENANT", Short: "List a tenant's replaced data, and what an unfinished restore has prepared", Args: cobra.ExactArgs(1),
			RunE: func(c *cobra.Command, arguments []string) error {
				_, _, list, err := p.restoresOf(c.Context(), arguments[0])
				if err != nil {
					return err
				}
				return p.printRestores(list)
			},
		},
		p.restoresUndoCommand(),
		p.restoresDiscardCommand(),
	)
	return command
}

// restoresOf returns the id and the restores of the tenant that an argument names.
func (p backupCommands) restoresOf(ctx context.Context, argument string) (cluster *client.Client, tenant string, list []types.Restore, err error) {
	if cluster, err = p.client(); err != nil {
		return nil, "", nil, err
	}
	admin := cluster.API().Admin()
	if tenant, err = resolveTenant(ctx, admin, argument); err != nil {
		return nil, "", nil, err
	}
	list, err = admin.Restores(ctx, tenant)
	return cluster, tenant, list, err
}

// restoreRow is a restore in the commands' output, with the sums of its databases.
type restoreRow struct {
	types.Restore
	Names         string `json:"names"`
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
}

func (p backupCommands) printRestores(list []types.Restore) error {
	rows := make([]restoreRow, len(list))
	for i, one := range list {
		row := restoreRow{Restore: one}
		names := make([]string, len(one.Databases))
		for j, d := range one.Databases {
			names[j] = d.Name
			row.Nodes += d.Nodes
			row.Relationships += d.Relationships
			row.Bytes += d.Bytes
		}
		row.Names = strings.Join(names, ",")
		rows[i] = row
	}
	return p.printValue(map[string]any{"restores": rows}, "restores", []string{"id", "state", "as_of", "expires_at", "names", "nodes", "relationships", "bytes", "copy"})
}

func parseRestoreID(text string) (uint32, error) {
	id, err := strconv.ParseUint(text, 10, 32)
	if err != nil || id == 0 {
		return 0, usage(`%q is not the id of a restore: "nexus tenant restores ls" lists them`, text)
	}
	return uint32(id), nil
}

func (p backupCommands) restoresUndoCommand() *cobra.Command {
	var o swapOptions
	command := &cobra.Command{
		Use: "undo TENANT [ID]", Short: "Bring replaced data back (default: that of the most recent restore); what is live now is kept in turn", Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, arguments []string) (err error) {
			var id uint32
			if len(arguments) == 2 {
				if id, err = parseRestoreID(arguments[1]); err != nil {
					return err
				}
			}
			return p.undoRestore(c.Context(), arguments[0], id, o)
		},
	}
	o.addFlags(command)
	return command
}

// undoRestore swaps in the replaced data with an id, or for 0 the most recent of a restore.
func (p backupCommands) undoRestore(ctx context.Context, argument string, id uint32, o swapOptions) error {
	cluster, tenant, list, err := p.restoresOf(ctx, argument)
	if err != nil {
		return err
	}
	var chosen *types.Restore
	for i, one := range list {
		if one.State == types.RestoreReplaced && (id == 0 && !one.Copy || one.ID == id) {
			chosen = &list[i]
		}
	}
	if chosen == nil {
		return &client.Problem{Code: apierror.NotFound, Status: http.StatusNotFound,
			Detail: fmt.Sprintf(`tenant %s has no such replaced data: "nexus tenant restores ls %[1]s" lists what is kept`, tenant)}
	}
	replaced, err := p.swapIn(ctx, cluster, tenant, chosen.ID, o)
	if err != nil {
		return err
	}
	for _, d := range chosen.Databases {
		if d.ExpiryRules > 0 {
			p.cluster().notePausedExpiry(d.Name)
		}
		if d.HasRoles {
			p.printer().Note(pausedRolesNote, d.Name)
		}
	}
	p.printer().Note("tenant %s has back what was replaced at %s\n%s", tenant, *chosen.AsOf, undoHint(tenant, replaced))
	return p.printRestores([]types.Restore{replaced})
}

func (p backupCommands) restoresDiscardCommand() *cobra.Command {
	var confirmed bool
	command := &cobra.Command{
		Use: "discard TENANT ID --yes", Short: "Delete replaced or prepared data before it expires", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, arguments []string) error {
			id, err := parseRestoreID(arguments[1])
			if err != nil {
				return err
			}
			if !confirmed {
				return usage("this deletes the data of restore %d of tenant %s for good: confirm with --yes", id, arguments[0])
			}
			cluster, tenant, _, err := p.restoresOf(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			if err := cluster.API().Admin().DiscardRestore(c.Context(), tenant, id); err != nil {
				return err
			}
			p.printer().Note("discarded restore %d of tenant %s", id, tenant)
			return nil
		},
	}
	command.Flags().BoolVar(&confirmed, "yes", false, "confirm the deletion")
	return command
}
