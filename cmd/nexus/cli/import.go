package cli

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/record"
	sources "github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// importSpoolBytes holds the steps of about 20 million small records.
const importSpoolBytes = 512 << 20

// importRun is one run of nexus import.
type importRun struct {
	*program
	onError, stepSize, stateDir  string
	dryRun, yes, resume, restart bool
	options                      sources.Given
	afterMerge                   []int // the positions of the arguments that follow a --merge without a value

	scope   client.LocalFileScope // of LOAD CSV in scripts
	remote  importer.Remote
	target  *importer.Target // nil before findTarget
	journal *importer.Journal
	bar     *progress
	records uint64    // of the whole import
	told    time.Time // when progress was last printed as a line

	// The copy of a running database.
	bolt        boltOptions
	whenWritten func() // called after the last step, while the import can still be resumed
}

func (p dataCommands) importCommand() *cobra.Command {
	r := &importRun{program: p.program, options: sources.Given{}, bar: p.progress("importing")}
	command := &cobra.Command{
		Use:   "import FILE...",
		Short: "Import CSV, JSON, GraphML, Cypher scripts, Parquet or xlsx into a database",
		Long: `Import CSV, edge lists, JSON, GraphML, Cypher scripts, Parquet or xlsx into a database.
FILE may be gzipped, a ZIP archive, a directory, or - for standard input.

All files are checked before anything is written. After an interruption, the same command resumes the import.
An option about files applies to all of them, or to one if its value begins with FILE=.

In place of files, neo4j://user@host:7687/database or bolt://... copies a running Neo4j, Aura, Memgraph or Nexus database.`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, paths []string) error { return importError(r.start(c.Context(), paths)) },
	}
	flags := command.Flags()
	flags.StringVar(&r.remote.Database, "database", "", "database (default: default)")
	flags.BoolVar(&r.dryRun, "dry-run", false, "show what each column would become, check the files and the quotas, and write nothing")
	flags.StringVar(&r.onError, "on-error", "stop", "what to do about a bad line: stop or skip")
	flags.BoolVarP(&r.yes, "yes", "y", false, "on a terminal, do not ask whether a guessed mapping is right")
	flags.BoolVar(&r.resume, "resume", false, "fail unless there is an unfinished import of these files to resume")
	flags.BoolVar(&r.restart, "restart", false, "start over although an import of these files is unfinished; the data that it wrote is kept")
	flags.StringVar(&r.stepSize, "step-size", "", "`NUMBER` of records in one write (default: 8192, or 256 statements)")
	flags.StringVar(&r.stateDir, "state-dir", "", "`DIR` for the state of unfinished imports (default: ~/.local/state/nexus)")
	r.bolt.addFlags(flags)
	for _, option := range sources.Options {
		flags.Func(option.Name, option.Help, func(text string) error {
			r.options[option.Name] = append(r.options[option.Name], text)
			if option.Name == "merge" && text == "true" {
				r.afterMerge = append(r.afterMerge, flags.NArg())
			}
			return nil
		})
	}
	addFileFlags(command, &r.scope)
	flags.Lookup("merge").NoOptDefVal = "true"
	return command
}

// importError gives an error the type that decides its exit code.
func importError(err error) error {
	var refused *apierror.Error
	switch {
	case errors.As(err, new(*sources.OptionError)):
		return usage("%s", err)
	case errors.As(err, &refused):
		return &client.Problem{Code: refused.Code, Detail: refused.Detail, Hint: refused.Hint}
	}
	return err
}

func (r *importRun) run(ctx context.Context, paths []string) error {
	if handled, err := r.runScripts(ctx, paths); handled {
		return err
	}
	var files importer.Files
	defer files.Close()
	skip, skipErr := transfer.ParseOnError(r.onError)
	size, sizeErr := transfer.ParseStepSize(r.stepSize)
	if err := cmp.Or(skipErr, sizeErr); err != nil {
		return err
	}
	if err := files.Open(r.takeMergeKeys(paths), r.in); err != nil {
		return err
	}
	if err := r.connect(ctx, &files); err != nil {
		return err
	}
	if err := r.checkNoScriptJournal(paths); err != nil {
		return err
	}
	plan, err := sources.NewPlan(files.List, r.options)
	if err != nil {
		r.showPlan(sources.DraftOf(err), true)
		return err
	}
	config := transfer.Config{Target: r.target, Skip: skip, StepSize: size, Written: r.written, Skipped: r.skipped}
	if spool, err := os.CreateTemp("", "nexus-import-"); err == nil { // without it the files are read twice
		if os.Remove(spool.Name()) != nil { // Windows removes no open file
			defer os.Remove(spool.Name())
		}
		defer spool.Close()
		config.Spool = spool
		config.SpoolBytes = importSpoolBytes
	}
	job, err := transfer.New(ctx, plan, config)
	if err != nil {
		r.showPlan(plan, r.dryRun)
		return err
	}
	if err := r.check(ctx, plan, job, skip); err != nil || r.dryRun {
		return err
	}
	if r.asks(plan) && !r.agreed(ctx) {
		return errors.New("nothing was written")
	}
	return r.write(ctx, plan, job)
}

