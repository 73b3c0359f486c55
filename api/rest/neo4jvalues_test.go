package rest_test

import (
	"net/http"
	"strings"
	"testing"
)

func TestQueryAPI_NamesABadOptionOrValue(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	vector := func(content string) string { return `"parameters":{"v":{"$type":"Vector","_value":` + content + `}}` }
	for fields, want := range map[string]string{
		`"accessMode":"BOTH"`: "WRITE or READ",
		`"notificationsFilter":{"minimumSeverityLevel":"LOUD"}`: "WARNING or OFF",
		`"notificationsFilter":{"disabledCategories":["NONE"]}`: "may have only",
		`"bookmarks":[1]`: "bookmarks",
		vector(`{}`):      "a Vector needs",
		vector(`{"coordinatesType":"INT7","coordinates":[]}`):      "INT7",
		vector(`{"coordinatesType":"INT8","coordinates":["one"]}`): "not a valid Integer",
	} {
		got := w.do("POST", "/db/neo4j/query/v2", w.keyA, `{"statement":"RETURN 1",`+fields+`}`, "Content-Type", "application/vnd.neo4j.query.v1.1")
		if got.Code != http.StatusBadRequest || !strings.Contains(got.Body.String(), want) {
			t.Errorf("%s: got %d %s, want 400 with %q", fields, got.Code, got.Body, want)
		}
	}
}

func TestTransactionalAPI_ShowsAPathAsAGraph(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	body := `{"statements":[{"statement":"CREATE p = (:A)-[:R]->(:B) RETURN p","resultDataContents":["graph"]}]}`
	got := w.want(w.do("POST", "/db/neo4j/tx/commit", w.keyA, body, "Content-Type", "application/json"), 200)
	for _, part := range []string{`"labels":["A"]`, `"labels":["B"]`, `"type":"R"`} {
		wantIn(w, got, part)
	}
}
