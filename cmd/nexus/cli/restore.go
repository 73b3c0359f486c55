package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// sourceHelp explains the argument of the commands that read a backup.
const sourceHelp = "SOURCE is a backup, a directory of backups (the newest that fits is taken), the data directory of a stopped node, or - for\nstandard input. A backup or a directory may be s3://BUCKET/PREFIX. The log archived in a backup.target is replayed too."

// sourceOptions say which state of a cluster to read.
type sourceOptions struct {
	path, secretFile, archive, moment, work string
	index                                   uint64
	skip                                    []uint
	clusterID                               string
	s3                                      s3Options
	// tellLoss makes withImage say what the source may lack.
	tellLoss bool
	// loadsDatabases is restore.Source.LoadsDatabases.
	loadsDatabases bool
}

func (o *sourceOptions) addFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&o.secretFile, "secret-file", "", "file with the passphrase or the age key of an encrypted backup")
	flags.StringVar(&o.archive, "archive", "", "after the backup, replay the log archived in this directory or s3:// URL (default: that in SOURCE)")
	flags.StringVar(&o.moment, "to", "", "stop the archived log at this moment, such as 2027-01-31T12:00:00Z (default: its end)")
	flags.Uint64Var(&o.index, "to-index", 0, "stop the archived log after this entry, where a wrong clock makes --to ambiguous")
	flags.UintSliceVar(&o.skip, "skip-entry", nil, "skip this log entry, as the cluster did")
	flags.StringVar(&o.work, "work-dir", "", "directory with space for an unencrypted copy of the data (default: --data, or $TMPDIR)")
	flags.StringVar(&o.clusterID, "cluster-id", "", "take a backup of this cluster, if several share SOURCE")
	o.s3.addFlags(command)
}

// withImage reads and checks a source, for the time of use.
func (p backupCommands) withImage(ctx context.Context, o *sourceOptions, use func(*restore.Image) error) (err error) {
	progress := p.progress("records")
	source := restore.Source{Path: o.path, Input: p.in, Archive: o.archive, ClusterID: o.clusterID, SkipEntries: indexesOf(o.skip), Progress: progress.update}
	source.LoadsDatabases = o.loadsDatabases
	if source.Vault, err = openVault(o.secretFile, nil, o.s3); err != nil {
		return err
	}
	if o.s3.endpoint != "" && !storage.IsURL(o.path) && !storage.IsURL(o.archive) {
		return usage("--s3-endpoint needs a URL to read from, such as s3://BUCKET/PREFIX")
	}
	source.Index = o.index
	if o.index != 0 && o.moment != "" {
		return usage("use either --to or --to-index")
	}
	if o.moment != "" {
		if source.Moment, err = time.Parse(time.RFC3339, strings.Replace(o.moment, " ", "T", 1)); err != nil {
			return usage("--to must be a time with its zone, such as 2027-01-31T12:00:00Z or 2027-01-31T13:00:00+01:00")
		}
	}
	image, err := restore.Open(ctx, source, o.work)
	progress.end()
	if errors.Is(err, restore.ErrNoArchive) {
		return usage("--to needs --archive, and so does --to-index: without the log, only the moment of a backup can be restored")
	} else if err != nil {
		return err
	}
	if image.Warning != "" {
		p.printer().Note("warning: %s", image.Warning)
	}
	bounded := o.moment != "" || o.index != 0
	if !image.EntryTime.IsZero() {
		p.printer().Note("replayed the log up to entry %d, stamped %s", image.Applied(), restore.Format(image.EntryTime))
	} else if bounded {
		p.printer().Note("the restored data is that of the backup, which ends with entry %d: the log has no later write up to that moment", image.Applied())
	}
	if err = use(image); err == nil && o.tellLoss && !bounded {
		p.printer().Note("%s", lossOf(image))
	}
	return errors.Join(err, image.Close())
}

// lossOf says what a restore lacks. The source cannot tell when its cluster stopped, so the figures are upper bounds.
func lossOf(image *restore.Image) string {
	text := fmt.Sprintf("the newest moment restored is %s: at most %d seconds of writes after it are lost", restore.Format(image.Time), ageSeconds(image))
	if 0 < image.Unarchived && image.Unarchived < image.Age {
		text += fmt.Sprintf(", and no more than about %.0f if the cluster could write to its target until it stopped", image.Unarchived.Seconds())
	}
	return text
}

