package rest_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

func TestCypher_TakesAFormWithFiles(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{MaxBodyBytes: 1 << 10})
	node := cluster.Nodes[0]
	server := node.HTTP
	w := newWorld(t, cluster, server)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"plan":"unlimited"}`), 200)
	part := func(name, content string) string {
		return "--b\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + content + "\r\n"
	}
	const end = "--b--\r\n"
	request, file := part("request", `{"query":"LOAD CSV FROM 'file:///a' AS r CREATE (:A) RETURN count(*)"}`), part("file:///a", strings.Repeat("x\n", 1000))
	for _, c := range []struct {
		form   string
		status int
		want   string
	}{
		{request + file + end, 200, `"rows":[[1000]]`},
		{request + file, 400, "truncated"},
		{request + file[:len(file)-500], 400, "truncated"},
		{request + file + file + end, 400, "Two files"},
		{request + end, 400, "load_csv.dir"},
		{file + request + end, 400, "first part"},
		{part("request", `{"query":"RETURN 1"}`) + file + end, 400, "does not use LOAD CSV"},
		{part("request", strings.Repeat(" ", 2000)) + end, 413, "1024 bytes (http.max_body_bytes)"},
	} {
		got := w.do("POST", "/cypher", w.keyA, c.form, "Content-Type", "multipart/form-data; boundary=b")
		if got.Code != c.status || !strings.Contains(got.Body.String(), c.want) {
			t.Errorf("%.150q: got %d %s, want %d with %q", c.form, got.Code, got.Body, c.status, c.want)
		}
	}
	w.wantRows("MATCH (a:A) RETURN count(a)", "[[1000]]")
}
