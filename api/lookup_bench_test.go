package api_test

import (
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// BenchmarkWarmRead measures how long it takes to get from a tenant to its graph in memory ("look-up"), and a whole point
// read without frontend and network ("read").
func BenchmarkWarmRead(b *testing.B) {
	c := apitest.Start(b, 1)
	_, key := c.Tenant(b, "ann")
	node := c.Nodes[0]
	p := apitest.Authenticate(b, node, key)
	for _, text := range []string{"CREATE INDEX FOR (p:Person) ON (p.id)", "UNWIND range(0, 9999) AS i CREATE (:Person {id: i, name: 'a name'})"} {
		if _, err := ask(node, key, statement.Request{Query: text}); err != nil {
			b.Fatal(err)
		}
	}
	b.Run("look-up", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			registry := node.Machine.Registry()
			database, found := registry.Database(p.Tenant(), tenancy.DefaultDatabase)
			account, known := registry.Account(p.Tenant())
			pinned, err := node.Machine.Pin(b.Context(), p.Tenant(), database.Number)
			if !found || !known || account == nil || err != nil {
				b.Fatal(found, known, err)
			}
			pinned.Release()
		}
	})
	b.Run("read", func(b *testing.B) {
		b.ReportAllocs()
		request := statement.Request{Principal: p, Query: "MATCH (p:Person {id: $id}) RETURN p.name", Consistency: statement.Local}
		for i := 0; b.Loop(); i++ {
			request.Parameters = value.NewMap([]string{"id"}, []value.Value{value.Int(int64(i % 10_000))})
			if _, err := node.Service.Cypher(b.Context(), request, &answer{}); err != nil {
				b.Fatal(err)
			}
		}
	})
}
