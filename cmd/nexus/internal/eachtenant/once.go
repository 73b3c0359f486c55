package eachtenant

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// The statements on a migration's node, which docs/MIGRATIONS.md describes. MERGE runs by itself, since a transaction at read
// committed would not notice that of another one. The first SET of advance takes the node's lock.
const (
	progressColumns = " RETURN m {.applied, .statements, .checksum}"
	readProgress    = "MATCH (m:__NexusMigration {name: $name})" + progressColumns
	createProgress  = "MERGE (m:__NexusMigration {name: $name}) ON CREATE SET m.applied = 0, m.statements = $statements, m.checksum = '', m.updated = datetime()" + progressColumns
	advanceProgress = "MATCH (m:__NexusMigration {name: $name}) SET m.updated = datetime() WITH m WHERE m.applied = $applied AND m.checksum = $before " +
		"SET m.applied = $applied + 1, m.statements = $statements, m.checksum = $after" + progressColumns
)

// idleTimeout is how long the locks of a killed command outlast it. It exceeds a wait for the tenant's rate.
const idleTimeout = 10 * time.Second

// codeDamaged is the error code for a migration's node that is not as this command has left it.
const codeDamaged types.Code = "MIGRATION_DAMAGED"

// progress is the content of a migration's node.
type progress struct {
	Applied, Statements int
	Checksum            string // of the applied statements
}

// runOnce runs the script of Options.Once in one tenant: through its record of migrations if it has one, and otherwise with a node.
func (j *Job) runOnce(ctx context.Context, operator *client.Client, tenant types.Tenant, r *Report) error {
	record, err := j.recordOf(ctx, operator, tenant)
	if err != nil && apiclient.ErrorCode(err) != types.CodeNotFound { // a node of release 0.22.0 has no such route
		return err
	}
	r.UsesMarkers = !hasRecord(record)
	return j.withKey(ctx, operator, tenant, r, func(ctx context.Context, db *apiclient.Client) error {
		if r.UsesMarkers {
			return marked{j, db, r}.run(ctx)
		}
		report, err := db.Migrate(ctx, types.MigrationRequest{
			Scripts: []types.MigrationScript{{Name: j.options.Once, Text: j.script.text}}, Parameters: j.options.Parameters, DryRun: j.options.DryRun, Unordered: true,
		})
		r.take(report, err)
		if err == nil && len(r.Applied)+len(r.Pending) == 0 {
			r.Status = Unchanged
		}
		r.Applied, r.Pending = nil, nil
		return err
	})
}

// marked is a job with Options.Once in a database without a record.
type marked struct {
	*Job
	db     *apiclient.Client
	report *Report
}

func (m marked) run(ctx context.Context) error {
	done, found, err := m.read(ctx, readProgress)
	if err == nil && !found && !m.options.DryRun {
		done, _, err = m.read(ctx, createProgress)
	}
	if err != nil {
		return err
	}
	if done == len(m.script.Statements) {
		m.report.Status = Unchanged
	}
	for m.report.Remaining = len(m.script.Statements) - done; done < len(m.script.Statements) && !m.options.DryRun; m.report.Remaining = len(m.script.Statements) - done {
		line := m.script.Statements[done].Line
		result, failed := m.apply(ctx, done)
		if failed == nil {
			m.report.add(line, result)
			done++
			continue
		}
		before := done
		if done, _, err = m.read(ctx, readProgress); err != nil || done <= before {
			return failureOf(failed, line)
		}
	}
	return nil
}

// read returns how many statements are applied, or an error if they are not those of the script.
func (m marked) read(ctx context.Context, query string) (applied int, found bool, err error) {
	result, err := m.db.Query(ctx, query, apiclient.Params{"name": m.options.Once, "statements": len(m.script.Statements)})
	if err != nil || len(result.Records) == 0 {
		return 0, false, err
	}
	p := progress{Applied: -1}
	if len(result.Records) > 1 || json.Unmarshal(result.Records[0].Values[0].(json.RawMessage), &p) != nil || p.Applied < 0 {
		return 0, true, &Failure{Code: codeDamaged, Detail: fmt.Sprintf("The node __NexusMigration of %q was changed or copied by something else", m.options.Once)}
	}
	complete := p.Applied == p.Statements
	if p.Applied > len(m.script.Statements) || p.Checksum != m.script.MarkerChecksum(p.Applied) || complete && p.Applied != len(m.script.Statements) {
		return 0, true, &Failure{Code: types.CodeMigrationChanged, Detail: fmt.Sprintf(
			"Another script has run under the name %q, %d of its %d statements: use a new name for a new script", m.options.Once, p.Applied, p.Statements)}
	}
	return p.Applied, true, nil
}

// apply runs the statement at a position, and records it.
func (m marked) apply(ctx context.Context, position int) (result *apiclient.Result, err error) {
	step := apiclient.Params{
		"name": m.options.Once, "applied": position, "statements": len(m.script.Statements), "before": m.script.MarkerChecksum(position), "after": m.script.MarkerChecksum(position + 1),
	}
	if m.script.kinds[position].schema {
		if result, err = m.runAlone(ctx, m.db, position); err != nil {
			return nil, err
		}
		return result, checkAdvanced(m.db.Query(ctx, advanceProgress, step))
	}
	_, err = m.db.ExecuteWrite(ctx, apiclient.TxOptions{Locks: true, IdleTimeout: idleTimeout}, func(tx *apiclient.Tx) (err error) {
		if result, err = tx.Query(ctx, m.script.Statements[position].Text, m.options.Parameters); err != nil {
			return err
		}
		return checkAdvanced(tx.Query(ctx, advanceProgress, step))
	})
	return result, err
}

// checkAdvanced returns the error of advanceProgress.
func checkAdvanced(result *apiclient.Result, err error) error {
	if err == nil && len(result.Records) != 1 {
		return errors.New("the statement was not recorded, and its changes of data were undone: it has deleted, copied or changed the node __NexusMigration, or the database was restored meanwhile")
	}
	return err
}
