//go:build system

package chaos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// mirror is a back end's copy of one tenant's graph.
type mirror struct {
	*cluster.Tenant
	sync.Mutex
	cursor          string
	entities        map[string]map[string]any // properties by element id
	events, reloads int
}

// export returns the tenant's entities, and the cursor of their version.
func (m *mirror) export(ctx context.Context, n *cluster.Node) (map[string]map[string]any, string, error) {
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, n.URL()+"/export", nil)
	request.Header.Set("Authorization", "Bearer "+m.Key())
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, "", errors.New(response.Status)
	}
	entities := map[string]map[string]any{}
	for lines := json.NewDecoder(response.Body); ; {
		var line struct {
			Type       string
			ID         any
			Properties map[string]any
		}
		if err := lines.Decode(&line); err == io.EOF {
			return entities, response.Header.Get("X-Nexus-Cursor"), nil
		} else if err != nil {
			return nil, "", err
		}
		if line.Type == "node" || line.Type == "relationship" {
			entities[fmt.Sprint(line.Type[:1], ":", line.ID)] = line.Properties
		}
	}
}

// catchUp applies the events after the cursor. Each must begin with the state that the mirror has, which no lost or repeated one would.
func (m *mirror) catchUp(t *testing.T, ctx context.Context, n *cluster.Node) error {
	type state struct{ Properties map[string]any }
	for {
		var page struct {
			Events []struct {
				Event struct {
					ElementID string
					State     struct{ Before, After *state }
				}
			}
			Next string
			More bool
		}
		err := m.Call(ctx, http.MethodPost, n, "/changes", map[string]any{"after": m.cursor, "limit": 700}, &page)
		if refusal, ok := errors.AsType[*cluster.Refusal](err); ok && refusal.Status == http.StatusGone {
			entities, cursor, err := m.export(ctx, n)
			if err == nil {
				m.entities, m.cursor = entities, cursor
				m.reloads++
			}
			return err
		} else if err != nil {
			return err
		}
		for _, change := range page.Events {
			id, states := change.Event.ElementID, change.Event.State
			if has, exists := m.entities[id]; exists != (states.Before != nil) || exists && !reflect.DeepEqual(has, states.Before.Properties) {
				t.Errorf("%s: the mirror has %.100v for %s, and the event begins with %.100v", m.Name, has, id, states.Before)
			}
			if delete(m.entities, id); states.After != nil {
				m.entities[id] = states.After.Properties
			}
			m.events++
		}
		if m.cursor = page.Next; !page.More {
			return nil
		}
	}
}

// followCell reads a tenant's events only when the cell's list names another cursor. It never asks for the whole list again.
func followCell(t *testing.T, ctx context.Context, cell *cluster.Cluster, mirrors map[string]*mirror) {
	turn := 0
	retry := func(try func(*cluster.Node) error) {
		_ = cluster.Until(ctx, "an answer", func() (bool, error) {
			turn++
			return try(cell.Nodes[turn%len(cell.Nodes)]) == nil, nil
		})
	}
	for position := ""; ctx.Err() == nil; {
		var list struct {
			Databases []struct{ Tenant, Cursor string }
			Next      string
		}
		retry(func(n *cluster.Node) error {
			return cell.Client(cell.Operator).Call(ctx, http.MethodGet, n, "/admin/changes?wait_ms=300000&after="+position, nil, &list)
		})
		for _, d := range list.Databases {
			m := mirrors[d.Tenant]
			m.Lock()
			if m.cursor != d.Cursor {
				retry(func(n *cluster.Node) error { return m.catchUp(t, ctx, n) })
			}
			m.Unlock()
		}
		position = list.Next
	}
}

var mirroredWrites = []string{
	"CREATE (:Order {v: $v})-[:HAS {v: $v}]->(:Line {v: $v})",
	"MATCH (n) WITH n ORDER BY rand() LIMIT 2 SET n.v = $v",
	"MATCH ()-[r]->() WITH r ORDER BY rand() LIMIT 1 SET r.v = $v",
	"MATCH (n) WITH n ORDER BY rand() LIMIT 1 DETACH DELETE n",
}

