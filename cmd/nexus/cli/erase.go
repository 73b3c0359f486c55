package cli

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

const erasurePath = "/cluster/erasure"

func (p clusterCommands) clusterEraseCommand() *cobra.Command {
	var wait time.Duration
	var status bool
	command := &cobra.Command{
		Use: "erase", Short: "Remove deleted data from the disks of all nodes now (operator key)", Args: cobra.NoArgs,
		Long: "Removes what has been deleted or overwritten from each node's store, log, snapshots and images, which otherwise happens\n" +
			"within erasure.deadline. It deletes no live data, and no backup. Exit code: 0 all is erased, 8 not yet.",
		RunE: func(c *cobra.Command, _ []string) error {
			var state types.Erasure
			var err error
			if status {
				err = p.doctor().look(c.Context(), 0, func(cluster *client.Client) (bool, error) {
					return true, cluster.Into(c.Context(), http.MethodGet, erasurePath, nil, &state)
				})
			} else {
				state, err = p.erase(c.Context(), wait)
			}
			if err != nil {
				return err
			}
			return p.printErasure(state)
		},
	}
	command.Flags().DurationVar(&wait, "wait", 10*time.Minute, "wait this long for all nodes to finish")
	command.Flags().BoolVar(&status, "status", false, "only show how far the nodes are")
	return command
}

// erase asks for an erasure and waits. It asks again if a node is not at work, as after its restart.
func (p clusterCommands) erase(ctx context.Context, wait time.Duration) (state types.Erasure, err error) {
	var request types.ErasureRequest
	ask := true
	err = p.doctor().look(ctx, wait, func(cluster *client.Client) (_ bool, err error) {
		state = types.Erasure{}
		if ask {
			err = cluster.Into(ctx, http.MethodPost, erasurePath, request, &state)
		} else {
			err = cluster.Into(ctx, http.MethodGet, erasurePath, nil, &state)
		}
		if err != nil {
			return false, err
		}
		if request.Index == 0 && !state.Done && wait > 0 {
			p.printer().Note("the nodes are erasing; waiting up to %v", wait)
		}
		if ask {
			request.Index = state.Index
		}
		state.Index = request.Index
		state.Done = len(state.Missing) == 0 && len(state.Nodes) > 0
		ask = false
		for _, node := range state.Nodes {
			if node.ErasedThrough < state.Index {
				state.Done = false
				ask = ask || !node.Running
			}
		}
		return state.Done, nil
	})
	return state, err
}

// printErasure prints the nodes, and returns an error unless all are done.
func (p clusterCommands) printErasure(state types.Erasure) error {
	table := output.Table{Columns: []string{"node", "state", "deadline", "waits_for"}}
	for _, node := range state.Nodes {
		word, deadline := "pending", ""
		if node.Deadline != nil {
			deadline = node.Deadline.UTC().Format(time.RFC3339)
		}
		switch {
		case node.ErasedThrough >= state.Index:
			word, deadline = "erased", ""
		case node.Overdue:
			word = "overdue"
		case node.Running:
			word = "erasing"
		}
		table.Rows = append(table.Rows, []string{node.Name, word, deadline, node.WaitsFor})
	}
	for _, name := range state.Missing {
		table.Rows = append(table.Rows, []string{name, "unknown", "", "its answer: it is down"})
	}
	text, err := json.Marshal(state)
	if err == nil {
		err = p.printer().Data(text, func() (output.Table, error) { return table, nil })
	}
	if err != nil || state.Done {
		return err
	}
	return &unwell{"deleted data may still be on a disk; to erase it and wait: nexus cluster erase", apierror.ExitPartlyDone}
}
