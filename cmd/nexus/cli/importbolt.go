package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/cmd/nexus/importer/boltcopy"
)

// boltOptions are the options of nexus import for a running database.
type boltOptions struct {
	passwordFile, caFile string
	asJSON               bool
}

func (o *boltOptions) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&o.passwordFile, "source-password-file", "", "`FILE` with the password of a neo4j:// or bolt:// source (default: NEO4J_PASSWORD, else a prompt)")
	flags.StringVar(&o.caFile, "source-ca-file", "", "`FILE` with the CA certificates of a neo4j+s:// or bolt+s:// source (default: the system's)")
	flags.BoolVar(&o.asJSON, "as-json", false, "keep a source's maps, enums and nested lists as JSON text")
}

// start imports files, or copies a database.
func (r *importRun) start(ctx context.Context, arguments []string) error {
	switch copies := slices.ContainsFunc(arguments, boltcopy.IsURL); {
	case !copies && r.bolt != boltOptions{}:
		return usage("--source-password-file, --source-ca-file and --as-json are for a neo4j:// or bolt:// source")
	case !copies:
		return r.run(ctx, arguments)
	case len(arguments) > 1:
		return usage("a database is copied by itself: name no other source")
	case r.scope.OnNode || len(r.scope.Dirs) > 0:
		return usage("--import-dir and --files-on-node are for scripts, not for a database")
	case len(r.options) > 0:
		return usage("--%s is for files, not for a database", slices.Sorted(maps.Keys(r.options))[0])
	}
	skip, skipErr := transfer.ParseOnError(r.onError)
	_, sizeErr := transfer.ParseStepSize(r.stepSize)
	if err := cmp.Or(skipErr, sizeErr); err != nil {
		return err
	}
	address, err := boltcopy.ParseAddress(arguments[0])
	if err != nil {
		return usage("%s", err)
	}
	address.User = cmp.Or(address.User, os.Getenv("NEO4J_USERNAME"), "neo4j")
	address.Database = cmp.Or(address.Database, os.Getenv("NEO4J_DATABASE"))
	time.Local = time.UTC // see boltcopy.Connect
	err = r.copyDatabase(ctx, address, skip)
	if boltcopy.IsDenied(err) {
		return &client.Problem{Code: apierror.AuthenticationRequired, Detail: err.Error()}
	}
	return err
}

// copyDatabase downloads a database, and imports the download. That is kept only while the same command can go on with it.
func (r *importRun) copyDatabase(ctx context.Context, address boltcopy.Address, skip bool) error {
	source, err := r.connectSource(ctx, address)
	if err != nil {
		return err
	}
	defer source.Close(ctx)
	download, err := r.openDownload(ctx, address)
	if err != nil {
		return err
	}
	if migrated, err := r.remote.HasMigrations(ctx); err != nil {
		return err
	} else if migrated {
		r.printer().Note("this database has a record of migrations, and the copied data will count as having had them. Only nexus export carries a source's record")
	}
	err = download.Fetch(ctx, source, &r.remote)
	r.bar.end()
	r.bar = r.progress("importing")
	if err != nil {
		return fmt.Errorf("%w. The same command goes on where it was", err)
	}
	var differs error
	r.whenWritten = func() { differs = r.compareCounts(ctx, download, source) }
	if err = r.tellFindings(download, skip); err == nil {
		err = r.run(ctx, []string{download.Path})
	}
	if ctx.Err() == nil && !r.canGoOn(download) {
		err = cmp.Or(err, download.Remove())
	}
	err = cmp.Or(err, differs)
	if err == nil && len(download.Omitted) > 0 && !r.dryRun {
		return &partlyDone{"all is copied but what is listed as not carried"}
	}
	return err
}

// canGoOn reports whether the download must be kept: a part of it may have been written.
func (r *importRun) canGoOn(download *boltcopy.Download) bool {
	var files importer.Files
	defer files.Close()
	if files.Open([]string{download.Path}, nil) != nil {
		return false
	}
	journal, err := r.stepJournal(&files, false)
	return err != nil || journal.Unfinished
}

func (r *importRun) connectSource(ctx context.Context, address boltcopy.Address) (*boltcopy.Source, error) {
	var roots *x509.CertPool
	if r.bolt.caFile != "" {
		if !strings.Contains(address.URL, "+s://") {
			return nil, usage("--source-ca-file needs a neo4j+s:// or bolt+s:// source")
		}
		text, err := os.ReadFile(r.bolt.caFile)
		if err != nil {
			return nil, err
		}
		if roots = x509.NewCertPool(); !roots.AppendCertsFromPEM(text) {
			return nil, fmt.Errorf("%s has no certificate in PEM", r.bolt.caFile)
		}
	}
	password, err := r.sourcePassword(ctx, address)
	if err != nil {
		return nil, err
	}
	return boltcopy.Connect(ctx, address, password, roots)
}

