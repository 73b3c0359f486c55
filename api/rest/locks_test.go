package rest_test

import (
	"net/http/httptest"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

// testNeo4jLocks: both of Neo4j's interfaces take locks, and /tx does if it is asked to.
func testNeo4jLocks(t *testing.T, w *neo4jWorld) {
	const raise = "MATCH (c:Counter) SET c.n = c.n + 1 RETURN c.n"
	leader := w.cluster.Leader(t)
	w.post(pathQuery, statement("CREATE (:Counter {n: 0})"), 202)
	waiting := func(path, body string) chan *httptest.ResponseRecorder {
		answered, before := make(chan *httptest.ResponseRecorder, 1), leader.Figure("nexus_lock_waits_total")
		go func() { answered <- w.nodes[0].do("POST", path, w.keyA, body) }()
		apitest.WaitFor(t, "a wait for the lock", func() bool { return leader.Figure("nexus_lock_waits_total") > before })
		return answered
	}
	first, second := w.beginTx(statements(raise)), w.beginQuery("")
	answered := waiting(second, statement(raise))
	w.post(first+"/commit", "", 200, `"errors":[]`)
	w.has(<-answered, 202, `"values":[[2]]`)

	w.has(w.do("POST", "/tx", w.keyA, `{"locks":"yes"}`), 400, "locks")
	third := "/tx/" + w.has(w.do("POST", "/tx", w.keyA, `{"locks":true}`), 201, `"locks":true`).text("id")
	answered = waiting(third, `{"query":"`+raise+`"}`)
	w.post(second+"/commit", "", 202)
	w.has(<-answered, 200, `[[3]]`)
	w.want(w.do("POST", third+"/commit", w.keyA, ""), 200)
}
