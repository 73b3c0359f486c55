package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/shell"
)

// runScripts imports scripts statement by statement, if one of the files needs that. Otherwise handled is false.
func (r *importRun) runScripts(ctx context.Context, paths []string) (handled bool, err error) {
	named := slices.Equal(r.options["format"], []string{"cypher"})
	isTarget := func(database string) (bool, error) {
		if err := r.findTarget(ctx); err != nil {
			return false, err
		}
		own, err := r.target.IsNamed(ctx, database)
		if err == nil && !own && r.remote.Database != "" {
			err = usage("--database names %q, and USE names %q: remove one of them", r.remote.Database, database)
		}
		return own, err
	}
	needy := slices.IndexFunc(paths, func(path string) bool {
		return r.scripts().IsScript(path, named) && r.scripts().NeedsSession(path, isTarget)
	})
	if needy < 0 {
		if r.scope.OnNode || len(r.scope.Dirs) > 0 {
			return true, usage("--import-dir and --files-on-node are for scripts with LOAD CSV, and there is none")
		}
		return false, nil
	}
	if i := slices.IndexFunc(paths, func(path string) bool { return !r.scripts().IsScript(path, named) }); i >= 0 {
		return true, usage("%s runs statement by statement, and cannot be imported together with %s: use two commands", paths[needy], paths[i])
	}
	for name := range r.options {
		applies := name == "format" && named || name == "encoding" && r.scripts().Encoding != ""
		if !applies {
			return true, usage("--%s does not apply to %s, which runs statement by statement", name, paths[needy])
		}
	}
	if r.stepSize != "" {
		return true, usage("--step-size does not apply to %s, which runs statement by statement: use IN TRANSACTIONS OF n ROWS", paths[needy])
	}
	skip, err := transfer.ParseOnError(r.onError)
	if err != nil {
		return true, err
	}
	if goOn, err := r.checkScripts(paths, skip, isTarget); !goOn {
		return true, err
	}
	return true, r.writeScripts(ctx, paths, skip)
}

// scripts returns the reader of scripts. It takes --encoding only if that is given once, for all files.
func (r *importRun) scripts() (files importer.ScriptFiles) {
	if names := r.options["encoding"]; len(names) == 1 && !strings.Contains(names[0], "=") {
		files.Encoding = names[0]
	}
	return files
}

// checkScripts lists the mistakes that the texts show.
func (r *importRun) checkScripts(paths []string, skip bool, isTarget importer.IsTarget) (goOn bool, err error) {
	checked, err := r.scripts().Check(paths, isTarget)
	if err != nil || !r.dryRun && (skip || checked.Bad == 0) {
		return err == nil, err
	}
	for _, mistake := range checked.Mistakes {
		fmt.Fprintln(r.notes, mistake)
	}
	if r.dryRun {
		fmt.Fprintln(r.notes, "note: only the texts of the statements were checked, not their files or the quotas")
		err = r.print(transfer.Report{Statements: uint64(checked.Statements), BadLines: uint64(checked.Bad), DryRun: true})
	}
	if err == nil && checked.Bad > 0 && !skip {
		err = fmt.Errorf("bad statements: %d. Nothing was written; --on-error skip runs the rest", checked.Bad)
	}
	return false, err
}