func (r *importRun) sourcePassword(ctx context.Context, address boltcopy.Address) (string, error) {
	if r.bolt.passwordFile != "" {
		text, err := readTextFile(r.bolt.passwordFile, maxSecretBytes)
		return strings.TrimRight(string(text), "\r\n"), err
	}
	if password, set := os.LookupEnv("NEO4J_PASSWORD"); set || !isTerminal(r.in) {
		return password, nil
	}
	terminal := int(r.in.(*os.File).Fd())
	state, err := term.GetState(terminal)
	if err != nil {
		return "", err
	}
	fmt.Fprintf(r.notes, "Password of %s at %s (Enter for none): ", address.User, address.URL)
	defer fmt.Fprintln(r.notes)
	var password []byte
	read := make(chan error, 1)
	go func() { // reading from a terminal cannot be interrupted; it ends with the process
		var err error
		password, err = term.ReadPassword(terminal)
		read <- err
	}()
	select {
	case err := <-read:
		return string(password), err
	case <-ctx.Done():
		return "", errors.Join(context.Cause(ctx), term.Restore(terminal, state))
	}
}

// openDownload finds the download of this source for this database.
func (r *importRun) openDownload(ctx context.Context, address boltcopy.Address) (_ *boltcopy.Download, err error) {
	if err := r.findTarget(ctx); err != nil {
		return nil, err
	}
	folder, err := importer.StateFolder(r.stateDir)
	if err != nil {
		return nil, err
	}
	if r.dryRun && r.restart {
		return nil, usage("--restart would drop the download of an unfinished copy, and --dry-run changes nothing: use one of them")
	}
	pathOf := func(database string) string {
		name := sha256.Sum256(fmt.Appendf(nil, "%q %q", database, address))
		return filepath.Join(folder, fmt.Sprintf("copy-%x.jsonl", name[:8]))
	}
	database := stateName(r.target, func(name string) bool {
		_, err := os.Stat(pathOf(name))
		return err == nil
	})
	download, err := boltcopy.Open(pathOf(database), r.bolt.asJSON, r.restart)
	switch {
	case err != nil:
		return nil, err
	case download.Resumed:
		r.resume = false
		fmt.Fprintf(r.notes, "resuming the download that began at %s UTC and has %s; --restart starts over\n", download.Began.UTC().Format(time.DateTime), download.Read)
	case r.resume:
		return nil, errors.New("no copy of this source into this database is unfinished")
	}
	r.bar = r.progress("downloading")
	r.told = time.Now()
	download.Report = func(p boltcopy.Progress) {
		done := uint64(p.Read.Nodes + p.Read.Relationships)
		all := uint64(p.Expected.Nodes + p.Expected.Relationships)
		r.tellProgress("downloaded", done, max(done, all))
	}
	return download, nil
}

func (r *importRun) tellFindings(download *boltcopy.Download, skip bool) error {
	if download.Before.Nodes > 0 {
		fmt.Fprintf(r.notes, "note: the database had %s already; the copy is added to them\n", download.Before)
	}
	for _, finding := range download.Notes {
		fmt.Fprintln(r.notes, "note:", finding)
	}
	for _, finding := range download.Omitted {
		fmt.Fprintln(r.notes, "not carried:", finding)
	}
	if len(download.Omitted) > 0 && !skip {
		return errors.New("not everything can be carried. Nothing was written; --on-error skip copies the rest")
	}
	return nil
}

// compareCounts returns an error unless the database has gained as many nodes and relationships as the source has.
func (r *importRun) compareCounts(ctx context.Context, download *boltcopy.Download, source *boltcopy.Source) error {
	has, gained, err := download.Compare(ctx, source, &r.remote)
	switch {
	case err != nil:
		return &partlyDone{fmt.Sprintf("%s were downloaded and imported, but the counts could not be compared: %v", download.Read, err)}
	case has != gained:
		return &partlyDone{fmt.Sprintf("the counts differ: the source has %s, the download had %s, and the database has gained %s. "+
			"Neither may be written to during a copy", has, download.Read, gained)}
	}
	fmt.Fprintf(r.notes, "the counts agree: %s\n", has)
	fmt.Fprintln(r.notes, "programs that rely on Neo4j's isolation level need this setting:\n  nexus tenant set TENANT --isolation read-committed")
	return nil
}
