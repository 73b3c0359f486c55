package cli

import (
	"encoding/json"
	"os"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/config"
)

func (p *program) oauthCommand() *cobra.Command {
	var file string
	metadata := &cobra.Command{
		Use: "metadata --config FILE", Short: "Print the JSON document that clients must find at oauth.metadata_url", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			settings, err := config.Load(file, os.LookupEnv, nil)
			if err != nil {
				return err
			}
			if settings.OAuthSettings() == nil {
				return usage("OAuth is off: the node's configuration has no oauth.issuer")
			}
			encoder := json.NewEncoder(p.out)
			encoder.SetIndent("", "  ")
			return encoder.Encode(settings.OAuth.Metadata())
		},
	}
	metadata.Flags().StringVar(&file, "config", "", "a node's configuration file")
	command := &cobra.Command{Use: "oauth", Short: "Set up OAuth for agents and other clients", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(metadata)
	return command
}
