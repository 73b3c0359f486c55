package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/inspect"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// environmentServiceKey has the service key itself, as in HiveHub's SDK.
const environmentServiceKey = "HIVEHUB_CLOUD_SERVICE_API_KEY"

// hubCheckOptions are the argument and flags of "nexus hub check".
type hubCheckOptions struct{ url, userID, serviceKeyFile string }

func (p hubCommands) hubCheckCommand() *cobra.Command {
	var o hubCheckOptions
	command := &cobra.Command{
		Use:   "check URL --user-id ID",
		Short: "Show which calls a HiveHub serves, how its responses are interpreted, and the settings to use; changes nothing",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			o.url = arguments[0]
			return p.checkHub(c.Context(), o)
		},
	}
	flags := command.Flags()
	flags.StringVar(&o.userID, "user-id", "", "id of a user whom the hub knows")
	flags.StringVar(&o.serviceKeyFile, "service-key-file", "", "file with the key for HiveHub's API (default: $"+environmentServiceKey+")")
	return command
}

func (p hubCommands) checkHub(ctx context.Context, o hubCheckOptions) error {
	serviceKey, options, err := o.read()
	if err != nil {
		return usage("%s", err)
	}
	client, err := hivehub.New(hivehub.Config{URL: o.url, ServiceKey: serviceKey, Logger: slog.New(slog.NewTextHandler(p.notes, nil))})
	if err != nil {
		return usage("%s", err)
	}
	defer client.Close()
	report := inspect.CheckHub(ctx, client, options)
	if file, err := filepath.Abs(o.serviceKeyFile); err == nil && o.serviceKeyFile != "" && len(report.Settings) > 0 {
		report.Settings = slices.Insert(report.Settings, 1, fmt.Sprintf("service_key_file = %q", file))
	}
	if err := p.printHubCheck(report); err != nil {
		return err
	}
	if len(report.Settings) == 0 {
		return errors.New("no contract works with these responses: check the URL, the service key and --user-id")
	}
	return nil
}

func (o hubCheckOptions) read() (serviceKey tenancy.Secret, options inspect.HubOptions, err error) {
	options = inspect.HubOptions{URL: o.url, UserID: o.userID}
	if err := hivehub.CheckUserID(o.userID); err != nil {
		return serviceKey, options, fmt.Errorf("--user-id is required: %w", err)
	}
	serviceKey = tenancy.NewSecret(os.Getenv(environmentServiceKey))
	if o.serviceKeyFile != "" {
		serviceKey, err = provision.ReadKey(o.serviceKeyFile)
	} else if serviceKey.IsZero() {
		err = errors.New("--service-key-file or $" + environmentServiceKey + " is required")
	}
	return serviceKey, options, err
}

func (p hubCommands) printHubCheck(report inspect.HubReport) error {
	text, err := json.Marshal(report)
	if err != nil {
		return err
	}
	asTable := false
	err = p.printer().Data(text, func() (output.Table, error) {
		asTable = true
		table := output.Table{Columns: []string{"call", "origin", "result", "understood"}}
		for _, c := range report.Calls {
			table.Rows = append(table.Rows, []string{c.Call, c.Origin, c.Result, c.Understood})
		}
		return table, nil
	})
	if err == nil && asTable && len(report.Settings) > 0 {
		p.printer().Note("\nsettings to use:\n[hivehub]\n%s", strings.Join(report.Settings, "\n"))
	}
	return err
}
