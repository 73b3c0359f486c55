//go:build system

package isolation

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// marks are texts that each tenant writes into its data. Neither may see the other's.
var marks = [2]string{"alpha", "beta"}

// TestIsolation_InterleavedIsAsAlone runs two tenants' programs one after the other and then at once.
func TestIsolation_InterleavedIsAsAlone(t *testing.T) {
	c := cluster.New(t, cluster.Options{})
	first := seed.Rand(t).Uint64()
	length := cluster.Size(300, 5_000) // steps of each tenant
	ctx := cluster.Within(t, 10*time.Minute)
	var programs [2][]step
	var alone, together [2]*session
	for i, mark := range marks {
		programs[i] = program(first+uint64(i), mark, length, len(c.Nodes))
		alone[i] = begin(t, ctx, c, mark+"-alone")
		together[i] = begin(t, ctx, c, mark+"-mixed") // as long as "-alone": events hold the name, and usage shows their size
	}
	started := time.Now()
	for i := range marks {
		if err := alone[i].run(ctx, programs[i]); err != nil {
			t.Fatal(err)
		}
	}
	apart := time.Since(started)
	started = time.Now()
	var both errgroup.Group
	for i := range marks {
		both.Go(func() error { return together[i].run(ctx, programs[i]) })
	}
	if err := both.Wait(); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d operations: alone one after the other %v, interleaved %v", 2*length,
		apart.Round(time.Millisecond), time.Since(started).Round(time.Millisecond))
	for i := range marks {
		compare(t, programs[i], alone[i], together[i])
		foreign(t, programs[i], together[i], marks[1-i])
	}
	sameData(t, ctx, c, alone, together)
	foreignCursors(t, ctx, c, alone[0], together[0])
}

// session is a tenant that runs a program.
type session struct {
	*cluster.Tenant
	c        *cluster.Cluster
	bookmark string
	answers  [][]byte // the comparable part of each response
	kinds    map[string]int
}

func begin(t *testing.T, ctx context.Context, c *cluster.Cluster, name string) *session {
	t.Helper()
	made, err := c.Tenant(ctx, name, nil)
	if err != nil {
		t.Fatal(err)
	}
	return &session{Tenant: made, c: c, kinds: map[string]int{}}
}

func (s *session) run(ctx context.Context, steps []step) error {
	for i, one := range steps {
		answer, err := s.do(ctx, one)
		if err != nil {
			return fmt.Errorf("%s, step %d, %s: %w", s.Name, i, one, err)
		}
		s.answers = append(s.answers, answer)
	}
	return nil
}

func (s *session) do(ctx context.Context, one step) ([]byte, error) {
	node := s.c.Nodes[one.node]
	if one.body != nil {
		return s.post(ctx, node, one)
	} else if one.path != "" {
		return s.get(ctx, node, one.path)
	}
	q := one.query
	if q.Consistency == "bookmark" {
		q.Bookmark = s.bookmark
		if q.Bookmark == "" {
			q.Consistency = "strong"
		}
	}
	var answer *cluster.Answer
	err := cluster.Until(ctx, "an answer", func() (bool, error) { // after a 503 it did not happen
		var err error
		answer, _, err = s.Cypher(ctx, node, q)
		return err == nil && (answer.Problem == nil || answer.Problem.Status != http.StatusServiceUnavailable), err
	})
	if err != nil {
		return nil, err
	}
	if answer.Problem != nil {
		s.kinds[answer.Problem.Code]++
		if answer.Problem.Status >= 500 {
			return nil, answer.Err()
		}
		return without(answer.Body, "instance")
	}
	s.kinds["ok"]++
	if answer.Bookmark != "" {
		s.bookmark = answer.Bookmark
	}
	if one.definesIndex() {
		if err := s.awaitIndexes(ctx, q.Database); err != nil {
			return nil, err
		}
	}
	return bytes.Join([][]byte{answer.Columns, answer.RawRows, answer.Stats, answer.Notifications}, []byte("\n")), nil
}

