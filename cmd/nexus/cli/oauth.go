package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
)

// maxTokenInput is far more than the longest token.
const maxTokenInput = 1 << 20

func (p keyCommands) oauthCommand() *cobra.Command {
	command := &cobra.Command{Use: "oauth", Short: "Set up OAuth for agents and other clients", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(
		oauthSubcommand("metadata", "Print the JSON document that clients must find at oauth.metadata_url",
			func(_ *cobra.Command, s api.OAuthSettings) error { return p.printIndented(s.Metadata()) }),
		oauthSubcommand("explain", "Show how the access token on standard input is understood, or why it is refused", p.explainToken),
	)
	return command
}

func oauthSubcommand(name, short string, run func(*cobra.Command, api.OAuthSettings) error) *cobra.Command {
	var file string
	command := &cobra.Command{
		Use: name + " --config FILE", Short: short, Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			settings, err := config.Load(file, os.LookupEnv, nil)
			if err != nil {
				return err
			}
			if settings.OAuthSettings() == nil {
				return usage("OAuth is off: the node's configuration has no oauth.issuer")
			}
			return run(c, settings.OAuth)
		},
	}
	command.Flags().StringVar(&file, "config", "", "a node's configuration file")
	return command
}

func (p keyCommands) explainToken(c *cobra.Command, s api.OAuthSettings) error {
	input, err := io.ReadAll(io.LimitReader(p.in, maxTokenInput))
	if err != nil {
		return fmt.Errorf("read the token: %w", err)
	}
	e := s.Explain(c.Context(), strings.TrimPrefix(strings.TrimSpace(string(input)), "Bearer "))
	if err := p.printIndented(e); err != nil {
		return err
	}
	if !e.Valid {
		return &client.Problem{Code: apierror.InvalidToken, Detail: "the token is refused: " + e.Reason, Hint: "compare its claims with the settings of oauth"}
	}
	p.printer().Note("nodes accept it if the tenant with the %s %q exists and is active", e.TenantBy, e.Tenant)
	return nil
}

func (p *program) printIndented(document any) error {
	encoder := json.NewEncoder(p.out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(document)
}
