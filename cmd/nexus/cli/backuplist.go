package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
)

func (p backupCommands) backupListCommand() *cobra.Command {
	var secretFile string
	var s3 s3Options
	command := &cobra.Command{
		Use: "list DIR|URL", Short: "List the backups in a directory or a bucket, and up to when each can be restored", Args: cobra.ExactArgs(1),
		Long: "Lists the backups, the newest first. It needs no cluster and reads only names and headers; \"backup verify\" checks contents.",
		RunE: func(c *cobra.Command, arguments []string) error {
			vault, err := openVault(secretFile, nil, s3)
			if err != nil {
				return err
			}
			backups, err := vault.WithContext(c.Context()).List(arguments[0])
			if err != nil {
				return err
			}
			rows := []map[string]any{}
			for _, b := range backups {
				rows = append(rows, listedRow(b))
			}
			return p.printValue(map[string]any{"backups": rows}, "backups", []string{"time", "kind", "index", "bytes", "restorable_until", "file", "note"})
		},
	}
	command.Flags().StringVar(&secretFile, "secret-file", "", "file with the passphrase or the age key, to read the headers of backups that were made by hand")
	s3.addFlags(command)
	return command
}

func listedRow(b restore.Listed) map[string]any {
	row := map[string]any{"file": b.Path, "kind": b.Kind, "bytes": b.Bytes, "note": b.Note, "cluster_id": nil, "index": nil}
	if b.ClusterID != "" {
		row["cluster_id"], row["index"] = b.ClusterID, b.Index
	}
	for key, moment := range map[string]time.Time{"time": b.Time, "restorable_until": b.Until} {
		row[key] = nil
		if !moment.IsZero() {
			row[key] = restore.Format(moment)
		}
	}
	return row
}
