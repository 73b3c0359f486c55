package virtual

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher/migration"
)

// An export from before a tenant had a record of migrations has markers, which would make later migrations count as applied.
func TestIngest_RefusesMarkersBesideARecordOfMigrations(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		const file = ":LABEL,name\nPerson,Ann\n" + migration.MarkerLabel + ",1\n"
		migrated := s.neighbour("migrated")
		expect(s.T, "the migration", migrated.call(http.MethodPost, "/migrations", types.MigrationRequest{Scripts: []types.MigrationScript{{Name: "1", Text: "CREATE (:M)"}}}), "")
		if r := s.Nodes[0].Do(http.MethodPost, "/ingest", migrated.key, file, "Content-Type", "text/csv"); !strings.Contains(r.Body.String(), "into an empty database") {
			s.Errorf("got %d %s", r.Code, r.Body)
		}
		migrated.wantCount(countNodes, 1)
		if r := s.Nodes[0].Do(http.MethodPost, "/ingest", s.key, file, "Content-Type", "text/csv"); r.Code != http.StatusOK {
			s.Errorf("without a record: got %d %s", r.Code, r.Body)
		}
		s.wantCount(countNodes, 2)
	})
}
