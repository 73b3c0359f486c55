package cli_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/cmd/nexus/shell"
)

func TestWatch_TellsAScriptsOwnReplacementsFromOthers(t *testing.T) {
	const replace = "CREATE OR REPLACE DATABASE %s AS COPY OF empty"
	for _, c := range []struct{ statement, own, other, want string }{
		{fmt.Sprintf(replace, "main"), "main", "", ""},
		{fmt.Sprintf(replace, "$name"), "second", "main", "main"},
		{"CREATE ({text: 'Replace the database with a copy'})", "", "main", "main"},
		{"USE second CREATE ()", "", "second", "second"},
		{"USE second MATCH (n) RETURN n", "", "second", ""},
	} {
		origins := map[string]int{}
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			name := r.URL.Query().Get("database")
			fmt.Fprintf(w, `{"lineage": %[1]q, "origin": %[2]d, "identity": "%[1]s %[2]d"}`, name, origins[name])
		}))
		defer server.Close()
		cluster, err := client.New(client.Options{Addresses: []string{strings.TrimPrefix(server.URL, "http://")}})
		if err != nil {
			t.Fatal(err)
		}
		own, err := (&importer.Remote{Client: cluster, Database: "main"}).Target(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		journal, err := importer.OpenScriptJournal(t.TempDir(), "main", nil, false)
		if err != nil {
			t.Fatal(err)
		}
		journal.Database = own.ImportTarget
		watch := importer.NewWatch(own, journal, io.Discard)
		q := shell.Query{Text: c.statement, Database: "main", Parameters: map[string]json.RawMessage{"name": []byte(`"second"`)}}
		err = watch.Around(t.Context(), q, "", func(string) error {
			origins[c.own]++
			origins[c.other]++
			return nil
		})
		next := watch.Around(t.Context(), shell.Query{Text: "DROP DATABASE second"}, "", func(string) error { return nil })
		got := ""
		if replaced, ok := errors.AsType[*importer.ReplacedError](cmp.Or(err, next)); ok {
			got = replaced.Database
		}
		if got != c.want || journal.Database.Origin == 1 != (c.own == "main") {
			t.Errorf("%s: got %q (%v) and the journal has %+v, want %q", c.statement, got, err, journal.Database, c.want)
		}
	}
}

// The replacement takes effect when the statement is on its way, so no check before sending could notice it.
func TestWatch_WritesNothingIntoAReplacement(t *testing.T) {
	for name, c := range map[string]struct{ script, before string }{
		"by itself":        {"CREATE (:First);\nMATCH (n) DELETE n;\n", "DELETE n"},
		"in a transaction": {"CREATE (:First);\n:begin\nMATCH (n) DELETE n;\n:commit\n", "timeout_ms"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			key := w.tenant("shop", "serializable")
			w.expect(key, "CREATE DATABASE saved", "[]")
			w.expect(key, "USE saved CREATE (:Saved)", "[]")
			w.intercept.Store(new(func(response http.ResponseWriter, r *http.Request, node http.Handler) {
				body, _ := io.ReadAll(r.Body)
				if r.Body = io.NopCloser(bytes.NewReader(body)); bytes.Contains(body, []byte(c.before)) {
					w.expect(key, "CREATE OR REPLACE DATABASE neo4j AS COPY OF saved", "[]")
				}
				node.ServeHTTP(response, r)
			}))
			path := filepath.Join(t.TempDir(), "clean.cypher")
			must(t, os.WriteFile(path, []byte(":param one => 1\n"+c.script), 0o600))
			o := w.as(key, "import", path, "--on-error", "skip", "--state-dir", t.TempDir())
			if o.exit == 0 || !strings.Contains(o.notes, "was replaced or restored during the import") {
				t.Errorf("exit code %d: %s", o.exit, o.notes)
			}
			w.expect(key, "MATCH (n) RETURN labels(n)", `[[["Saved"]]]`)
		})
	}
}

func TestWatch_ChecksOnceInATransaction(t *testing.T) {
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	var requests atomic.Int64
	w.intercept.Store(new(func(response http.ResponseWriter, r *http.Request, node http.Handler) {
		requests.Add(1)
		node.ServeHTTP(response, r)
	}))
	const statements = 50
	path := filepath.Join(t.TempDir(), "fill.cypher")
	must(t, os.WriteFile(path, []byte(":param one => 1\n:begin\n"+strings.Repeat("CREATE (:N {one: $one});\n", statements)+":commit\n"), 0o600))
	if o := w.as(key, "import", path, "--state-dir", t.TempDir()); o.exit != 0 || requests.Load() >= 2*statements {
		t.Errorf("exit code %d after %d requests: %s", o.exit, requests.Load(), o.notes)
	}
	w.expect(key, "MATCH (n:N) RETURN count(n)", "[[50]]")
}
