package cli

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
)

func (p setupCommands) secretsCommand() *cobra.Command {
	var dir string
	var life time.Duration
	command := &cobra.Command{
		Use:   "secrets --data DIR",
		Short: "Create the secrets from which nodes make their own files (cluster.secrets_dir)",
		Long:  "Creates a CA, the cluster's secret, the gossip key, an operator key and a key for metrics. Secrets that exist are kept.",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			switch {
			case dir == "":
				return usage("--data is required: the directory of the secrets")
			case !c.Flags().Changed("renew"):
				return p.makeSecrets(dir)
			case life <= 0:
				return usage("--renew must be positive, such as 87600h")
			}
			if err := provision.RenewSecrets(dir, life); err != nil {
				return err
			}
			p.printer().Note("next: give the new %s to the nodes, which load it by themselves, and to clients", filepath.Join(dir, provision.FileAuthority))
			return nil
		},
	}
	command.Flags().StringVar(&dir, "data", "", "directory of the secrets")
	command.Flags().DurationVar(&life, "renew", 0, "renew the CA's certificate instead, so that it is valid this long from now")
	return command
}

func (p setupCommands) makeSecrets(dir string) error {
	made, err := provision.MakeSecrets(dir)
	if err != nil {
		return err
	}
	authority, err := provision.SecretsAuthority(dir)
	if err != nil {
		return err
	}
	if _, err := provision.SecretsKeys(dir); err != nil {
		return err
	}
	row := map[string]any{"cluster_id": authority.ClusterID(), "created": made, "operator_key_file": filepath.Join(dir, provision.FileOperatorKey)}
	return p.printRow(row, []string{"cluster_id", "created", "operator_key_file"})
}

func (p setupCommands) seedCommand() *cobra.Command {
	var o sourceOptions
	var file string
	command := &cobra.Command{
		Use:   "seed SOURCE",
		Short: "Restore a backup into the first node of a new cluster with cluster.secrets_dir",
		Long: "Run it before \"nexus serve\", with the same environment or configuration file, while the other nodes run. It does nothing\n" +
			"on the other nodes, on a node that has run before, and once the cluster exists.\n" + sourceHelp,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			o.path = arguments[0]
			settings, err := config.Load(file, os.LookupEnv, nil)
			if err != nil {
				return err
			}
			if settings.Cluster.SecretsDir == "" {
				return usage("this command is for nodes with cluster.secrets_dir: use \"nexus backup restore\" for others")
			}
			logger, _ := newLogger(p.notes, settings.Log)
			skipped, err := node.Seed(c.Context(), settings, logger, func(first node.FirstNode) error {
				return p.seed(c.Context(), &o, settings.DataDir, first)
			})
			if err == nil && skipped != "" {
				p.printer().Note("nothing is restored: %s", skipped)
			}
			return err
		},
	}
	o.addFlags(command)
	command.Flags().StringVar(&file, "config", "", "the node's configuration file")
	return command
}

func (p setupCommands) seed(ctx context.Context, o *sourceOptions, dataDir string, first node.FirstNode) error {
	work, err := restore.WorkDir(dataDir)
	if err != nil {
		return err
	}
	o.work = cmp.Or(o.work, work)
	err = p.backups().withImage(ctx, o, func(image *restore.Image) error {
		index := image.Applied()
		source := image.ClusterID()
		if err := image.SeedFirst(dataDir, work, first.ClusterID, first.Contact, *first.Operator); err != nil {
			return err
		}
		p.printer().Note("restored index %d of cluster %s, %s", index, source, restore.Format(image.Time))
		return nil
	})
	return errors.Join(err, os.RemoveAll(work))
}
