package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/inspect"
	"github.com/hivellm/nexus/fsm/command"
)

func (p clusterCommands) upgradeCommand() *cobra.Command {
	command := &cobra.Command{Use: "upgrade", Short: "Check and finish the upgrade of a cluster to a new release", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(p.upgradeCheckCommand(), p.finalizeCommand())
	return command
}

func (p clusterCommands) upgradeCheckCommand() *cobra.Command {
	var wait time.Duration
	command := &cobra.Command{
		Use:   "check",
		Short: "Check that a node can be restarted with this binary now, without interrupting service",
		Long: "Run it with the new binary and all nodes in --addr, before each node's restart. It changes nothing.\n" +
			"Exit code: 0 safe to restart, 1 not safe, 5 no node reached.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			var found health.Diagnosis
			err := p.doctor().look(c.Context(), wait, func(cluster *client.Client) (_ bool, err error) {
				found, err = inspect.CheckUpgrade(c.Context(), cluster, command.FeatureLevel)
				return found.Result == health.OK, err
			})
			if err != nil {
				return err
			}
			return p.doctor().printDiagnosis(found)
		},
	}
	command.Flags().DurationVar(&wait, "wait", 0, "wait this long for all checks to pass, such as 5m")
	return command
}

func (p clusterCommands) finalizeCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "finalize",
		Short: "Enable the features of the new release; afterwards a downgrade is no longer possible",
		Long: "First restart every node with the new release, one after another. Until you run this command, you can go back to the\n" +
			"previous release, and new features that change the replicated log are disabled. It fails while a node does not respond or\n" +
			"runs the previous release.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cluster, err := p.client()
			if err != nil {
				return err
			}
			done, err := cluster.API().Cluster().FinalizeUpgrade(c.Context())
			if err != nil {
				return err
			}
			p.printer().Note("the cluster is now at feature level %d", done.FeatureLevel)
			if done.FeatureLevel < command.FeatureLevel {
				p.printer().Note(`this release has level %d, so a node still runs an earlier one: "nexus cluster status" names it. Finalize again after its upgrade`, command.FeatureLevel)
			}
			return p.printValue(map[string]any{"cluster": []any{done}}, "cluster", []string{"feature_level"})
		},
	}
}
