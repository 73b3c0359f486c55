package bulk

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/tenancy"
)

// CheckImport returns an error if an import of the given size would exceed a quota. identity distinguishes the database from
// every other, past or present, in any cluster or recovery epoch. Errors are *apierror.Error.
func (x *Transfers) CheckImport(ctx context.Context, t Transfer, growth tenancy.Usage) (identity string, err error) {
	target, err := x.ImportTarget(ctx, t, growth)
	return target.Identity, err
}

// ImportTarget is CheckImport, and also returns what identifies the database after a move or a recovery.
func (x *Transfers) ImportTarget(ctx context.Context, t Transfer, growth tenancy.Usage) (types.ImportTarget, error) {
	registry, database, err := x.findDatabase(ctx, t, tenancy.PermissionDataImport)
	if err == nil {
		err = x.checkQuota(registry, t.Principal.Tenant(), database, growth)
	}
	if err != nil {
		return types.ImportTarget{}, x.explainer.Explain(err)
	}
	id := t.Principal.Tenant()
	account, _ := registry.Account(id) // checkQuota has found it
	at := fsm.Place{Tenant: id, Database: database.Number}
	meta, state, err := x.machine.DatabaseState(at)
	var migrations *migration.Record
	if err == nil {
		migrations, err = migration.RecordIn(state)
	}
	if err != nil {
		return types.ImportTarget{}, x.explainer.Explain(err)
	}
	lineage := sha256.Sum256(fmt.Appendf(nil, "%s %d %q %d", id, account.CreatedAtMs, database.Name, database.CreatedAtMs))
	target := types.ImportTarget{
		Identity: x.activity.Fingerprint(id, fmt.Sprintf("database %d, epoch %d", database.Number, x.machine.Epoch())),
		Lineage:  hex.EncodeToString(lineage[:16]),
		Origin:   registry.Origin(at),
		Epoch:    registry.Location(id).Epoch,
		NextNode: meta.NextNode, NextRelationship: meta.NextRelationship, Migrations: migrations.Exists(), Cypher: account.Cypher.String(),
	}
	if x.machine.Features().CheckDatabaseIDs() == nil {
		target.DatabaseID = databases.ID(x.machine, at)
	}
	return target, nil
}

func (x *Transfers) checkQuota(registry *fsm.Registry, tenant tenancy.ID, database fsm.Database, growth tenancy.Usage) error {
	account, known := registry.Account(tenant)
	meta, err := x.machine.Meta(tenant, database.Number)
	if !known || err != nil {
		return cmp.Or(err, fsm.ErrTenantUnknown)
	}
	used := registry.Usage(tenant)
	limit := account.MaxDatabaseBytes.Or(tenancy.LimitOf(cmp.Or(x.machine.MaxDatabaseBytes(), fsm.DefaultMaxDatabaseBytes)))
	if refused := cmp.Or(tenancy.CheckGrowth(account.Limits, used, used.Plus(growth)), tenancy.CheckDatabaseGrowth(limit, meta.Bytes, meta.Bytes+growth.Bytes)); refused != nil {
		refused.ExpiryPaused = meta.Expiry.Rules > 0 && meta.Expiry.Pause != graph.ExpiryRuns
		return refused
	}
	return nil
}

// ImportStep writes a step that the client has built, and charges it as one write. Errors are *apierror.Error.
func (x *Transfers) ImportStep(ctx context.Context, t Transfer, s step.Step) (step.Receipt, error) {
	if err := x.gate.Allow(t.Principal, tenancy.PermissionDataImport); err != nil {
		return step.Receipt{}, err
	}
	if err := x.gate.Charge(ctx, t.Principal, true, t.Charge); err != nil {
		return step.Receipt{}, err
	}
	receipt, err := x.sendStep(ctx, t, s)
	if err != nil {
		return receipt, x.explainer.Explain(err)
	}
	return receipt, nil
}

// sendStep submits a step as a write, and returns its receipt.
func (x *Transfers) sendStep(ctx context.Context, t Transfer, s step.Step) (receipt step.Receipt, err error) {
	ctx, r, err := x.preparer.Prepare(ctx, statement.Input{Request: statement.Request{
		Principal: t.Principal, Permission: tenancy.PermissionDataImport, Parameters: StepParameters(s, t), Database: t.Database,
		IdempotencyKey: t.IdempotencyKey, ArrivedMs: leader.NowMs(),
	}})
	if err != nil {
		return receipt, err
	}
	defer r.End()
	if r.System {
		return receipt, statement.ErrSystemWrite
	}
	summary, err := x.write(ctx, r, new(lastRow))
	if err != nil {
		return receipt, r.EndCause(ctx, err)
	}
	x.gate.CountWork(t.Principal, 0, summary.Compute)
	written, err := stepRecordOf(summary.Notifications)
	if err != nil {
		return receipt, err
	}
	if summary.Replayed && s.Number == 0 {
		if err := x.checkResumable(ctx, t, r); err != nil {
			return receipt, r.EndCause(ctx, err)
		}
	}
	receipt = written.Receipt
	receipt.Replayed = summary.Replayed
	receipt.Bookmark = summary.Bookmark
	return receipt, nil
}

// importProgress reports whether the first step of a multi-step import, and whether its last step, was written under an
// idempotency key.
func importProgress(machine *fsm.StateMachine, p tenancy.Principal, key string) (begun, ended bool) {
	_, begun = machine.PartRecord(p.Tenant(), &command.IdempotencyKey{Key: key})
	_, ended = machine.IdempotencyRecord(p.Tenant(), key)
	return begun, ended
}

// lastRow is a sink that retains the last row of a result.
type lastRow []byte

// Columns implements Sink.
func (*lastRow) Columns([]string) error { return nil }

// Row implements Sink.
func (l *lastRow) Row(encoded []byte) error {
	*l = append((*l)[:0], encoded...)
	return nil
}
