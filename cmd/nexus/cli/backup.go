package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// backupCommands write, list, verify and restore backups, and export and import tenants.
type backupCommands struct{ *program }

func (p *program) backups() backupCommands { return backupCommands{p} }

func (p backupCommands) backupCommand() *cobra.Command {
	command := &cobra.Command{Use: "backup", Short: "Back up a cluster; list, verify and restore backups", Args: cobra.NoArgs, RunE: needsSubcommand}
	command.AddCommand(p.backupCreateCommand(), p.backupListCommand(), p.backupVerifyCommand(), p.backupRestoreCommand())
	return command
}

// saveOptions say where and how a backup is written.
type saveOptions struct {
	path, secretFile string
	recipients       []string
	incremental      bool
	s3               s3Options
}

func (o *saveOptions) addFlags(command *cobra.Command) {
	command.Flags().StringVar(&o.secretFile, "secret-file", "", "encrypt with the passphrase or the age key in this file")
	command.Flags().StringArrayVar(&o.recipients, "recipient", nil, "encrypt to this public age key")
	command.Flags().StringVar(&o.s3.encryption, "s3-encryption", "", "server-side encryption: AES256, aws:kms or aws:kms=KEY (default: the bucket's)")
	o.s3.addFlags(command)
}

// s3Options say where the buckets of s3:// URLs are.
type s3Options struct{ endpoint, region, addressing, encryption string }

func (o *s3Options) addFlags(command *cobra.Command) {
	command.Flags().StringVar(&o.endpoint, "s3-endpoint", "", "`URL` of the server for s3:// (default: $AWS_ENDPOINT_URL_S3, $AWS_ENDPOINT_URL, or AWS)")
	command.Flags().StringVar(&o.region, "s3-region", "", "region of the bucket (default: $AWS_REGION, or the bucket is asked)")
	command.Flags().StringVar(&o.addressing, "s3-addressing", "", "where requests name the bucket: auto (default), path or virtual")
}

func (p backupCommands) backupCreateCommand() *cobra.Command {
	var o saveOptions
	var stopped string
	command := &cobra.Command{
		Use: "create FILE|DIR/|URL|-", Short: "Back up the whole cluster at one index, from any node (operator key)", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			o.path = arguments[0]
			if stopped != "" {
				return p.save(c.Context(), o, func(read func(io.Reader) error) error { return p.readStopped(c.Context(), stopped, read) })
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			if err := p.save(c.Context(), o, func(read func(io.Reader) error) error { return cluster.Download(c.Context(), "/admin/backup", read) }); err != nil {
				return err
			}
			if status, err := cluster.API().Cluster().Status(c.Context()); err == nil && status.Cell != "" { // a key for backups need not read the status
				p.printer().Note("this is cell %s alone; back up each other cell with --cell", status.Cell)
			}
			return nil
		},
	}
	o.addFlags(command)
	command.Flags().BoolVar(&o.incremental, "incremental", false, "store only the changes since the newest backup in DIR")
	command.Flags().StringVar(&stopped, "data", "", "read the data directory of a stopped node instead of a cluster")
	return command
}

func (p backupCommands) tenantExportCommand() *cobra.Command {
	var o saveOptions
	command := &cobra.Command{
		Use: "export TENANT FILE|URL|-", Short: "Write a tenant's databases, limits and keys to a file", Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, arguments []string) error {
			cluster, err := p.client()
			if err != nil {
				return err
			}
			id, err := resolveTenant(c.Context(), cluster.API().Admin(), arguments[0])
			if err != nil {
				return err
			}
			o.path = arguments[1]
			return p.save(c.Context(), o, func(read func(io.Reader) error) error {
				return cluster.Download(c.Context(), "/admin/tenants/"+id+"/export", read)
			})
		},
	}
	o.addFlags(command)
	return command
}

