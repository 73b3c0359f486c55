package eachtenant

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
)

// The statements on a migration's node, which docs/CUSTOMERS.md describes. MERGE runs by itself, since a transaction at read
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

// The codes of a migration's own failures.
const (
	codeChanged types.Code = "MIGRATION_CHANGED"
	codeDamaged types.Code = "MIGRATION_DAMAGED"
)

// progress is the content of a migration's node.
type progress struct {
	Applied, Statements int
	Checksum            string // of the applied statements
}

// migration is a job with Options.Once in one tenant.
type migration struct {
	*Job
	db     *apiclient.Client
	report *Report
}

func (m migration) run(ctx context.Context) error {
	done, found, err := m.read(ctx, readProgress)
	if err == nil && !found && !m.options.DryRun {
		done, _, err = m.read(ctx, createProgress)
	}
	if err != nil {
		return err
	}
	if done == len(m.script) {
		m.report.Status = Unchanged
	}
	for m.report.Remaining = len(m.script) - done; done < len(m.script) && !m.options.DryRun; m.report.Remaining = len(m.script) - done {
		s := m.script[done]
		result, failed := m.apply(ctx, done)
		if failed == nil {
			m.report.add(s, result)
			done++
			continue
		}
		before := done
		if done, _, err = m.read(ctx, readProgress); err != nil || done <= before {
			return failureOf(failed, s.line)
		}
	}
	return nil
}

// read returns how many statements are applied, or an error if they are not those of the script.
func (m migration) read(ctx context.Context, query string) (applied int, found bool, err error) {
	result, err := m.db.Query(ctx, query, apiclient.Params{"name": m.options.Once, "statements": len(m.script)})
	if err != nil || len(result.Records) == 0 {
		return 0, false, err
	}
	p := progress{Applied: -1}
	if len(result.Records) > 1 || json.Unmarshal(result.Records[0].Values[0].(json.RawMessage), &p) != nil || p.Applied < 0 {
		return 0, true, &Failure{Code: codeDamaged, Detail: fmt.Sprintf("The node __NexusMigration of %q was changed or copied by something else", m.options.Once)}
	}
	complete := p.Applied == p.Statements
	if p.Applied > len(m.script) || p.Checksum != m.script.checksum(p.Applied) || complete && p.Applied != len(m.script) {
		return 0, true, &Failure{Code: codeChanged, Detail: fmt.Sprintf(
			"Another script has run under the name %q, %d of its %d statements: use a new name for a new script", m.options.Once, p.Applied, p.Statements)}
	}
	return p.Applied, true, nil
}

// apply runs the statement at a position, and records it.
func (m migration) apply(ctx context.Context, position int) (result *apiclient.Result, err error) {
	s, step := m.script[position], apiclient.Params{
		"name": m.options.Once, "applied": position, "statements": len(m.script), "before": m.script.checksum(position), "after": m.script.checksum(position + 1),
	}
	if s.schema {
		if result, err = m.runAlone(ctx, m.db, s); err != nil {
			return nil, err
		}
		return result, checkAdvanced(m.db.Query(ctx, advanceProgress, step))
	}
	_, err = m.db.ExecuteWrite(ctx, apiclient.TxOptions{Locks: true, IdleTimeout: idleTimeout}, func(tx *apiclient.Tx) (err error) {
		if result, err = tx.Query(ctx, s.text, m.options.Parameters); err != nil {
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
