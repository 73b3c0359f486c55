package bounds

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/size"
)

// These statements take less time to evaluate than to store. Each is sent often enough for the store to flush and compact.
func TestStoring_IsBilled(t *testing.T) {
	const text = "apoc.text.random(%d)" // which does not compress
	for _, c := range []struct{ name, setup, write string }{
		{"a large text", "CREATE (:Doc {a: " + fmt.Sprintf(text, 1<<19) + ", b: " + fmt.Sprintf(text, 1<<19) + "})", "MATCH (n:Doc) SET n.a = n.b, n.b = n.a"},
		{"small changes of large records", "UNWIND range(1, 1000) AS i CREATE (:Doc {a: " + fmt.Sprintf(text, 1500) + "})", "MATCH (n:Doc) SET n.seen = rand()"},
		{"small records", "UNWIND range(1, 8000) AS i CREATE (:Doc)", "MATCH (n:Doc) SET n.seen = rand()"},
		{"small events", "UNWIND range(1, 2000) AS i CREATE (:Doc {k: i})", "MATCH (n:Doc) SET n.seen = rand()"},
		{"large events", "CREATE (:Doc {a: " + fmt.Sprintf(text, 1<<19) + "})", "MATCH (n:Doc) SET n.seen = rand()"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newEmptyRig(t)
			r.run(c.setup)
			if strings.HasSuffix(c.name, "events") {
				r.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
			}
			requests := make([]request, size.Long(r.connections, 200))
			for i := range requests {
				requests[i] = request{http.MethodPost, "/cypher", `{"query":` + strconv.Quote(c.write) + `}`, jsonHeaders}
			}
			r.patience *= 10
			got := r.measure(requests)
			if r.judge(t, len(c.write), len(requests), got); got.statuses[http.StatusOK] == 0 {
				t.Errorf("nothing was stored: %s", got.sample)
			}
		})
	}
}
