package cli

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// moveColumns are the columns of a move in tables.
var moveColumns = []string{"tenant_id", "cell", "epoch", "moving"}

func (p cellCommands) tenantMoveCommand() *cobra.Command {
	var to string
	var noWait, cancel bool
	command := &cobra.Command{
		Use: "move TENANT", Short: "Move a tenant to another cell while it works", Args: cobra.ExactArgs(1),
		Long: "Requests wait for a moment at the end, and open transactions must be run again. The move continues without this command.",
		RunE: func(c *cobra.Command, arguments []string) error {
			if p.cell != "" {
				return usage("--to names the cell to move to; the tenant's own needs no --cell")
			}
			id, err := p.tenantID(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			if cancel {
				return p.printObject(c.Context(), http.MethodDelete, "/admin/tenants/"+id+"/move", nil, moveColumns)
			}
			return p.moveTenant(c.Context(), id, to, !noWait)
		},
	}
	command.Flags().StringVar(&to, "to", "", "name or label of the cell (default: the one with the most room among those with the same labels)")
	command.Flags().BoolVar(&noWait, "no-wait", false, "return when the move has begun")
	command.Flags().BoolVar(&cancel, "cancel", false, "end the tenant's move; it stays in its cell")
	command.MarkFlagsMutuallyExclusive("cancel", "to")
	command.MarkFlagsMutuallyExclusive("cancel", "no-wait")
	return command
}

func (p cellCommands) cellMovesCommand() *cobra.Command {
	return &cobra.Command{
		Use: "moves", Short: "List the moves of all cells, with their progress and what blocks them", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return p.listAll(c.Context(), "/admin/moves", "moves", []string{"tenant_id", "cell", "wanted", "to", "stage", "copied_bytes", "total_bytes", "obstacle"})
		},
	}
}

// blockedIn says what keeps tenants from leaving a cell.
func blockedIn(c types.Cell) string {
	return fmt.Sprintf(`%s: tenants %d, blocked %d (see "nexus cell moves"); %s`, c.Name, c.Tenants, c.Blocked, c.Obstacle)
}

func (p cellCommands) moveTenant(ctx context.Context, id, to string, wait bool) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	path := "/admin/tenants/" + id + "/move"
	var now types.Move
	if err := cluster.Into(ctx, http.MethodPost, path, types.MoveRequest{To: to}, &now); err != nil {
		return err
	}
	if wait {
		err = p.follow(ctx, "the move of "+id, func(cluster *client.Client) (string, error) {
			now = types.Move{}
			switch err := cluster.Into(ctx, http.MethodGet, path, nil, &now); {
			case err != nil:
				return "", err
			case now.Moving && now.Obstacle != "" && now.Obstacle != now.Failure:
				return fmt.Sprintf("%s waits: %s", id, now.Obstacle), nil
			case now.Moving && now.TotalBytes > 0:
				return fmt.Sprintf("%s is leaving cell %s: %d%% copied", id, now.Cell, now.CopiedBytes*10/now.TotalBytes*10), nil
			case now.Moving && now.Failure != "":
				return fmt.Sprintf("attempt %d was rolled back: %s", now.FailedAttempts, now.Failure), nil
			case now.Moving:
				return fmt.Sprintf("%s is leaving cell %s", id, now.Cell), nil
			case now.Failure != "":
				return "", &client.Problem{Code: apierror.Conflict, Status: http.StatusConflict, Detail: fmt.Sprintf("tenant %s stays in cell %s: %s", id, now.Cell, now.Failure)}
			}
			return "", nil
		})
	}
	if err != nil {
		return err
	}
	if now.PausedDatabases > 0 {
		p.printer().Note("expiry is paused in %d of the tenant's databases, until it runs CALL db.expiry.resume() there", now.PausedDatabases)
	}
	return p.printRow(now, moveColumns)
}

// follow waits for work that continues without this command, and prints each change of its state. look returns "" at its end. A
// temporary failure does not end the wait.
func (p cellCommands) follow(ctx context.Context, work string, look func(*client.Client) (state string, err error)) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	ticker := time.NewTicker(drainPollInterval)
	defer ticker.Stop()
	for shown := ""; ; {
		state, err := look(cluster)
		if problem, ok := errors.AsType[*client.Problem](err); ok && problem.Status == http.StatusServiceUnavailable {
			state, err = problem.Detail, nil
		}
		if ctx.Err() != nil {
			return fmt.Errorf("stopped waiting, but %s continues", work)
		}
		if err != nil || state == "" {
			return err
		}
		if state != shown {
			p.printer().Note("%s", state)
			shown = state
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
}
