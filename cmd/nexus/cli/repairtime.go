package cli

import (
	"encoding/json"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

func (p clusterCommands) repairTimeCommand() *cobra.Command {
	var confirmed bool
	command := &cobra.Command{
		Use: "repair-time --yes", Short: "Set the cluster's time to what the nodes' clocks show (operator key)", Args: cobra.NoArgs,
		Long: "Sets the cluster's time to what the clocks of a majority of the voters show. \"nexus doctor\" prints the difference.\n" +
			"Forwards, this deletes data whose retention has ended and closes past months. Backwards, it revives no key and reopens no month.",
		RunE: func(c *cobra.Command, _ []string) error {
			if !confirmed {
				return usage("if the nodes' clocks are wrong, this deletes retained data early: check them with nexus doctor, and confirm with --yes")
			}
			answer, err := p.fetch(c.Context(), http.MethodPost, "/cluster/time", nil)
			if err != nil {
				return err
			}
			return p.printer().Data(answer, func() (output.Table, error) {
				var done types.TimeRepair
				err := json.Unmarshal(answer, &done)
				return output.Table{Columns: []string{"previous", "time"}, Rows: [][]string{{done.Previous.Format(time.RFC3339), done.Time.Format(time.RFC3339)}}}, err
			})
		},
	}
	command.Flags().BoolVar(&confirmed, "yes", false, "confirm that the nodes' clocks are right")
	return command
}