func ageSeconds(image *restore.Image) int64 { return int64(math.Ceil(image.Age.Seconds())) }

func (p backupCommands) backupRestoreCommand() *cobra.Command {
	var (
		o          sourceOptions
		one        tenantOptions
		dir        string
		nodes      []string
		standalone bool
	)
	command := &cobra.Command{
		Use:   "restore SOURCE (--data DIR --node NAME=HOST:PEERPORT ... | --data DIR --standalone | --tenant TENANT)",
		Short: "Restore a backup as a new cluster, or one tenant of it into a running cluster",
		Long:  "With --data it creates the files of a new cluster, as \"cluster init\" does, with the data in each node's directory.\n" + sourceHelp,
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			o.path = arguments[0]
			o.tellLoss = true
			if err := one.checkSelectors(c); err != nil {
				return err
			}
			switch {
			case one.tenant != "" && dir == "" && len(nodes) == 0 && !standalone:
				return p.importTenant(c.Context(), &o, one)
			case one != tenantOptions{} || dir == "" || standalone == (len(nodes) > 0):
				return usage("use either --data with --node for each node of the new cluster, --data with --standalone, or --tenant")
			}
			return p.restoreCluster(c.Context(), &o, dir, nodes)
		},
	}
	o.addFlags(command)
	one.addFlags(command)
	flags := command.Flags()
	flags.StringVar(&dir, "data", "", "new directory for the cluster's files")
	flags.StringArrayVar(&nodes, "node", nil, "a node of the new cluster, as NAME=HOST:PEERPORT")
	flags.BoolVar(&standalone, "standalone", false, "create the directory of a standalone node, to look at the data")
	return command
}

// restoreCluster creates a cluster or, without nodes, a standalone node.
func (p backupCommands) restoreCluster(ctx context.Context, o *sourceOptions, dir string, texts []string) error {
	nodes, err := parseNodes(texts)
	if err != nil {
		return err
	}
	if err := restore.PrepareTarget(dir); err != nil {
		return err
	}
	o.work = cmp.Or(o.work, dir)
	return p.withImage(ctx, o, func(image *restore.Image) error {
		noteIncomplete(p.printer(), image)
		state := fmt.Sprintf("restored index %d of cluster %s, %s", image.Applied(), image.ClusterID(), restore.Format(image.Time))
		if member := image.Registry().Cells().Member(); member && len(nodes) == 0 {
			state += "\nit was a cell; the standalone copy has that cell's tenants, and is no part of the service"
		} else if member {
			state += "\nit was a cell, and serves no tenant until it has joined again with \"nexus cell add NAME --replace\", or run \"nexus cell leave --force\""
		}
		state += "\nit may lack the revocations, suspensions and deletions after the last moment that its source has: repeat those that no other cell knows"
		before := image.Registry().Tenants()
		if image.Expiries().Count() > 0 {
			state += "\n" + clusterExpiryPaused
		}
		state += "\n" + clusterRolesPaused
		if len(nodes) == 0 {
			if err := image.SeedStandalone(dir); err != nil {
				return err
			}
			p.printer().Note("%s\nnext: nexus serve --mode standalone --data_dir %s", state+changesSince(before, image), dir)
			return nil
		}
		made, err := image.SeedCluster(dir, nodes)
		if err != nil {
			return err
		}
		defer p.printer().Note("%s\nthe backup's keys work, and so does %s\nnext: copy each directory to its node and start it; clients need %s",
			state+changesSince(before, image), filepath.Join(dir, provision.FileOperatorKey), filepath.Join(dir, provision.FileAuthority))
		return p.setup().printNodes(made)
	})
}

// changesSince describes the tenants that the restore has deleted or renamed, because the archive shows that after its moment.
func changesSince(before []tenancy.Account, restored *restore.Image) (lines string) {
	for _, was := range before {
		switch now, exists := restored.Registry().Account(was.ID); {
		case !exists:
			lines += fmt.Sprintf("\ntenant %s (%s) is left out, since it was deleted after that moment: --tenant id:%[1]s --same-tenant brings it back", was.ID, was.Name)
		case now.Name != was.Name:
			lines += fmt.Sprintf("\ntenant %s is named %q, since it has given up the name %q after that moment", was.ID, now.Name, was.Name)
		}
	}
	return lines
}
