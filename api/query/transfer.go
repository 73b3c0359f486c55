package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/running"
	"github.com/hivellm/nexus/api/transfer"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Transfer is an import or an export of an admitted principal. The fields are those of Request.
type Transfer struct {
	Principal      tenancy.Principal
	Database       string
	IdempotencyKey string
	Charge         *admission.Charge
}

// Ingestion is an import whose files this node reads.
type Ingestion struct {
	Files        []source.File
	Options      source.Given
	DryRun, Skip bool
	StepSize     int
	// Load counts its memory. The files' readers take its turns.
	Load *running.Load
}

// transferPatience bounds the wait for a strong read's state.
const transferPatience = 30 * time.Second

// find authorizes a transfer, and finds its database as a strong read would.
func (e *Engine) find(ctx context.Context, t Transfer, function tenancy.Function) (*fsm.Registry, fsm.Database, error) {
	ctx, cancel := context.WithTimeout(ctx, transferPatience)
	defer cancel()
	registry, err := e.gate.Registry(ctx, t.Principal, function)
	if err != nil {
		return nil, fsm.Database{}, err
	}
	database, err := admission.FindDatabase(registry, t.Principal.Tenant(), t.Database)
	return registry, database, err
}

// CheckImport refuses an import for which the quotas have no room. It returns a name of the database that no other has or had,
// in any cluster or epoch. Errors are *refusal.Error.
func (e *Engine) CheckImport(ctx context.Context, t Transfer, growth tenancy.Usage) (identity string, err error) {
	registry, database, err := e.find(ctx, t, tenancy.FunctionDataImport)
	if err == nil {
		err = e.checkRoom(registry, t.Principal.Tenant(), database, growth)
	}
	if err != nil {
		return "", e.Explain(err)
	}
	return e.fingerprint(t.Principal.Tenant(), fmt.Sprintf("database %d, epoch %d", database.Number, e.machine.Epoch())), nil
}

func (e *Engine) checkRoom(registry *fsm.Registry, tenant tenancy.ID, database fsm.Database, growth tenancy.Usage) error {
	if e.machine.FeatureLevel() < command.LevelOperations {
		return errImportNotReady
	}
	account, known := registry.Account(tenant)
	meta, err := e.machine.Meta(tenant, database.Number)
	if !known || err != nil {
		return cmp.Or(err, fsm.ErrTenantUnknown)
	}
	used, limit := registry.Usage(tenant), account.MaxDatabaseBytes.Or(tenancy.LimitOf(cmp.Or(e.machine.MaxDatabaseBytes(), fsm.DefaultMaxDatabaseBytes)))
	if refused := cmp.Or(tenancy.CheckGrowth(account.Limits, used, used.Plus(growth)), tenancy.CheckDatabaseGrowth(limit, meta.Bytes, meta.Bytes+growth.Bytes)); refused != nil {
		return refused
	}
	return nil
}

// Ingest imports files, and charges one write. Errors are *refusal.Error; once a step is written, none invites a plain retry (R10).
func (e *Engine) Ingest(ctx context.Context, t Transfer, in Ingestion) (transfer.Report, error) {
	report, err := e.ingest(ctx, t, in)
	if err == nil {
		return report, nil
	}
	refused := e.explainIngestion(ctx, err)
	if report.Steps > 0 {
		detail := fmt.Sprintf("%s. Before that, %d steps with %d nodes, %d relationships and %d statements were written, and they stay",
			strings.TrimSuffix(refused.Detail, "."), report.Steps, report.Nodes, report.Relationships, report.Statements)
		refused = refused.AfterBatches(report.Steps)
		if refused.Detail, refused.Hint = detail, "only under an Idempotency-Key can a body be sent again without writing them twice"; t.IdempotencyKey != "" {
			refused.Hint = "send the body again under the same Idempotency-Key: they are not written twice"
		}
	}
	return report, refused
}

// explainIngestion blames the files for what is not the node's or the database's refusal.
func (e *Engine) explainIngestion(ctx context.Context, err error) *refusal.Error {
	if errors.As(err, new(*refusal.Error)) || errors.Is(err, running.ErrMemory) || ctx.Err() != nil {
		return e.Explain(err)
	}
	refused := refusal.New(refusal.BadRequest, "%v", err)
	if fault := (*record.Fault)(nil); errors.As(err, &fault) {
		refused.Position = &refusal.Position{Line: fault.Line, Column: fault.Column}
	}
	if strings.Contains(refused.Detail, "--") {
		refused.Hint = "here an option is a query parameter: --header-line 3 is header_line=3"
	}
	return refused
}

