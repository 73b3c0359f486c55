package boltcopy

import (
	"context"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/value"
)

// expectMigrations begins to carry the record of migrations, if the source is a Nexus that has one. Without the record, a script with
// --once would change the copied data a second time.
func (d *Download) expectMigrations(ctx context.Context, s *Source) error {
	if d.memgraph {
		return nil
	}
	rows, err := s.list(ctx, "CALL "+migration.StatementsProcedure+"()")
	switch {
	case err == nil && len(rows) == 0:
		return nil
	case isUnknownProcedure(err):
		if _, err := s.list(ctx, "EXPLAIN CALL "+migration.ExpectProcedure+"('')"); !isUnknownProcedure(err) {
			d.Omitted.add("the record of migrations, if there is one: this release of Nexus shows it only to nexus export", "")
		}
		return nil
	case IsDenied(err):
		d.Omitted.add("the record of migrations, if there is one: the source does not show it", "")
		return nil
	case err != nil:
		return fmt.Errorf("read the source's record of migrations: %w", err)
	}
	d.SetMigrations = rows[0].text("last")
	return d.writeStatement(rows[0].text("first"))
}

func isUnknownProcedure(err error) bool { return strings.HasSuffix(codeOf(err), ".ProcedureNotFound") }

// writeStatement writes a statement as an export does, unless it is "".
func (d *Download) writeStatement(text string) error {
	if text == "" {
		return nil
	}
	return d.write(append(value.AppendJSONString([]byte(`{"type":"schema","statement":`), text), "}\n"...))
}
