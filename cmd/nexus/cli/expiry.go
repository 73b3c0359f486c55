package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/backup/tenantcopy"
)

// clusterExpiryPaused is the note of the commands that pause a cluster's expiry.
const clusterExpiryPaused = `expiry is paused in the whole cluster: once you have checked the data, "nexus cluster expiry resume" lets it go on`

func (p clusterCommands) clusterExpiryCommand() *cobra.Command {
	command := &cobra.Command{Use: "expiry", Short: "End the pause of the cluster's expiry rules", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(&cobra.Command{
		Use: "resume", Short: "Let data expire again after a restore, a recovery or a jump of the time (operator key)", Args: cobra.NoArgs,
		Long: "Ends the pause of expiry that a restore, a recovery or a jump of the time by more than a day has set. All data that is due by\n" +
			"the cluster's time is then deleted, so check the clocks first. Databases that have a pause of their own keep it.",
		RunE: func(c *cobra.Command, _ []string) error {
			cluster, err := p.client()
			if err != nil {
				return err
			}
			var resumed types.ExpiryResumption
			if err := cluster.Into(c.Context(), http.MethodPost, "/cluster/expiry/resume", nil, &resumed); err != nil {
				return err
			}
			if resumed.Warning != "" {
				p.printer().Note("warning: %s", resumed.Warning)
			}
			return p.printRow(resumed, []string{"was_paused", "paused_databases"})
		},
	})
	return command
}

// notePausedRules tells the operator in which of the copied databases expiry or data roles are paused.
func (p *program) notePausedRules(copied *tenantcopy.Source) {
	expiry, roles := copied.PausedRules()
	for _, database := range expiry {
		p.cluster().notePausedExpiry(database)
	}
	for _, database := range roles {
		p.printer().Note(pausedRolesNote, database)
	}
}

func (p clusterCommands) notePausedExpiry(database string) {
	p.printer().Note("expiry is paused in database %s, until its tenant runs CALL db.expiry.resume() there", database)
}
