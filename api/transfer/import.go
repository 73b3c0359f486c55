package transfer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// Target is the database of an import. What it refuses is an *apierror.Error.
type Target interface {
	// Write writes a step at most once.
	Write(ctx context.Context, s step.Step) (step.Receipt, error)
	// Query runs a read, and returns its only row as JSON.
	Query(ctx context.Context, text string) ([]byte, error)
	// Inspect is Query for what the import asks by itself, which its price includes.
	Inspect(ctx context.Context, text string) ([]byte, error)
	// IsNamed reports whether a name in USE stands for the database. That depends on aliases and on the caller's home database.
	IsNamed(ctx context.Context, name string) (bool, error)
	// Describe returns the database's identity and settings.
	Describe(ctx context.Context) (types.ImportTarget, error)
}

// Config holds what an import depends on. The functions may be nil.
type Config struct {
	Target Target
	// Skip leaves bad lines out; otherwise the first one ends the import.
	Skip bool
	// StepSize bounds the records of a step; 0 = the default.
	StepSize int
	// Spool is an empty file in which Check keeps up to SpoolBytes of steps. If all fit and no line is bad, Write does not read the
	// input again. It may be nil.
	Spool      io.ReadWriteSeeker
	SpoolBytes int64
	// Grow is asked for the memory that finding nodes takes, and for none as a checkpoint.
	Grow func(bytes int64) error
	// Rest is called by the goroutine that reads files, before it waits and when it ends.
	Rest func()
	// Written is told after each step; Skipped, of each line that Write leaves out.
	Written func(Report)
	Skipped func(*record.Fault)
}

// MaxFaults bounds the faults in a report.
const MaxFaults = 100

// Report says what an import has written, or would write.
type Report struct {
	DryRun        bool                  `json:"dry_run,omitempty" doc:"The input was only checked."`
	Nodes         uint64                `json:"nodes" doc:"The number of nodes. Those of statements count only once these have run."`
	Relationships uint64                `json:"relationships" doc:"The number of relationships, counted in the same way."`
	Statements    uint64                `json:"statements" doc:"The number of Cypher statements."`
	Merged        uint64                `json:"merged,omitempty" doc:"The nodes and relationships that existed, and that a merge has updated. A dry run counts them with the others."`
	Steps         uint64                `json:"steps" doc:"The number of steps that were written, each atomically."`
	Replayed      uint64                `json:"replayed_steps" doc:"Those of them that an earlier attempt had written."`
	BadLines      uint64                `json:"bad_lines" doc:"The number of faults in the input."`
	Faults        []*record.Fault       `json:"errors,omitempty" doc:"The first 100 faults."`
	Mapping       []string              `json:"mapping,omitempty" doc:"What each file becomes, in words."`
	Notes         []string              `json:"notes,omitempty" doc:"What was inferred, and how to change it."`
	Bookmark      string                `json:"bookmark,omitempty" doc:"Marks the state after the import."`
	Tables        []source.TableMapping `json:"tables,omitempty" doc:"The mapping for programs. Only a dry run has it."`

	// Records measures progress. Bytes is the least storage that they take.
	Records uint64 `json:"-"`
	Bytes   uint64 `json:"-"`

	merges bool
}

func (r *Report) add(f *record.Fault) {
	r.BadLines++
	if len(r.Faults) < MaxFaults {
		r.Faults = append(r.Faults, f)
	}
}

// Growth returns the least that the import adds to its tenant's usage.
func (r *Report) Growth() tenancy.Usage {
	if r.merges {
		return tenancy.Usage{}
	}
	return tenancy.Usage{Nodes: r.Nodes, Relationships: r.Relationships, Bytes: r.Bytes}
}

// Import is a plan with its target.
type Import struct {
	plan   *source.Plan
	config Config
	stored map[string]*space
	kept   *spool // by Check, for Write; nil for none
	grown  int64  // the memory that a pass has been granted; the next one takes its place
	// readsDatabase says that the plan depends on stored types or keys.
	readsDatabase bool
}

// New prepares an import.
func New(ctx context.Context, plan *source.Plan, c Config) (_ *Import, err error) {
	if c.Grow == nil {
		c.Grow = func(int64) error { return nil }
	}
	if c.Rest == nil {
		c.Rest = func() {}
	}
	if plan.Merge && c.Skip && plan.IgnoredLink != "" { // only the stored value shows that the database has refused a row
		return nil, fmt.Errorf("a row that the database refuses would still change its links, because the column %s is not stored: store it, or say --on-error stop", plan.IgnoredLink)
	}
	im := &Import{plan: plan, config: c, stored: map[string]*space{}, readsDatabase: len(plan.Lookups) > 0}
	if err := im.adoptTypes(ctx); err != nil {
		return nil, err
	}
	for _, l := range plan.Lookups {
		if im.stored[l.Space], err = im.lookUp(ctx, l); err != nil {
			return nil, err
		}
	}
	return im, nil
}

// ParseStepSize reads Config.StepSize; "" is the default.
func ParseStepSize(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if text != "" && (err != nil || n < 1 || n > step.MaxRecords) {
		return 0, &source.OptionError{Name: "step-size", Value: text, Why: fmt.Sprintf("use a number from 1 to %d", step.MaxRecords)}
	}
	return n, nil
}

// ParseOnError reads Config.Skip; "" is stop.
func ParseOnError(text string) (skip bool, err error) {
	if text != "" && text != "stop" && text != "skip" {
		return false, &source.OptionError{Name: "on-error", Value: text, Why: "use stop or skip"}
	}
	return text == "skip", nil
}

// Check finds the bad lines, counts the others, and refuses a merge that needs a decision. Of a stream it reads the head, unless this is a dry run, which no Write follows.
func (im *Import) Check(ctx context.Context, dryRun bool) (Report, error) {
	return im.check(ctx, dryRun, func(*record.Record) {})
}

// check shows each good record to see.
func (im *Import) check(ctx context.Context, dryRun bool, see func(*record.Record)) (Report, error) {
	report := Report{DryRun: dryRun, merges: im.plan.Merge}
	read := source.Part.Look
	var kept *spool
	if dryRun {
		read = source.Part.Read
	} else if im.config.Spool != nil && !slices.ContainsFunc(im.plan.Parts, source.Part.IsStream) {
		if _, err := im.config.Spool.Seek(0, io.SeekStart); err != nil {
			return report, err
		}
		kept = &spool{file: im.config.Spool, room: im.config.SpoolBytes, open: &batch{}}
	}
	counts := [...]*uint64{record.Node: &report.Nodes, record.Relationship: &report.Relationships, record.Statement: &report.Statements, record.Schema: &report.Statements}
	found := &conflicts{ctx: ctx, im: im, probes: map[probeShape]*probe{}}
	err := im.read(ctx, read, found, func(e entry) error {
		*counts[cmp.Or(e.merges, e.Record).Kind]++
		report.Records++
		see(e.Record)
		if kept != nil && !kept.add(e, im.config.StepSize) {
			kept = nil
		}
		report.Bytes += uint64(e.storageBytes)
		return nil
	}, func(f *record.Fault) error {
		report.add(f)
		kept = nil
		return nil
	})
	if err == nil && (report.BadLines == 0 || im.config.Skip || dryRun) {
		err = found.finish()
	}
	if err == nil {
		im.kept = kept
	}
	report.Mapping = im.plan.Mapping
	report.Notes = im.plan.Notes
	if dryRun {
		report.Tables = im.plan.Tables
	}
	return report, err
}
