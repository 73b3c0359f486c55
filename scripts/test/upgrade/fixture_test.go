//go:build system

package upgrade

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// fixture is data that is never changed, with the previous release's responses about it.
type fixture struct {
	tenants []*cluster.Tenant
	answers []recordedResponse
}

type recordedResponse struct {
	k             *cluster.Tenant
	question      cluster.Query
	columns, rows string
	sent          time.Time
}

// fixtureWrites fill each database. The last one is retried with its key in every mix of releases; it returns few rows,
// as at most 16 KiB of them are kept for a replay.
var fixtureWrites = []string{
	"CREATE CONSTRAINT one FOR (p:Person) REQUIRE p.id IS UNIQUE",
	"CREATE CONSTRAINT there FOR (v:Value) REQUIRE v.k IS NOT NULL",
	"CREATE INDEX by_city FOR (p:Person) ON (p.city, p.name)",
	"CREATE INDEX by_since FOR ()-[r:KNOWS]-() ON (r.since)",
	"UNWIND range(1, $n) AS i CREATE (:Person {id: i, name: 'person ' + i, city: ['Aachen', 'Belém', '東京'][i % 3]})",
	"MATCH (p:Person), (q:Person {id: p.id + 1}) CREATE (p)-[:KNOWS {since: 1900 + p.id % 100, weight: p.id / 7.0}]->(q)",
	"CREATE (:Value {k: 1, i: 9223372036854775807, f: 0.1, b: true, s: 'é漢', l: [1, 2], t: ['a', 'b'], e: []})",
	"CREATE (:Value {k: 2, d: date('2026-12-18'), dt: datetime('2026-12-18T10:11:12.131415161+01:00[Europe/Berlin]'), du: duration('P1Y2M3DT4H5M6.7S'), g: point({latitude: 52.5, longitude: 13.4})})",
	"MATCH (p:Person) WHERE p.id % 50 = 0 SET p:Fiftieth REMOVE p.city WITH p ORDER BY p.id LIMIT 20 RETURN p.id, p, p.name",
}

var fixtureQueries = []string{
	"MATCH (n) RETURN apoc.coll.sort(labels(n)) AS l, count(*) AS c ORDER BY l",
	"MATCH ()-[r]->() RETURN type(r) AS t, count(*) AS c, sum(r.weight) AS w, min(r.since) AS s ORDER BY t",
	"MATCH (v:Value) RETURN v ORDER BY v.k",
	"MATCH (p:Person {city: 'Belém'}) RETURN p.name ORDER BY p.name LIMIT 20",
	"MATCH path = (p:Person {id: 77})-[:KNOWS*1..3]->(q) RETURN path, q.name ORDER BY length(path)",
	indexesInOrder,
	"SHOW CONSTRAINTS",
}

// createFixture fills two databases of two tenants and records the responses.
func createFixture(t *testing.T, ctx context.Context, c *cluster.Cluster) *fixture {
	t.Helper()
	data := &fixture{}
	for _, name := range []string{"first", "second"} {
		k, err := c.Tenant(ctx, name, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.CreateDatabase(ctx, k, "more"); err != nil {
			t.Fatal(err)
		}
		data.tenants = append(data.tenants, k)
		for _, database := range []string{"default", "more"} {
			for i, text := range fixtureWrites {
				q := cluster.Query{Text: text, Database: database, Key: fmt.Sprintf("%s-%d", database, i), Parameters: map[string]any{"n": cluster.Size(1_000, 20_000)}}
				if answer := recordResponse(t, ctx, k, c.Nodes[i%len(c.Nodes)], q); i == len(fixtureWrites)-1 {
					data.answers = append(data.answers, answer)
				}
			}
			for _, text := range fixtureQueries {
				data.answers = append(data.answers, recordResponse(t, ctx, k, c.Nodes[0], cluster.Query{Text: text, Database: database}))
			}
		}
	}
	return data
}

func recordResponse(t *testing.T, ctx context.Context, k *cluster.Tenant, n *cluster.Node, q cluster.Query) recordedResponse {
	sent, a := time.Now(), ask(t, ctx, k, n, q)
	return recordedResponse{k, q, string(a.Columns), string(a.RawRows), sent}
}

// check runs every query on every node: each response must be the recorded one, byte for byte, and writes with a key
// must be replayed for the 20 minutes that a key is kept. Then it compares the nodes' data.
func (d *fixture) check(t *testing.T, ctx context.Context, c *cluster.Cluster) {
	t.Helper()
	defer d.agree(t, ctx, c)
	for i := range d.answers {
		want := &d.answers[i]
		for _, n := range c.Nodes {
			sent, got := time.Now(), ask(t, ctx, want.k, n, want.question)
			if string(got.Columns) != want.columns || string(got.RawRows) != want.rows {
				t.Errorf("%s, %s, %s: %s: got\n%.500s%.500s, want\n%.500s%.500s", n.Name, want.k.Name, want.question.Database, want.question.Text,
					got.Columns, got.RawRows, want.columns, want.rows)
			}
			if keyed := want.question.Key != ""; keyed && !got.Replayed && time.Since(want.sent) >= 20*time.Minute {
				t.Logf("%s: a key had expired after %v, and is kept anew", want.k.Name, time.Since(want.sent))
				want.sent = sent
			} else if got.Replayed != keyed {
				t.Errorf("%s: %s: replayed: got %v, want %v", n.Name, want.question.Text, got.Replayed, keyed)
			}
		}
	}
}

// agree compares the nodes' digests of this data, which do not change under the load of others.
func (d *fixture) agree(t *testing.T, ctx context.Context, c *cluster.Cluster) {
	t.Helper()
	var first []cluster.DatabaseDigest
	for _, n := range c.Nodes {
		all, err := c.Digest(ctx, n)
		if err != nil {
			t.Fatal(err)
		}
		held := slices.DeleteFunc(all.Databases, func(one cluster.DatabaseDigest) bool {
			return !slices.ContainsFunc(d.tenants, func(k *cluster.Tenant) bool { return k.ID == one.TenantID })
		})
		if first == nil {
			first = held
		}
		if len(held) != 2*len(d.tenants) || !slices.Equal(held, first) {
			t.Errorf("digests of %s: got\n%+v, want those of %s\n%+v", n.Name, held, c.Nodes[0].Name, first)
		}
	}
}

// indexesInOrder is SHOW INDEXES in an order that all releases agree on.
const indexesInOrder = "SHOW INDEXES YIELD id, name, state, populationPercent, type, entityType, labelsOrTypes, properties, owningConstraint ORDER BY id"
