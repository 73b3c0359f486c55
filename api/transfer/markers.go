package transfer

import (
	"context"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/migration"
)

// migratedTarget is a Target that knows whether its database has a record of migrations.
type migratedTarget interface {
	HasMigrations(ctx context.Context) (bool, error)
}

// checkMarker returns a fault for a node of "nexus tenant each --once" that the database would refuse. The file has the data of an
// earlier state then, and its migrations would count as applied.
func (p *pass) checkMarker(r *record.Record) (*record.Fault, error) {
	isMarker := r.Kind == record.Node && slices.Contains(r.Names, migration.MarkerLabel) ||
		r.Kind == record.Statement && strings.HasPrefix(r.Names[0], "CREATE") && strings.Contains(r.Names[0], "(:"+migration.MarkerLabel)
	target, ok := p.config.Target.(migratedTarget)
	if !isMarker || !ok {
		return nil, nil
	}
	if has, err := target.HasMigrations(p.ctx); !has || err != nil {
		return nil, err
	}
	return record.Faultf(r.Line, 0, "%s: import the file into an empty database, and then send the migrations", migration.ErrMarker.Message), nil
}
