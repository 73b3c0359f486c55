package cli_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestRun_OpensTheDataOfEveryRelease reads and changes what testdata/releases/record.sh wrote with each release's binary.
func TestRun_OpensTheDataOfEveryRelease(t *testing.T) {
	releases := []string{"a90bc24", "6e0b9c8", "c4860037", "85245b78", "3b0cca88", "cf3d58e7"}
	if !strings.HasPrefix(cluster.Neighbour, releases[len(releases)-1]) {
		t.Errorf("the previous release, %s, is missing: add it with testdata/releases/record.sh", cluster.Neighbour)
	}
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			c := config.Standalone(unpackRelease(t, release))
			c.AuthRequired = false
			c.HTTP.Listen = "127.0.0.1:0"
			address := runNode(t, c)("http").String()
			for _, step := range []struct{ query, want string }{
				{"MATCH (p:Person) RETURN count(*), sum(p.id)", `[[99,4950]]`},
				{"MATCH ()-[k:KNOWS]->() RETURN count(*), sum(k.since)", `[[98,4851]]`},
				{"MATCH (:Person {name: 'renamed'})-[:KNOWS*2]->(q) RETURN q.name", `[["person 9"]]`},
				{"MATCH (v:Value) RETURN v.i, v.f, v.b, v.s, v.l", `[[9223372036854775807,0.1,true,"é漢",[1,2]]]`},
				{"MATCH (v:Value) RETURN v.d + v.du, v.du.seconds, v.p.x", `[["2027-12-20",3,1.5]]`},
				{"SHOW INDEXES YIELD name ORDER BY name", `[["by_name"],["one"]]`},
				{"CREATE (:Person {id: 1})", "CONSTRAINT_VIOLATION"},
				{"CREATE (p:Person {id: 100}) RETURN p.id", `[[100]]`},
				{"MATCH (p:Person) RETURN count(DISTINCT id(p))", `[[100]]`},
			} {
				if got := rowsOrCode(t, address, step.query); got != step.want {
					t.Errorf("%s: got %s, want %s", step.query, got, step.want)
				}
			}
		})
	}
}

func unpackRelease(t *testing.T, release string) (dir string) {
	t.Helper()
	packed, err := os.ReadFile(filepath.Join("testdata", "releases", release+".tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	archive, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	if err := cluster.Unpack(archive, dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

// rowsOrCode runs a query, and returns its rows as JSON or the code of its error.
func rowsOrCode(t *testing.T, address, query string) string {
	t.Helper()
	response, err := http.Post(address+"/cypher", "application/json", strings.NewReader(fmt.Sprintf(`{"query": %q}`, query)))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var body struct {
		Rows json.RawMessage
		Code string
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil {
		t.Fatal(err)
	}
	return string(body.Rows) + body.Code
}