// readStopped makes a backup of a stopped node.
func (p backupCommands) readStopped(ctx context.Context, dir string, read func(io.Reader) error) error {
	return p.withImage(ctx, &sourceOptions{path: dir}, func(image *restore.Image) error {
		in, out := io.Pipe()
		var writer sync.WaitGroup
		defer writer.Wait()
		defer in.Close()
		writer.Go(func() {
			out.CloseWithError(backup.Write(out, image.StateMachine, tenancy.ID{}, func() time.Time { return image.Time }))
		})
		return read(in)
	})
}

func openVault(secretFile string, recipients []string, s3 s3Options) (vault restore.Vault, err error) {
	if err := (storage.Options{Addressing: s3.addressing, Encryption: s3.encryption}).Check(); err != nil {
		return vault, usage("%s", err)
	}
	if err := storage.CheckEndpoint(s3.endpoint); err != nil {
		return vault, usage("--s3-endpoint: %s", err)
	}
	var secret tenancy.Secret
	if secretFile != "" {
		secret, err = provision.ReadPassphrase(secretFile)
	}
	if err == nil {
		vault, err = restore.NewVault(secret.Reveal(), recipients)
	}
	if err != nil {
		return vault, usage("%s", err)
	}
	return vault.WithS3(s3.endpoint, s3.region).WithS3Requests(s3.addressing, s3.encryption), nil
}

// save stores the backup that fetch brings.
func (p backupCommands) save(ctx context.Context, o saveOptions, fetch func(read func(io.Reader) error) error) error {
	vault, err := openVault(o.secretFile, o.recipients, o.s3)
	if err != nil {
		return err
	}
	vault = vault.WithContext(ctx)
	var base *backup.Contents
	switch {
	case o.path == "-" && isTerminal(p.out):
		return usage("a backup cannot be written to a terminal: redirect the output, or name a file")
	case o.s3.addressing+o.s3.encryption != "" && !storage.IsURL(o.path):
		return usage("--s3-addressing and --s3-encryption need a URL to write to, such as s3://BUCKET/PREFIX")
	case o.s3.endpoint != "" && !storage.IsURL(o.path):
		return usage("--s3-endpoint needs a URL to write to, such as s3://BUCKET/PREFIX")
	case o.incremental && !restore.IsFolder(o.path):
		return usage("--incremental needs a directory of backups, such as backups/")
	case o.incremental:
		if base, err = vault.Base(o.path); err != nil {
			return cmp.Or(context.Cause(ctx), fmt.Errorf("no backup was made, since it could not be restored: %w\n  hint: without --incremental a full backup is made, which needs no other", err))
		}
		if base == nil {
			p.printer().Note("%s holds no backup to build on: this one is full", o.path)
		}
	}
	return fetch(func(in io.Reader) error { return p.store(ctx, o.path, vault, base, in) })
}

func (p backupCommands) store(ctx context.Context, path string, vault restore.Vault, base *backup.Contents, in io.Reader) error {
	r, err := backup.NewReader(in)
	if err != nil {
		return fmt.Errorf("what the node sent is not a backup: %w", err)
	}
	progress := p.progress("records")
	r.Progress = func() error {
		progress.update(min(r.Records, r.Header.Entities), r.Header.Entities)
		return context.Cause(ctx)
	}
	var size int64
	if path == "-" {
		err = vault.Write(p.out, r, nil)
	} else {
		path, size, err = vault.SaveCounting(path, r, base)
	}
	progress.end()
	switch {
	case errors.Is(err, backup.ErrDamaged):
		return fmt.Errorf("no backup was made: what the node sent is %w; see its log, or try another node", err)
	case err != nil || path == "-":
		return err
	}
	return p.printRow(map[string]any{
		"file": path, "cluster_id": r.Header.ClusterID, "index": r.Header.Index, "time": restore.Format(r.Header.Time),
		"records": r.Records, "bytes": size, "incremental": base != nil,
	}, []string{"file", "index", "time", "records", "bytes"})
}
