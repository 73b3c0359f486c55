package cli_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/tenancy"
)

const deadline = 80 * time.Second

// service is a cluster with one tenant.
type service struct {
	*apitest.Cluster
	t           *testing.T
	tenant, key string
	log         *apitest.Logged
}

func start(t *testing.T, nodes int, o apitest.Options) service {
	s, settings := service{t: t, log: &apitest.Logged{}}, o.Settings
	o.Logger = slog.New(slog.NewTextHandler(s.log, nil))
	o.Settings = func(name string, c *config.Config) {
		if c.ErasureDeadline = deadline; settings != nil {
			settings(name, c)
		}
	}
	s.Cluster = apitest.StartWith(t, nodes, o)
	account, key := s.Tenant(t, "ann")
	s.tenant, s.key = account.ID.String(), key
	return s
}

func inVirtualTime(t *testing.T, nodes int, o apitest.Options, test func(*testing.T, service)) {
	synctest.Test(t, func(t *testing.T) {
		o.Network = &apitest.Network{}
		test(t, start(t, nodes, o))
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s service) run(query string, headers ...string) string {
	s.t.Helper()
	answer := s.Leader(s.t).Do("POST", "/cypher", s.key, fmt.Sprintf(`{"query":%q}`, query), headers...)
	if answer.Code != http.StatusOK {
		s.t.Fatalf("%.80s: %d %s", query, answer.Code, answer.Body)
	}
	return answer.Body.String()
}

// secret returns a new person's text, once it is in the log, the store and the snapshot of every node.
func (s service) secret(headers ...string) string {
	text := rand.Text() + rand.Text()
	s.run("CREATE (p:Person {text: '"+text+"'}) RETURN p.text", headers...)
	time.Sleep(5 * time.Second)
	for _, n := range s.Nodes {
		must(s.t, n.Raft.Compactor().Compact())
		if found := s.holders(text, n); len(found) < 3 {
			s.t.Fatalf("a live text is only in %v", found)
		}
	}
	return text
}

// holders lists the files with a piece of a text. Compression may break up any one piece.
func (s service) holders(text string, nodes ...*apitest.Node) (paths []string) {
	synctest.Wait()
	for _, n := range nodes {
		must(s.t, filepath.WalkDir(n.Dir, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := os.ReadFile(path)
			if bytes.Contains(content, []byte(text[4:16])) || bytes.Contains(content, []byte(text[30:42])) {
				paths = append(paths, path)
			}
			return err
		}))
	}
	return paths
}

func (s service) wantGone(text string, nodes ...*apitest.Node) {
	s.t.Helper()
	if found := s.holders(text, nodes...); len(found) > 0 {
		s.t.Fatalf("deleted data is in %v: %+v", found, s.erasure("GET"))
	}
}

func (s service) erasure(method string) (state types.Erasure) {
	must(s.t, json.Unmarshal(s.Leader(s.t).Do(method, "/cluster/erasure", s.OperatorKey, "").Body.Bytes(), &state))
	return state
}

func (s service) wantDoctor(result types.Result, why string) {
	s.t.Helper()
	var d types.Diagnosis
	must(s.t, json.Unmarshal(s.Leader(s.t).Do("GET", "/cluster/doctor", s.OperatorKey, "").Body.Bytes(), &d))
	found := d.Findings[slices.IndexFunc(d.Findings, func(f types.Finding) bool { return f.Check == "erasure" })]
	overdue := strings.Contains(s.Leader(s.t).Do("GET", "/metrics", s.OperatorKey, "").Body.String(), "\nnexus_erasure_overdue 1")
	if found.Result != result || !strings.Contains(found.Why, why) || overdue == (result == types.ResultOK) {
		s.t.Errorf("the doctor says %+v and the metric %v, want %s: %s", found, overdue, result, why)
	}
}

func (s service) passes() int { return s.log.Count("deleted data is erased") }

const deletePersons = "MATCH (p:Person) DELETE p"

func TestEraser_KeepsTheDeadlineInAnIdleCluster(t *testing.T) {
	inVirtualTime(t, 3, apitest.Options{}, func(t *testing.T, s service) {
		s.run("UNWIND range(1, 1000) AS i CREATE (:Filler {text: '" + strings.Repeat("x", 600) + "'})") // for an image
		for i, remove := range []func(){
			func() { s.run(deletePersons) },
			func() { s.run("MATCH (p:Person) SET p.text = 'other'") },
			func() { s.run("MATCH (n) SET n.text = '" + strings.Repeat("y", 6000) + "' + id(n)") }, // in parts
			func() { s.Leader(t).Do("DELETE", "/admin/tenants/"+s.tenant, s.OperatorKey, "") },
		} {
			text := s.secret()
			remove()
			time.Sleep(deadline)
			if s.wantGone(text, s.Nodes...); s.passes() != 3*(i+1) {
				t.Fatalf("%d passes after %d deletions", s.passes(), i+1)
			}
		}
	})
}

func TestEraser_DoesNothingWithoutADeletion(t *testing.T) {
	inVirtualTime(t, 1, apitest.Options{}, func(t *testing.T, s service) {
		s.run("CREATE (:A {k: 1})-[:R {k: 2}]->(:B)")
		s.Nodes[0].Terminate(t)
		s.Nodes[0].Restart(t)
		time.Sleep(2 * deadline)
		if state := s.erasure("POST"); !state.Done || s.passes() > 0 {
			t.Errorf("%d passes: %+v", s.passes(), state)
		}
	})
}

func TestEraser_KeepsTheDeadlineAcrossARestart(t *testing.T) {
	for _, record := range []string{"kept", "outdated", "damaged", "missing"} {
		t.Run(record, func(t *testing.T) {
			inVirtualTime(t, 1, apitest.Options{}, func(t *testing.T, s service) {
				n, text := s.Nodes[0], s.secret()
				path := filepath.Join(n.MachineDir(), "erasure.json")
				before, err := os.ReadFile(path)
				must(t, err)
				s.run(deletePersons)
				due := time.Now().Add(deadline)
				time.Sleep(deadline / 4)
				n.Stop(t)
				time.Sleep(deadline/4 + 5*time.Second)
				switch record {
				case "outdated":
					must(t, os.WriteFile(path, before, 0o600))
				case "damaged":
					must(t, os.Truncate(path, 9))
				case "missing":
					must(t, os.Remove(path))
				}
				n.Restart(t)
				time.Sleep(time.Until(due))
				s.wantGone(text, n)
			})
		})
	}
}

func TestEraser_ErasesNowOnRequest(t *testing.T) {
	inVirtualTime(t, 3, apitest.Options{}, func(t *testing.T, s service) {
		text := s.secret()
		s.run(deletePersons)
		if state := s.erasure("POST"); state.Done || len(state.Nodes) != 3 {
			t.Fatalf("at once: %+v", state)
		}
		for began := time.Now(); !s.erasure("GET").Done; time.Sleep(100 * time.Millisecond) {
			if time.Since(began) > deadline/4 {
				t.Fatalf("not done: %+v", s.erasure("GET"))
			}
		}
		s.wantGone(text, s.Nodes...)
		if answer := s.Leader(t).Do("POST", "/cluster/erasure", s.OperatorKey, `{"index":99999}`); answer.Code != http.StatusBadRequest {
			t.Errorf("an index in the future gets %d", answer.Code)
		}
	})
}

func TestEraser_WaitsForAnAbsentMemberWhileTheDeadlineAllows(t *testing.T) {
	inVirtualTime(t, 3, apitest.Options{}, func(t *testing.T, s service) {
		text, absent := s.secret(), s.Follower(t)
		absent.Stop(t)
		s.run(deletePersons)
		time.Sleep(deadline * 5 / 8)
		if state := s.erasure("GET"); !strings.Contains(state.Nodes[0].WaitsFor, absent.Name) {
			t.Errorf("with time left: %+v", state)
		}
		time.Sleep(deadline * 3 / 8)
		if s.wantGone(text, s.Leader(t)); s.erasure("GET").Done {
			t.Error("done without a member")
		}
		absent.Restart(t)
		time.Sleep(deadline / 2)
		s.wantGone(text, absent)
	})
}

func TestEraser_WaitsForTheArchive(t *testing.T) {
	// The compressor and decompressor of backups are shared, and would belong to the first bubble that uses them.
	outside := apitest.Start(t, 1).Nodes[0]
	var written bytes.Buffer
	must(t, backup.Write(&written, outside.Machine, tenancy.ID{}, time.Now))
	reader, err := backup.NewReader(&written)
	must(t, err)
	err = (&backup.Restore{Put: func(_, _ []byte) error { return nil }}).Read(reader)
	must(t, err)
	outside.Stop(t)
	for _, setting := range []string{"backup.archive_dir", "backup.target"} {
		t.Run(setting, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "archive")
			must(t, os.Mkdir(dir, 0o700))
			inVirtualTime(t, 1, apitest.Options{Settings: func(_ string, c *config.Config) {
				*map[string]*string{"backup.archive_dir": &c.Backup.ArchiveDir, "backup.target": &c.Backup.Target}[setting] = dir
			}}, func(t *testing.T, s service) {
				text := s.secret()
				must(t, os.Rename(dir, dir+".away"))
				must(t, os.WriteFile(dir, nil, 0o600))
				s.run(deletePersons)
				s.wantDoctor(types.ResultOK, "will be gone by")
				time.Sleep(deadline + time.Second)
				s.wantDoctor(types.ResultWarning, setting)
				must(t, os.Remove(dir))
				must(t, os.Rename(dir+".away", dir))
				time.Sleep(deadline / 2)
				s.wantDoctor(types.ResultOK, "no deleted data")
				if s.wantGone(text, s.Nodes...); s.log.Count("has a gap") > 0 {
					t.Error("the archive has a gap")
				}
			})
		})
	}
}

