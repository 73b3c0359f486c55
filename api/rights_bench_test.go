package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
)

// BenchmarkRights measures the views of 1 000 users with 100 documents each (docs/BENCHMARKS.md). Run it with -benchtime 1x. The requests
// that it compares take turns, and it reports medians, so that other load on the machine affects them alike.
func BenchmarkRights(b *testing.B) {
	const (
		users   = 1000
		indexes = "CREATE INDEX owners FOR (d:Doc) ON (d.owner); CREATE FULLTEXT INDEX words FOR (d:Doc) ON EACH [d.text]; CREATE VECTOR INDEX meaning FOR (d:Doc) ON d.e"
		create  = `UNWIND range(0, 99) AS i CREATE (:Doc {owner: %[1]d, no: i, e: [j IN range(1, 32) | sin((%[1]d * 100 + i) * j)],
			text: reduce(s = 'budget', j IN range(1, 20) | s + ' w' + (%[1]d * 31 + i * j * j) %% 5000)})`
		search = "CALL nexus.search.nodes('meaning', [j IN range(1, 32) | sin(j)], 'words', 'budget w7', 5) YIELD node, score RETURN node.no, score"
		lookUp = "MATCH (d:Doc {owner: 0}) RETURN d.no LIMIT 1"
	)
	c := apitest.Start(b, 1)
	n := c.Nodes[0]
	_, owner := c.Tenant(b, "all")
	_, stripped := c.Tenant(b, "stripped")
	timed := func(key, text string) time.Duration {
		began := time.Now()
		if _, err := ask(n, key, statement.Request{Query: text}); err != nil {
			b.Fatalf("%s: %v", text, err)
		}
		return time.Since(began)
	}
	for text := range strings.SplitSeq(indexes+"; CALL db.awaitIndexes()", ";") {
		timed(owner, text)
		timed(stripped, text)
	}
	timed(stripped, fmt.Sprintf(create, 0))
	timed(owner, "CREATE ROLE member")
	timed(owner, "GRANT MATCH {*} ON GRAPH * FOR (d:Doc) WHERE d.owner = auth.attribute('user') TO member")
	derive := func(parent, fields string) string {
		return fromJSON[struct{ Key string }](n.Do("POST", "/keys/derived", parent, `{"name": "k", `+fields+`}`).Body.String()).Key
	}
	var keys []string
	for user := range users {
		timed(owner, fmt.Sprintf(create, user))
		keys = append(keys, derive(owner, fmt.Sprintf(`"data_role": "member", "attributes": {"user": %d}`, user)))
	}
	timed(owner, search)
	samples, mostBytes := map[string][]time.Duration{}, 0.0
	note := func(name string, d time.Duration) { samples[name] = append(samples[name], d) }
	for _, key := range keys {
		note("first-search", timed(key, search))
		mostBytes = max(mostBytes, n.Figure("nexus_view_bytes"))
	}
	stripped = derive(stripped, `"databases": ["default"]`)
	for name, text := range map[string]string{"search": search, "lookup": lookUp} {
		for range 3000 {
			note(name, timed(keys[0], text))
			note(name+"-stripped", timed(stripped, text))
		}
	}
	for i := range 300 {
		timed(owner, fmt.Sprintf("MATCH (d:Doc {owner: 0, no: %d}) SET d.seen = %d", i%100, i))
		note("search-after-write", timed(keys[0], search))
	}
	for name, all := range samples {
		slices.Sort(all)
		b.ReportMetric(float64(all[len(all)/2].Nanoseconds())/1e3, name+"-µs")
	}
	b.ReportMetric(float64(samples["first-search"][users*99/100].Microseconds()), "first-search-p99-µs")
	b.ReportMetric(mostBytes/n.Figure("nexus_resident_bytes"), "views/database")
}
