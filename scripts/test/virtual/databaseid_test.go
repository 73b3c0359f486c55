package virtual

import (
	"net/http"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// A restored cluster gives the ids of the lost nodes out again, so a change by such an id must not get through.
func TestRestore_ChangesTheIDsOfDatabases(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, _, east *cell) {
		ann := s.registerIn(east, "ann")
		earlier := east.copyOf(t)
		for range 2 {
			var seen types.QueryResult
			east.query(0, ann.key, "CREATE (:Scratch)").into(t, &seen)
			east.recoverFrom(t, earlier)
			<-time.After(untilSilent)
			east.must(t, ann.key, "CREATE (:Customer)")
			erase := map[string]string{"query": "MATCH (n) DELETE n", "database_id": seen.DatabaseID}
			expect(t, "a change by an id from before the restore", east.send(0, ann.key, http.MethodPost, "/cypher", erase), apierror.Conflict)
			earlier = east.copyOf(t)
		}
	})
}