// takeMergeKeys lets --merge KEY stand for --merge=KEY, unless KEY is a file, or "false", which would not undo the flag. It returns the other arguments.
func (r *importRun) takeMergeKeys(arguments []string) (paths []string) {
	for i, argument := range arguments {
		if _, err := os.Stat(argument); err != nil && argument != "-" && argument != "false" && len(arguments) > len(r.afterMerge) && slices.Contains(r.afterMerge, i) {
			r.options["merge"] = append(r.options["merge"], argument)
		} else {
			paths = append(paths, argument)
		}
	}
	return paths
}

// connect finds the database, and the import that is to go on.
func (r *importRun) connect(ctx context.Context, files *importer.Files) (err error) {
	if err := r.findTarget(ctx); err != nil {
		return err
	}
	if r.journal, err = r.stepJournal(files, r.restart); err != nil {
		return err
	}
	r.remote.Key = r.journal.Key
	if r.journal.Unfinished {
		fmt.Fprintf(r.notes, "resuming the import that began at %s; --restart starts over\n", r.journal.Began.Format(time.DateTime))
	} else if r.resume {
		return errors.New("no import of these files into this database is unfinished")
	}
	return nil
}

// check shows what will be written, and refuses bad lines and what the quotas have no room for.
func (r *importRun) check(ctx context.Context, plan *sources.Plan, job *transfer.Import, skip bool) error {
	report, err := job.Check(ctx, r.dryRun)
	r.showPlan(plan, r.dryRun || r.asks(plan))
	r.records = report.Records
	if r.dryRun || !skip {
		for _, fault := range report.Faults {
			fmt.Fprintln(r.notes, fault)
		}
	}
	if err == nil && r.dryRun {
		err = r.print(report)
	}
	switch {
	case err != nil:
	case report.BadLines > 0 && !skip:
		err = fmt.Errorf("bad lines: %d. Nothing was written; --on-error skip imports the rest", report.BadLines)
	case !r.journal.Unfinished: // or what was written would count twice
		_, err = r.remote.Check(ctx, report.Growth())
	}
	return err
}

// asks reports whether the user must confirm a plan.
func (r *importRun) asks(plan *sources.Plan) bool {
	return plan.Guessed && !r.yes && !r.journal.Unfinished && isTerminal(r.in) && isTerminal(r.notes)
}

func (r *importRun) agreed(ctx context.Context) bool {
	fmt.Fprint(r.notes, "Import with this mapping? [y/N] ")
	answer := make(chan string, 1)
	go func() { // reading from a terminal cannot be interrupted; it ends with the process
		line, _ := bufio.NewReader(r.in).ReadString('\n')
		answer <- line
	}()
	select {
	case line := <-answer:
		return strings.HasPrefix(strings.ToLower(line), "y")
	case <-ctx.Done():
		return false
	}
}

func (r *importRun) write(ctx context.Context, plan *sources.Plan, job *transfer.Import) error {
	if err := r.journal.Begin(); err != nil {
		return err
	}
	r.told = time.Now()
	report, err := job.Write(ctx)
	r.bar.end()
	r.showNotes(report.Notes[len(plan.Notes):])
	if err != nil && (report.Steps > 0 || r.journal.Unfinished || r.remote.InDoubt) {
		r.printError(importError(err))
		if report.Steps == 0 && !r.remote.InDoubt {
			return &partlyDone{"this run wrote nothing, and the earlier import stays unfinished"}
		}
		return &partlyDone{fmt.Sprintf("the import stopped at record %d of %d. What it wrote stays; once the cause is gone, the same command goes on", report.Records, r.records)}
	}
	if err == nil && r.whenWritten != nil {
		r.whenWritten()
	}
	if err := cmp.Or(err, r.journal.End()); err != nil {
		return err
	}
	if err := r.print(report); err != nil || report.BadLines == 0 {
		return err
	}
	return &partlyDone{fmt.Sprintf("bad lines that were skipped: %d", report.BadLines)}
}

// progressEvery is the time between two lines of progress where there is no terminal.
const progressEvery = 2 * time.Second

func (r *importRun) written(report transfer.Report) {
	r.tellProgress("imported", min(report.Records, r.records), r.records)
}

func (r *importRun) tellProgress(verb string, done, all uint64) {
	r.bar.update(done, all)
	if !isTerminal(r.notes) && time.Since(r.told) >= progressEvery {
		r.told = time.Now()
		fmt.Fprintf(r.notes, "%s %d of %d records\n", verb, done, all)
	}
}

func (r *importRun) skipped(fault *record.Fault) {
	r.bar.end()
	r.bar.shown = false
	fmt.Fprintln(r.notes, "skipped:", fault)
}

func (r *importRun) print(report transfer.Report) error {
	text, err := json.Marshal(report)
	if err != nil {
		return err
	}
	return r.printer().Data(text, func() (output.Table, error) {
		table := output.Table{
			Columns: []string{"nodes", "relationships", "statements", "bad lines", "written"},
			Rows:    [][]string{strings.Fields(fmt.Sprint(report.Nodes, report.Relationships, report.Statements, report.BadLines, !report.DryRun))},
		}
		if report.Merged > 0 {
			table.Columns, table.Rows[0] = append(table.Columns, "merged"), append(table.Rows[0], fmt.Sprint(report.Merged))
		}
		return table, nil
	})
}