func TestEraser_WaitsForATransfer(t *testing.T) {
	inVirtualTime(t, 1, apitest.Options{}, func(t *testing.T, s service) {
		text, snapshots := s.secret(), s.Nodes[0].Machine.Snapshots()
		list, err := snapshots.List()
		must(t, err)
		_, stream, err := snapshots.Open(list[0].ID)
		must(t, err)
		s.run(deletePersons)
		time.Sleep(deadline + time.Second)
		s.wantDoctor(types.ResultWarning, "transferred")
		must(t, stream.Close())
		time.Sleep(2 * time.Second)
		s.wantGone(text, s.Nodes...)
	})
}

func TestEraser_ErasesTheRowsOfAnExpiredIdempotencyKey(t *testing.T) {
	inVirtualTime(t, 1, apitest.Options{}, func(_ *testing.T, s service) {
		text := s.secret("Idempotency-Key", "k")
		s.run(deletePersons)
		time.Sleep(20*time.Minute + deadline)
		s.wantGone(text, s.Nodes...)
	})
}

func TestEraser_ErasesEventsThatHaveGone(t *testing.T) {
	inVirtualTime(t, 1, apitest.Options{}, func(t *testing.T, s service) {
		s.Leader(t).Do("PATCH", "/admin/tenants/"+s.tenant, s.OperatorKey, `{"limits":{"max_storage_bytes":100000}}`)
		for _, end := range [][]string{
			{"ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment"},
			{"CREATE DATABASE b AS COPY OF neo4j", "CREATE OR REPLACE DATABASE neo4j AS COPY OF b", "ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment"},
			{"CREATE DATABASE plain", "CREATE OR REPLACE DATABASE neo4j AS COPY OF plain"},
			slices.Repeat([]string{"MERGE (f:Filler) SET f.text = apoc.text.repeat(randomUUID(), 500)"}, 5), // trims by size
		} {
			s.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
			text := s.secret()
			s.run(deletePersons)
			time.Sleep(deadline)
			if len(s.holders(text, s.Nodes...)) == 0 {
				t.Fatal("no event has the text")
			}
			for _, query := range end {
				s.run(query)
			}
			time.Sleep(deadline)
			s.wantGone(text, s.Nodes...)
		}
	})
}
