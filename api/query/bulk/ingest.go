package bulk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// Ingestion describes an import whose files are parsed by this node and not by the client.
type Ingestion struct {
	Files        []source.File
	Options      source.Given
	DryRun, Skip bool
	StepSize     int
	// Load accounts for the import's memory. Reading the files uses its time slices.
	Load *running.Load
}

// Ingest imports files, and charges one write. Errors are *apierror.Error. Once a step has been written, the error says so and
// is not retryable (R10). The report of a dry run has its Tables also with an error.
func (x *Transfers) Ingest(ctx context.Context, t Transfer, in Ingestion) (transfer.Report, error) {
	end, ok := x.running.Batched().Begin(t.Principal.Tenant())
	if !ok {
		return transfer.Report{}, x.explainer.Explain(fsm.ErrTenantMoving)
	}
	defer end()
	report, err := x.ingest(ctx, t, in)
	if err == nil {
		return report, nil
	}
	if stopped := in.Load.Stopped(); stopped != nil && !errors.As(err, new(*apierror.Error)) {
		err = x.explainer.Explain(stopped)
	}
	refused := x.explainIngestion(ctx, err)
	if report.Steps > 0 {
		detail := fmt.Sprintf("%s. Before that, %d steps with %d nodes, %d relationships and %d statements were written, and they are not rolled back",
			refused.Reason(), report.Steps, report.Nodes, report.Relationships, report.Statements)
		refused = refused.AfterBatches(report.Steps)
		refused.Detail = detail
		refused.Hint = "sending the body again would write them twice; only an import with an Idempotency-Key can be resumed"
		if t.IdempotencyKey != "" {
			refused.Hint = "send the body again under the same Idempotency-Key: they are not written twice"
		}
		if slices.Contains(report.Notes, transfer.NotePausedExpiry) {
			refused.Hint += "; " + transfer.NotePausedExpiry
		}
	}
	return report, refused
}

// explainIngestion converts an error for the client. Any error that does not come from the node or the database is attributed
// to the files.
func (x *Transfers) explainIngestion(ctx context.Context, err error) *apierror.Error {
	if errors.As(err, new(*apierror.Error)) || errors.Is(err, running.ErrMemory) || ctx.Err() != nil {
		return x.explainer.Explain(err)
	}
	refused := apierror.New(apierror.BadRequest, "%v", err)
	if fault := (*record.Fault)(nil); errors.As(err, &fault) {
		refused.Position = &apierror.Position{Line: fault.Line, Column: fault.Column}
	}
	if strings.Contains(refused.Detail, "--") {
		refused.Hint = "over HTTP, options are query parameters: --header-line 3 is header_line=3"
	}
	return refused
}

func (x *Transfers) ingest(ctx context.Context, t Transfer, in Ingestion) (report transfer.Report, err error) {
	if _, err := x.CheckImport(ctx, t, tenancy.Usage{}); err != nil {
		return report, err
	}
	t.since, t.number = x.machine.Applied(), rand.Uint32()
	if err := x.gate.Charge(ctx, t.Principal, !in.DryRun, t.Charge); err != nil {
		return report, err
	}
	grow := func(bytes int64) error { return cmp.Or(in.Load.Pace(), in.Load.Grow(bytes)) }
	plan, err := source.NewPlanWithin(in.Files, in.Options, grow)
	in.Load.Yield()
	if err != nil {
		return transfer.Report{Tables: source.DraftOf(err).Tables}, err
	}
	job, err := transfer.New(ctx, plan, transfer.Config{Target: ingestTarget{x, t}, Skip: in.Skip, StepSize: in.StepSize, Grow: grow, Rest: in.Load.Yield})
	if err != nil {
		return transfer.Report{Tables: plan.Tables}, err
	}
	if report, err = job.Check(ctx, in.DryRun); err != nil {
		return report, err
	}
	if report.BadLines > 0 && !in.Skip && !in.DryRun {
		return report, fmt.Errorf("%w (bad lines: %d; nothing was written, and on_error=skip writes the rest)", report.Faults[0], report.BadLines)
	}
	if begun, ended := importProgress(x.machine, t.Principal, t.IdempotencyKey); !begun && !ended { // on a resume, the written steps would count twice
		_, err = x.CheckImport(ctx, t, report.Growth())
	}
	if err != nil || in.DryRun {
		return report, err
	}
	if report, err = job.Write(ctx); err != nil || report.Steps <= 1 || t.IdempotencyKey == "" {
		return report, err
	}
	if _, err := x.sendStep(ctx, t, step.Step{Number: uint32(report.Steps), Last: true, Data: new(step.Builder).Data(nil)}); err != nil {
		return report, x.explainer.Explain(err)
	}
	return report, nil
}

// ingestTarget implements transfer.Target.
type ingestTarget struct {
	transfers *Transfers
	Transfer
}

// Write implements transfer.Target. The idempotency record of a last step expires long before those of the other steps. An
// import of several steps therefore marks none of its data steps as last, and ingest appends an empty last step.
func (t ingestTarget) Write(ctx context.Context, s step.Step) (step.Receipt, error) {
	s.Last = s.Last && s.Number == 0
	receipt, err := t.transfers.sendStep(ctx, t.Transfer, s)
	if err != nil {
		return receipt, t.transfers.explainer.Explain(err)
	}
	return receipt, nil
}

// Query implements transfer.Target.
func (t ingestTarget) Query(ctx context.Context, text string) ([]byte, error) {
	var row lastRow
	_, err := t.transfers.query(ctx, statement.Request{Principal: t.Principal, Database: t.Database, Query: text, ReadOnly: true}, &row)
	return row, err
}

// Inspect is Query for what the import asks by itself, which its price includes.
func (t ingestTarget) Inspect(ctx context.Context, text string) ([]byte, error) {
	var row lastRow
	_, err := t.transfers.query(ctx, statement.Request{Principal: t.Principal, Database: t.Database, Query: text, ReadOnly: true, Paid: true}, &row)
	if err != nil {
		return nil, t.transfers.explainer.Explain(err)
	}
	return row, nil
}

// IsNamed reports whether a name in USE stands for the import's database.
func (t ingestTarget) IsNamed(_ context.Context, name string) (bool, error) {
	binding := t.Principal.Binding()
	return binding.Resolve(name) == binding.Resolve(t.Database), nil
}

// Describe implements transfer.Target.
func (t ingestTarget) Describe(ctx context.Context) (types.ImportTarget, error) {
	return t.transfers.ImportTarget(ctx, t.Transfer, tenancy.Usage{})
}