// TestChanges_Mirrors keeps a copy of each tenant through GET /admin/changes, while nodes are killed, tenants move and are restored,
// and writes need several log entries. Each copy must end equal to its export, and only a restore may end a cursor.
func TestChanges_Mirrors(t *testing.T) {
	home := cluster.New(t, cluster.Options{})
	ctx, random := cluster.Within(t, 10*time.Minute), seed.Rand(t)
	o := &operator{t, ctx, home}
	east, err := home.AddCell(ctx, "east")
	must(t, err)
	mirrors, list := map[string]*mirror{}, make([]*mirror, cluster.Size(20, 200))
	for i := range list {
		m := &mirror{Tenant: tenant(t, ctx, home, fmt.Sprint("shop", i))}
		cluster.Ask(t, ctx, m.Client, home.Nodes[0], cluster.Query{Text: "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'"})
		m.entities, m.cursor, err = m.export(ctx, home.Nodes[0])
		must(t, err)
		mirrors[m.Name], list[i] = m, m
	}
	var followers, writers sync.WaitGroup
	following, stop := context.WithCancel(ctx)
	defer followers.Wait()
	defer stop()
	for _, cell := range []*cluster.Cluster{home, east} {
		followers.Go(func() { followCell(t, following, cell, mirrors) })
	}
	var writes atomic.Int64
	writing, stopWrites := context.WithCancel(ctx)
	defer writers.Wait()
	defer stopWrites()
	nodes := home.AllNodes()
	for i := range 4 {
		writers.Go(func() {
			for random := rand.New(rand.NewPCG(uint64(i), 0)); writing.Err() == nil; {
				q := cluster.Query{Text: mirroredWrites[random.IntN(len(mirroredWrites))], Parameters: map[string]any{"v": writes.Load()}}
				if _, outcome, _ := list[random.IntN(len(list))].Cypher(ctx, nodes[random.IntN(len(nodes))], q); outcome == cluster.Done {
					writes.Add(1)
				}
			}
		})
	}
	restored := map[*mirror]bool{}
	for round := range cluster.Size(2, 10) {
		moved, replaced := list[round], list[len(list)/2+random.IntN(len(list)/2)]
		large := cluster.Query{Text: "UNWIND range(1, 3000) AS i CREATE (:Large {i: i, text: $text})", Parameters: map[string]any{"text": strings.Repeat("x", 2000)}}
		writers.Go(func() { _, _, _ = moved.Cypher(ctx, home.Nodes[0], large) })
		from, err := home.AwaitMove(ctx, moved.ID)
		to := map[string]string{"home": "east", "east": "home"}[from.Cell]
		must(t, errors.Join(err, home.BeginMove(ctx, moved.ID, to)))
		cell := []*cluster.Cluster{home, east}[round%2]
		victim, err := cell.Leader(ctx)
		must(t, errors.Join(err, victim.Kill(), victim.Start(), cell.Ready(ctx)))
		move, err := home.AwaitMove(ctx, moved.ID)
		if must(t, err); move.Cell != to { // the kill has rolled it back
			o.run(home.Nodes[0], "tenant", "move", moved.Name, "--to", to)
		}
		file := filepath.Join(t.TempDir(), "tenant.nxb")
		o.run(home.Nodes[0], "tenant", "export", replaced.Name, file)
		o.run(home.Nodes[0], "tenant", "import", file, "--replace")
		restored[replaced] = true
		must(t, os.Remove(file))
		until := writes.Load() + 300
		must(t, cluster.Until(ctx, "more writes", func() (bool, error) { return writes.Load() > until, home.Died() }))
	}
	stopWrites()
	writers.Wait()
	events := 0
	for _, m := range list {
		must(t, cluster.Until(ctx, "the mirror of "+m.Name, func() (bool, error) {
			want, cursor, err := m.export(ctx, home.Nodes[0])
			m.Lock()
			defer m.Unlock()
			if err != nil || cursor != m.cursor {
				return false, nil
			}
			if events += m.events; !reflect.DeepEqual(m.entities, want) || m.reloads > 0 != restored[m] {
				t.Errorf("%s (restored: %t) has %d entities, and its mirror %d after %d reloads", m.Name, restored[m], len(want), len(m.entities), m.reloads)
			}
			return true, nil
		}))
	}
	t.Logf("%d mirrors, %d writes, %d events, %d tenants restored", len(list), writes.Load(), events, len(restored))
	if !slices.ContainsFunc(list, func(m *mirror) bool { return m.events > 3000 }) {
		t.Error("no large write has succeeded")
	}
}
