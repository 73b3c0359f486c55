package cli

import (
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/transfer/export"
	sources "github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

func (p dataCommands) exportCommand() *cobra.Command {
	var database, format, only string
	var overwrite bool
	command := &cobra.Command{
		Use:   "export [FILE]",
		Short: "Export a database as JSON Lines, CSV, a Cypher script or GraphML, to a file or to standard output",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			path := cmp.Or(strings.Join(arguments, ""), "-")
			if err := cmp.Or(checkExportName(path, format), checkExportTarget(path, overwrite)); err != nil {
				return err
			}
			what, err := export.New(cmp.Or(format, sources.FormatOf(path)), only)
			if err != nil {
				return usage("%s", err)
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			query := url.Values{"database": {database}, "format": {what.Name}, "only": {only}}
			err = cluster.DownloadResponse(c.Context(), client.Path("/export", query), func(response *http.Response) error {
				if err := p.saveExport(path, overwrite, response.Body); err != nil {
					return fmt.Errorf("the export is not complete: %w", err)
				}
				if cursor := response.Header.Get(types.HeaderCursor); cursor != "" {
					p.printer().Note("the later changes follow the cursor %s", cursor)
				}
				return nil
			})
			if err == nil {
				p.noteOtherDatabases(c.Context(), cluster, database)
			}
			return err
		},
	}
	command.Flags().StringVar(&database, "database", "", "database (default: default)")
	command.Flags().StringVar(&format, "format", "", "jsonl, csv, cypher or graphml (default: by the file's name, else jsonl)")
	command.Flags().StringVar(&only, "only", "", "some of schema,nodes,relationships,state (default: all)")
	command.Flags().BoolVar(&overwrite, "overwrite", false, "replace FILE if it exists")
	return command
}

// noteOtherDatabases names the databases that the export of one leaves out, so that nobody takes it for all of a tenant's data.
func (p dataCommands) noteOtherDatabases(ctx context.Context, cluster *client.Client, exported string) {
	databases, err := cluster.API().Databases(ctx)
	var others []string
	for _, d := range databases {
		if d.Name != tenancy.CanonicalDatabase(exported) {
			others = append(others, d.Name)
		}
	}
	switch {
	case err != nil && exported == "":
		p.printer().Note("the export has one database. Any others are left out, and could not be listed: %v", err)
	case len(databases) < 2:
	case len(others) == len(databases): // the key has a default of its own
		p.printer().Note("the export has only one of the databases %s: --database chooses each", strings.Join(others, ", "))
	default:
		p.printer().Note("the export leaves out the other databases: %s. Export each with --database", strings.Join(others, ", "))
	}
}

// unwritten are the extensions of formats and of packings that an export does not have.
var unwritten = strings.Fields(`.xlsx .xlsm .xls .xlsb .ods .parquet .pq .feather .arrow .avro .orc .tsv .edges .edgelist .gml .gexf .dot .gv .net .gdf .graphson
	.ttl .nt .rdf .jsonld .sql .sqlite .db .dump .yaml .yml .html .pdf .zip .tar .tgz .bz2 .xz .zst .lz4 .7z`)

// checkExportName refuses a name that asks for what is not written, unless --format says what to write.
func checkExportName(path, format string) error {
	if extension := filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".gz")); format == "" && slices.Contains(unwritten, extension) {
		return usage("an export is not written as %s: end the name in .jsonl, .csv, .cypher or .graphml, perhaps with .gz, or say --format", extension[1:])
	}
	return nil
}

// checkExportTarget refuses to replace anything but a regular file, and that only with overwrite.
func checkExportTarget(path string, overwrite bool) error {
	switch info, err := os.Lstat(path); {
	case path == "-" || err != nil: // writing reports a directory that cannot be read
		return nil
	case !info.Mode().IsRegular():
		return usage("%s is not a regular file: name one, or redirect standard output", path)
	case !overwrite:
		return usage("%s exists: name another file, or replace it with --overwrite", path)
	}
	return nil
}

// saveExport writes to standard output, or to a file that gets its name once it is whole.
func (p dataCommands) saveExport(path string, overwrite bool, body io.Reader) error {
	if path == "-" {
		return p.copyExport(p.out, body)
	}
	file, err := os.CreateTemp(filepath.Dir(path), ".nexus-export-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	if strings.EqualFold(filepath.Ext(path), ".gz") {
		packed := gzip.NewWriter(file)
		err = cmp.Or(p.copyExport(packed, body), packed.Close())
	} else {
		err = p.copyExport(file, body)
	}
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if !overwrite { // the name may have been taken during the download
		reserved, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		reserved.Close() // nothing was written
	}
	return os.Rename(file.Name(), path)
}

// copyExport shows on a terminal how much has arrived; the whole size is not known.
func (p dataCommands) copyExport(out io.Writer, body io.Reader) error {
	shown := isTerminal(p.notes) && !isTerminal(out)
	for mebibytes := 1; ; mebibytes++ {
		switch _, err := io.CopyN(out, body, 1<<20); {
		case err == io.EOF:
			return nil
		case err != nil:
			return err
		case shown:
			fmt.Fprintf(p.notes, "\rexported %d MiB", mebibytes)
			if mebibytes == 1 {
				defer fmt.Fprintln(p.notes)
			}
		}
	}
}
