package cli

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

func (p clusterCommands) clusterLimitsCommand() *cobra.Command {
	const flag = "max-database-bytes"
	var size string
	command := &cobra.Command{
		Use: "limits", Short: "Show or change the limits that apply to all tenants (operator key)", Args: cobra.NoArgs,
		Long: "A change applies on all nodes at once. A database above a lowered limit keeps its data and stops growing.",
		RunE: func(c *cobra.Command, _ []string) error {
			if !c.Flags().Changed(flag) {
				return p.printLimits(c.Context(), http.MethodGet, nil)
			}
			limit := types.NoLimit()
			if size != "none" {
				bytes, err := config.ParseSize(size)
				if err != nil {
					return usage("--%s: %s, or none", flag, err)
				}
				limit = types.LimitOf(uint64(bytes))
			}
			return p.printLimits(c.Context(), http.MethodPatch, types.ClusterLimits{MaxDatabaseBytes: limit})
		},
	}
	command.Flags().StringVar(&size, flag, "", "`SIZE` that one database may grow to, such as 8GiB, or none")
	return command
}

// printLimits sends a request and prints the limits in the response. A table says "none" where JSON has null.
func (p clusterCommands) printLimits(ctx context.Context, method string, body any) error {
	answer, err := p.fetch(ctx, method, "/cluster/limits", body)
	if err != nil {
		return err
	}
	return p.printer().Data(answer, func() (output.Table, error) {
		var limits types.ClusterLimits
		err := json.Unmarshal(answer, &limits)
		return output.Table{Columns: []string{"max_database_bytes"}, Rows: [][]string{{limits.MaxDatabaseBytes.String()}}}, err
	})
}