// awaitIndexes waits until every node has built its indexes: the state of a build and the plans during it depend on
// timing, not on other tenants.
func (s *session) awaitIndexes(ctx context.Context, database string) error {
	for _, node := range s.c.Nodes {
		q := cluster.Query{Text: "SHOW ALL INDEXES", Database: database, Consistency: "bookmark", Bookmark: s.bookmark}
		if s.bookmark == "" {
			q.Consistency = "strong"
		}
		err := cluster.Until(ctx, "indexes to be built", func() (bool, error) {
			answer, _, err := s.Cypher(ctx, node, q)
			return err == nil && answer.Problem == nil && !bytes.Contains(answer.RawRows, []byte(`"POPULATING"`)), err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// creationInID matches the id of a database, which ends with the time of its tenant's creation.
var creationInID = regexp.MustCompile(`("id":"\d+)-[0-9a-f]+`)

// get sends a GET request to another route, and leaves out fields that depend on the request, the tenant or the time.
func (s *session) get(ctx context.Context, node *cluster.Node, path string) ([]byte, error) {
	var content json.RawMessage
	if err := s.Call(ctx, http.MethodGet, node, path, nil, &content); err != nil {
		if path == "/nosuch" {
			return []byte("refused"), nil
		}
		return nil, err
	}
	content = creationInID.ReplaceAll(content, []byte("$1"))
	// Usage is counted once a second, and events just after their write is published, so both also depend on timing.
	return without(content, "instance", "tenant_id", "tenant_name", "created_at", "usage", "requests_used", "writes_used", "event_bytes")
}

// post sends a request for a copy or for changes. Its response is compared also if it is an error.
func (s *session) post(ctx context.Context, node *cluster.Node, one step) ([]byte, error) {
	var content json.RawMessage
	err := s.Call(ctx, http.MethodPost, node, one.path, one.body, &content)
	if refused, ok := errors.AsType[*cluster.Refusal](err); ok && refused.Problem.Status < http.StatusInternalServerError {
		return []byte(refused.Problem.Code + refused.Problem.Detail), nil
	} else if err != nil {
		return nil, err
	}
	s.bookmark = "" // it may be older than the copy
	if err := s.awaitIndexes(ctx, ""); err != nil {
		return nil, err
	}
	if one.path == "/changes" { // cursors are random, and the metadata has times
		return without(content, "id", "next", "metadata")
	}
	return without(content, "created_at")
}

// without removes fields from an object at any depth, and keeps numbers as they were written.
func without(content []byte, fields ...string) ([]byte, error) {
	var v any
	decoder := json.NewDecoder(bytes.NewReader(content))
	decoder.UseNumber()
	if err := decoder.Decode(&v); err != nil {
		return nil, fmt.Errorf("decode %.200s: %w", content, err)
	}
	prune(v, fields)
	return json.Marshal(v)
}

func prune(v any, fields []string) {
	switch v := v.(type) {
	case map[string]any:
		for _, field := range fields {
			delete(v, field)
		}
		for inner := range maps.Values(v) {
			prune(inner, fields)
		}
	case []any:
		for _, inner := range v {
			prune(inner, fields)
		}
	}
}

const shownDifferences = 5

func compare(t *testing.T, steps []step, alone, together *session) {
	t.Helper()
	different := 0
	for i := range steps {
		if bytes.Equal(alone.answers[i], together.answers[i]) {
			continue
		}
		if different++; different <= shownDifferences {
			t.Errorf("%s, step %d: %s (%s)\nalone:    %.600s\ntogether: %.600s", together.Name, i, steps[i],
				reordered(alone.answers[i], together.answers[i]), alone.answers[i], together.answers[i])
		}
	}
	t.Logf("%s: %d answers, %d differ from the run alone; kinds: %v", together.Name, len(steps), different, together.kinds)
}

// reordered describes how two answers differ. The same rows in another order suggest that a plan was chosen by another
// tenant's statistics.
func reordered(a, b []byte) string {
	sorted := func(answer []byte) string {
		parts := bytes.Split(answer, []byte("],["))
		slices.SortFunc(parts, bytes.Compare)
		return string(bytes.Trim(bytes.Join(parts, nil), "[]"))
	}
	if len(a) == len(b) && len(sorted(a)) == len(sorted(b)) {
		return "probably the same rows in another order"
	}
	return "other content"
}

// foreign looks for the other tenant's mark in all responses.
func foreign(t *testing.T, steps []step, s *session, mark string) {
	t.Helper()
	for i, answer := range s.answers {
		if bytes.Contains(answer, []byte(mark)) {
			t.Fatalf("%s, step %d, %s: the response contains the mark of %s: %.600s", s.Name, i, steps[i], mark, answer)
		}
	}
}

// sameData compares the digests of the tenants' data: equal data has equal digests.
func sameData(t *testing.T, ctx context.Context, c *cluster.Cluster, alone, together [2]*session) {
	t.Helper()
	digest, err := c.Agree(ctx)
	if err != nil {
		t.Fatal(err)
	}
	of := map[string]cluster.DatabaseDigest{}
	for _, d := range digest.Databases {
		of[d.TenantID] = d
	}
	for i := range marks {
		a, b := of[alone[i].ID], of[together[i].ID]
		if a.Digest == "" || a.Digest != b.Digest || a.Nodes != b.Nodes || a.Bytes != b.Bytes {
			t.Errorf("%s has the data %+v alone but %+v together", marks[i], a, b)
		}
	}
}

// foreignCursors gives a tenant the cursor of another with the same history, and looks for data in the operator's list.
func foreignCursors(t *testing.T, ctx context.Context, c *cluster.Cluster, pair ...*session) {
	t.Helper()
	var pages [2]struct{ Next string }
	for i, s := range pair {
		for _, text := range []string{"ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'", "CREATE ({v: '" + marks[1] + "'})"} {
			if _, err := s.do(ctx, step{query: cluster.Query{Text: text}}); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Call(ctx, http.MethodPost, c.Nodes[0], "/changes", map[string]any{"after": "now"}, &pages[i]); err != nil {
			t.Fatal(err)
		}
	}
	for _, one := range []step{
		{path: "/changes", body: map[string]any{"after": pages[1].Next}}, {query: cluster.Query{Text: "CALL db.cdc.query('" + pages[1].Next + "')"}},
	} {
		if answer, err := pair[0].do(ctx, one); err != nil || !bytes.Contains(answer, []byte("CURSOR_INVALID")) {
			t.Errorf("%s: got %s (%v)", one, answer, err)
		}
	}
	var list struct{ Databases []map[string]string }
	if err := c.Client(c.Operator).Call(ctx, http.MethodGet, c.Nodes[0], "/admin/changes", nil, &list); err != nil || len(list.Databases) < 2 {
		t.Fatalf("the operator's list is %v (%v)", list, err)
	}
	for _, d := range list.Databases {
		if fields := slices.Sorted(maps.Keys(d)); !slices.Equal(fields, []string{"cursor", "database", "tenant", "tenant_id"}) {
			t.Errorf("the operator's list has the fields %v", fields)
		}
	}
}
