package api_test

import (
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
)

// BenchmarkForwardedWrite measures writes through a follower, by 32 clients of three nodes in one process.
func BenchmarkForwardedWrite(b *testing.B) {
	c := apitest.Start(b, 3)
	_, key := c.Tenant(b, "ann")
	follower := c.Follower(b)
	apitest.Authenticate(b, follower, key)
	for _, one := range []struct{ name, query string }{
		{"no rows", "CREATE (:Person {name: 'Ann', age: 42})"},
		{"one row", "CREATE (p:Person {name: 'Ann', age: 42}) RETURN p"},
		{"100 rows", "UNWIND range(1, 100) AS i CREATE (p:Person {name: 'Ann', age: 42}) RETURN p"},
	} {
		b.Run(one.name, func(b *testing.B) {
			b.ReportAllocs()
			b.SetParallelism(16)
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					if _, err := ask(follower, key, statement.Request{Query: one.query}); err != nil {
						b.Error(err)
						return
					}
				}
			})
		})
	}
}
