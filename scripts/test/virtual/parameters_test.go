package virtual

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
)

func TestQueryParameters_AWrongOneIsNamed(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		for _, c := range []struct{ key, method, path, want string }{
			{s.OperatorKey, http.MethodGet, "/cluster/debug?cpu_seconds=0", "cpu_seconds"},
			{s.OperatorKey, http.MethodGet, "/admin/changes?wait_ms=300001", "wait_ms"},
			{s.OperatorKey, http.MethodGet, "/admin/top/queries?limit=100000", "limit"},
			{s.key, http.MethodPost, "/ingest?format=csv&delimiter=;", "%3B"},
		} {
			if r := s.send(0, c.key, c.method, c.path, nil); r.code != apierror.BadRequest || !strings.Contains(string(r.body), c.want) {
				s.Errorf("%s: got %s, want an error that names %s", c.path, r, c.want)
			}
		}
	})
}

func TestNeo4jPaths_MayEndWithASlash(t *testing.T) {
	withShopper(t, 1, func(s shopper) {
		s.run("CREATE ()")
		if r := s.call(http.MethodPost, "/db/neo4j/query/v2/", map[string]any{"statement": countNodes}); !strings.Contains(string(r.body), "[[1]]") {
			s.Errorf("got %s", r)
		}
		if r := s.call(http.MethodGet, "/databases/", nil); r.ok() {
			s.Errorf("one of our own paths: got %s", r)
		}
	})
}