func (e *Engine) ingest(ctx context.Context, t Transfer, in Ingestion) (report transfer.Report, err error) {
	if _, err := e.CheckImport(ctx, t, tenancy.Usage{}); err != nil {
		return report, err
	}
	if err := e.gate.Charge(ctx, t.Principal, !in.DryRun, t.Charge); err != nil {
		return report, err
	}
	plan, err := source.NewPlanWithin(in.Files, in.Options, in.Load.Grow)
	if in.Load.Rest(); err != nil {
		return report, err
	}
	job, err := transfer.New(ctx, plan, transfer.Config{Target: ingestTarget{e, t}, Skip: in.Skip, StepSize: in.StepSize, Grow: in.Load.Grow, Rest: in.Load.Rest})
	if err != nil {
		return report, err
	}
	if report, err = job.Check(ctx, in.DryRun); err != nil {
		return report, err
	}
	if report.BadLines > 0 && !in.Skip && !in.DryRun {
		return report, fmt.Errorf("%w (bad lines: %d; nothing was written, and on_error=skip writes the rest)", report.Faults[0], report.BadLines)
	}
	if begun, ended := e.importUnder(t.Principal, t.IdempotencyKey); !begun && !ended { // or what was written would count twice
		_, err = e.CheckImport(ctx, t, report.Growth())
	}
	if err != nil || in.DryRun {
		return report, err
	}
	if report, err = job.Write(ctx); err != nil || report.Steps <= 1 || t.IdempotencyKey == "" {
		return report, err
	}
	if _, err := e.sendStep(ctx, t, step.Step{Number: uint32(report.Steps), Last: true, Data: new(step.Builder).Data(nil)}); err != nil {
		return report, e.Explain(err)
	}
	return report, nil
}

// ingestTarget implements transfer.Target.
type ingestTarget struct {
	engine *Engine
	Transfer
}

// Write implements transfer.Target. A last step is forgotten long before the others, so of several only an empty one is the last.
func (t ingestTarget) Write(ctx context.Context, s step.Step) (step.Receipt, error) {
	s.Last = s.Last && s.Number == 0
	receipt, err := t.engine.sendStep(ctx, t.Transfer, s)
	if err != nil {
		return receipt, t.engine.Explain(err)
	}
	return receipt, nil
}

// Query implements transfer.Target.
func (t ingestTarget) Query(ctx context.Context, text string) ([]byte, error) {
	var row lastRow
	_, err := t.engine.Cypher(ctx, Request{Principal: t.Principal, Database: t.Database, Query: text, ReadOnly: true}, &row)
	return row, err
}

// Export writes a database as a strong read sees it, and returns the number of its items. It runs like a query without a limit
// of time or rows. Errors are *refusal.Error.
func (e *Engine) Export(ctx context.Context, t Transfer, what export.Export, out io.Writer) (uint64, error) {
	items, err := e.export(ctx, t, what, out)
	if err != nil {
		return items, e.Explain(err)
	}
	return items, nil
}

func (e *Engine) export(ctx context.Context, t Transfer, what export.Export, out io.Writer) (uint64, error) {
	p, began := t.Principal, time.Now()
	_, database, err := e.find(ctx, t, tenancy.FunctionDataExport)
	if err != nil {
		return 0, err
	}
	ctx, q, err := e.running.Begin(ctx, running.Spec{
		Tenant: p.Tenant(), Database: database.Number, DatabaseName: database.Name, KeyID: p.KeyID(), AuthVersion: p.AuthVersion(),
		Function: tenancy.FunctionDataExport, Fingerprint: func() string { return e.fingerprint(p.Tenant(), what.Name) },
	})
	if err != nil {
		return 0, err
	}
	defer q.End()
	defer q.Over()
	if err := e.gate.Charge(ctx, p, false, t.Charge); err != nil {
		return 0, err
	}
	pinned, err := e.machine.Pin(ctx, p.Tenant(), database.Number)
	if err != nil {
		return 0, err
	}
	defer pinned.Release()
	q.Keep(fsm.Kept{Machine: e.machine, Place: fsm.Place{Tenant: p.Tenant(), Database: database.Number}, Graph: pinned.Graph})
	client := &waitingWriter{out: out, query: q}
	items, err := what.Write(ctx, client, pinned.Graph, func() error { return q.Pace(0, 0) })
	e.gate.CountRun(p, items, time.Since(began)-client.waited, began, err)
	return items, err
}

// waitingWriter gives a query's turn back while the client reads.
type waitingWriter struct {
	out    io.Writer
	query  *running.Query
	waited time.Duration
}

// Write implements io.Writer.
func (w *waitingWriter) Write(p []byte) (int, error) {
	w.query.Over()
	began := time.Now()
	n, err := w.out.Write(p)
	w.waited += time.Since(began)
	return n, err
}
