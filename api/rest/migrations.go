package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/query"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher/migration"
)

// migrationHandlers serves migrations and their records.
type migrationHandlers struct {
	migrations *query.Migrations
	records    *idempotency.Records
}

func (migrationHandlers) From(s *Server) migrationHandlers {
	return migrationHandlers{s.service.Migrations(), s.service.Idempotency()}
}

// apply is POST /migrations.
func (h migrationHandlers) apply(c *call) error {
	list := query.MigrationList{
		Principal: c.principal, Load: c.load, Charge: &c.charge, RequestID: c.requestID, TraceID: c.traceID, Target: &lifecycleOf(c.echo).Database,
	}
	err := c.fields(func(o *body.Object) {
		o.Each("scripts", func(script *body.Object) {
			list.Scripts = append(list.Scripts, types.MigrationScript{Name: script.RequiredText("name"), Text: script.RequiredText("text")})
		})
		list.Database = o.Name("database")
		list.Parameters = o.Map("parameters")
		list.DryRun = o.Bool("dry_run")
		list.Unordered = o.Bool("unordered")
		list.Baseline = o.Name("baseline")
	})
	if err != nil {
		return err
	}
	if list.Database, err = c.databaseWith(list.Database); err != nil {
		return err
	}
	h.records.NoteDatabase(c.context, c.principal, list.Database) // also if no script is pending
	report, err := h.migrations.Apply(c.context, list)
	c.allowDelivery()
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, report)
}

// record is GET /migrations.
func (h migrationHandlers) record(c *call) error {
	return c.answerRecord(func(database string) (*migration.Record, bool, error) {
		return h.migrations.Record(c.context, c.principal, database, c.load)
	})
}

// recordOfTenant is GET /admin/tenants/{id}/migrations.
func (h migrationHandlers) recordOfTenant(c *call) error {
	return c.answerRecord(func(database string) (*migration.Record, bool, error) {
		return h.migrations.RecordOfTenant(c.context, c.principal, c.parameter("id"), database)
	})
}

func (c *call) answerRecord(read func(database string) (record *migration.Record, empty bool, err error)) error {
	record, empty, err := read(c.query("database"))
	if err != nil {
		return err
	}
	answer := types.MigrationRecord{Scripts: make([]types.MigrationEntry, len(record.Entries)), Importing: record.Importing, Empty: empty}
	if record.Cursor != nil {
		answer.InBatches = record.Cursor.Script
	}
	for i, e := range record.Entries {
		answer.Scripts[i] = types.MigrationEntry{
			Name: e.Name, Applied: e.Applied, Statements: e.Statements, Checksum: e.Checksum, UpdatedAt: timestamp(e.TimeMs), Unordered: e.Unordered,
		}
	}
	return c.answerRead(answer)
}