func (r *importRun) writeScripts(ctx context.Context, paths []string, skip bool) error {
	job := &importer.ScriptImport{Scripts: r.scripts(), Repeat: r.resume, Query: r.remote.Query}
	report := &transfer.Report{}
	if err := r.connectScripts(ctx, paths, job); err != nil {
		return err
	}
	job.Session = &shell.Session{Cluster: r.remote.Client, Database: r.remote.Database, Notes: r.notes, Files: r.scope}
	job.Session.Files.Typed = true // the user has named the scripts
	watch := importer.NewWatch(r.target, job.Journal, r.notes)
	if job.Journal.Unfinished {
		if err := watch.Check(ctx); err != nil {
			return err
		}
	}
	job.Session.Run = func(ctx context.Context, path string, q shell.Query) error {
		transaction := ""
		if job.Session.InTransaction() {
			transaction = path
		}
		return watch.Around(ctx, q, transaction, func(databaseID string) error {
			request := requestOf(q)
			request.DatabaseID = databaseID
			return r.runStatement(ctx, path, request, job.Place, report)
		})
	}
	if skip {
		job.Skipped = func(err error) {
			report.BadLines++
			fmt.Fprintln(r.notes, "skipped:", err)
		}
	}
	err := job.Run(ctx, paths)
	switch {
	case errors.As(err, new(*importer.ReplacedError)):
		return &partlyDone{err.Error()}
	case err != nil && job.Wrote && job.Journal.InDoubt != "":
		r.printError(err)
		return &partlyDone{"the import stopped in a statement that may be partly or fully applied. With --resume, the same command runs it again and continues"}
	case err != nil && job.Wrote:
		r.printError(err)
		return &partlyDone{"the import stopped. What it wrote stays; once the cause is gone, the same command goes on"}
	case err != nil:
		return err
	}
	if err := watch.Check(ctx); err != nil {
		return &partlyDone{err.Error()}
	}
	if err := r.print(*report); err != nil || report.BadLines == 0 {
		return err
	}
	return &partlyDone{fmt.Sprintf("statements that were skipped: %d", report.BadLines)}
}

// connectScripts finds the database, and the import that is to go on.
func (r *importRun) connectScripts(ctx context.Context, paths []string, job *importer.ScriptImport) (err error) {
	if err := r.findTarget(ctx); err != nil {
		return err
	}
	if err := r.checkNoStepJournal(paths); err != nil {
		return err
	}
	job.Journal, err = r.scriptJournal(paths)
	switch {
	case err != nil:
		return err
	case job.Journal.Unfinished:
		fmt.Fprintf(r.notes, "resuming after %d statements and commands; --restart starts over\n", job.Journal.Done)
	case r.resume:
		return errors.New("no import of these files into this database is unfinished")
	}
	return nil
}

// errOtherMode refuses to resume an import whose progress was recorded in the other kind of journal: it would start over.
var errOtherMode = errors.New("an import of these scripts is unfinished, and cannot change between running in steps and statement by statement: " +
	"check what it wrote, then use --restart")

// checkNoStepJournal returns errOtherMode if an import of the paths in steps is unfinished.
func (r *importRun) checkNoStepJournal(paths []string) error {
	var files importer.Files
	defer files.Close()
	if err := files.Open(paths, r.in); err != nil {
		return err
	}
	journal, err := r.stepJournal(&files, r.restart)
	switch {
	case err != nil:
		return err
	case journal.Unfinished:
		return errOtherMode
	}
	return journal.End() // one that --restart has passed over
}

// checkNoScriptJournal returns errOtherMode if an import of the paths statement by statement is unfinished.
func (r *importRun) checkNoScriptJournal(paths []string) error {
	journal, err := r.scriptJournal(paths)
	switch {
	case err != nil || r.dryRun:
		return err
	case journal.Unfinished:
		return errOtherMode
	}
	return journal.Remove() // one that --restart has passed over
}

// runStatement runs a statement, notes what it has changed, and drops its rows.
func (r *importRun) runStatement(ctx context.Context, path string, request queryRequest, place string, report *transfer.Report) error {
	answer, err := postQuery(ctx, r.remote.Client.Paced(), path, request)
	if err != nil {
		return err
	}
	var result types.QuerySummary
	if err := json.Unmarshal(answer, &result); err != nil {
		return &client.Interrupted{Cause: err}
	}
	report.Statements++
	report.Nodes += result.Stats.NodesCreated
	report.Relationships += result.Stats.RelationshipsCreated
	fmt.Fprintf(r.notes, "%s: ", place)
	return cmp.Or(noteSummary(&output.Printer{Notes: r.notes}, answer), client.CheckBatches(result.Notifications))
}
