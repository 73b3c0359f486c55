package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// drainPollInterval is how often the progress of a drain is checked.
const drainPollInterval = 300 * time.Millisecond

func (p clusterCommands) drainCommand() *cobra.Command {
	var wait, undo bool
	command := &cobra.Command{
		Use:   "drain NODE",
		Short: "Remove a running node (id or unique name) from the cluster without failing requests",
		Long: "The node stops accepting requests, transfers leadership, finishes its work, leaves the cluster permanently and stops.\n" +
			"The drain continues without this command. Run it again to see the progress.",
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			if wait && undo {
				return usage("--wait and --undo cannot be combined")
			}
			return p.drain(c.Context(), arguments[0], wait, undo)
		},
	}
	command.Flags().BoolVar(&wait, "wait", false, "wait until the node has left, and show what it waits for")
	command.Flags().BoolVar(&undo, "undo", false, "cancel the drain")
	return command
}

func (p clusterCommands) drain(ctx context.Context, node string, wait, undo bool) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	change := cluster.API().Cluster().Drain
	if undo {
		change = cluster.API().Cluster().CancelDrain
	}
	now, err := change(ctx, node)
	if err != nil {
		return err
	}
	if wait {
		others, err := p.otherNodes(ctx, cluster, now.ID)
		if err != nil {
			return err
		}
		if now, err = p.awaitDrain(ctx, others, now); err != nil {
			return err
		}
	}
	return p.printDrain(now)
}

// otherNodes returns a client that also tries the cluster's other nodes, since the drained node stops at the end.
func (p clusterCommands) otherNodes(ctx context.Context, cluster *client.Client, leaving string) (*client.Client, error) {
	status, err := cluster.API().Cluster().Status(ctx)
	if err != nil {
		return nil, err
	}
	var more []string
	for _, n := range status.Nodes {
		if n.ID != leaving && n.HTTP != "" {
			more = append(more, n.HTTP)
		}
	}
	return cluster.With(more)
}

// awaitDrain waits until the node has left, and prints each change of what it waits for. A temporary failure does not
// end the wait, because the drain continues by itself.
func (p clusterCommands) awaitDrain(ctx context.Context, cluster *client.Client, now types.Drain) (types.Drain, error) {
	ticker := time.NewTicker(drainPollInterval)
	defer ticker.Stop()
	for shown := ""; now.State == "draining"; {
		if now.HeldBy != shown {
			p.printer().Note("%s: %s", now.Name, now.HeldBy)
			shown = now.HeldBy
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return now, fmt.Errorf("stopped waiting, but the drain of %s continues; to cancel it: nexus cluster drain %s --undo", now.Name, now.ID)
		}
		next, err := cluster.API().Cluster().DrainStatus(ctx, now.ID)
		var unreachable *apiclient.UnreachableError
		switch {
		case errors.As(err, &unreachable):
			return now, fmt.Errorf("%w; the drain of %s continues: use the address of another node", err, now.Name)
		case err != nil && ctx.Err() == nil:
			return now, err
		case err == nil:
			if next.Name == "" {
				next.Name = now.Name
			}
			now = next
		}
	}
	return now, nil
}

// printDrain prints the progress of a drain and what remains of the cluster.
func (p clusterCommands) printDrain(d types.Drain) error {
	printer := p.printer()
	title := d.Name
	if title == "" {
		title = d.ID
	}
	switch d.State {
	case "removed":
		printer.Note("%s has left the cluster permanently; %d voters remain, failures_tolerated: %d", title, d.Voters, d.FailuresTolerated)
	case "draining":
		printer.Note("%s is being drained; %d voters will remain, failures_tolerated: %d", title, d.Voters, d.FailuresTolerated)
	default:
		printer.Note("%s stays; %d voters, failures_tolerated: %d", title, d.Voters, d.FailuresTolerated)
	}
	columns := []string{"name", "id", "state", "held_by", "requests_left", "transactions_open", "voters", "failures_tolerated"}
	return p.printValue(map[string]any{"members": []types.Drain{d}}, "members", columns)
}

func (p clusterCommands) removeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "remove NODE",
		Short: "Remove a dead node (id or unique name) from the cluster permanently",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			cluster, err := p.client()
			if err != nil {
				return err
			}
			gone, err := cluster.API().Cluster().RemoveMember(c.Context(), arguments[0])
			if err != nil {
				return err
			}
			if gone.Name == "" {
				gone.Name = arguments[0]
			}
			return p.printDrain(gone)
		},
	}
}
