package rest_test

import (
	"fmt"
	"strings"
	"testing"
)

// restoreSample takes a restore in place of a spare tenant as far as the route needs.
func restoreSample(w *world, method, path string) sample {
	source := sourceGraph(w.t, 2)
	meta, piece := source.Meta(), pieces(w.t, source, 100)[0]
	tenant := w.spare()
	list := "/admin/tenants/" + tenant + "/restores"
	plan := fmt.Sprintf(`{"databases":[{"name":"default","digest":"%s","nodes":2,"relationships":1,"bytes":%d}]}`, meta.Digest, meta.Bytes)
	if method == "POST" && strings.HasSuffix(path, "/restores") {
		return sample{list, plan, 201, func(w *world, a answer) { wantIn(w, a, `"state":"prepared"`) }}
	}
	one := fmt.Sprintf("%s/%v", list, w.want(w.do("POST", list, w.operator, plan), 201).fields["id"])
	switch {
	case method == "GET":
		return sample{list, "", 200, func(w *world, a answer) { wantIn(w, a, `"state":"prepared"`) }}
	case method == "DELETE":
		return sample{one, "", 204, func(w *world, _ answer) { wantIn(w, w.want(w.do("GET", list, w.operator, ""), 200), `"restores":[]`) }}
	case strings.HasSuffix(path, "/import"):
		return sample{one + "/import", piece, 200, func(w *world, a answer) { wantIn(w, a, meta.Digest.String()) }}
	}
	w.want(w.do("POST", one+"/import", w.operator, piece), 200)
	return sample{one + "/swap", `{"keep_seconds":86400}`, 409, func(w *world, a answer) { // only an admission says whose data it is
		wantIn(w, a, "is only prepared")
		wantIn(w, w.want(w.do("GET", "/admin/tenants/"+tenant+"/usage", w.operator, ""), 200), `"nodes":{"used":0,`)
	}}
}

func TestRestores_RefuseBadInput(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	list := "/admin/tenants/" + w.tenantA + "/restores"
	database := func(name string) string { return fmt.Sprintf(`{"name":%q,"digest":"%032d"}`, name, 0) }
	for _, body := range []string{
		`{}`,
		`{"databases":[` + database("other") + `]}`,
		`{"databases":[` + database("default") + `,` + database("default") + `]}`,
		`{"databases":[` + database("default") + `,` + database("neo4j") + `]}`,
		`{"databases":[` + database(strings.Repeat("a", 64)) + `]}`,
		`{"database":"other","databases":[` + database("default") + `]}`,
		`{"database":"No!","databases":[` + database("default") + `]}`,
		`{"databases":[{"name":"default","digest":"12"}]}`,
		`{"as_of":"yesterday","databases":[` + database("default") + `]}`,
	} {
		w.refused(w.do("POST", list, w.operator, body), 400, "BAD_REQUEST")
	}
	w.refused(w.do("POST", list+"/1/swap", w.operator, `{"keep_seconds":7776001}`), 400, "BAD_REQUEST")
	for _, id := range []string{"0", "1", "x", "4294967296"} {
		w.refused(w.do("POST", list+"/"+id+"/swap", w.operator, ""), 404, "NOT_FOUND")
		w.refused(w.do("POST", list+"/"+id+"/import", w.operator, ""), 404, "NOT_FOUND")
		w.refused(w.do("DELETE", list+"/"+id, w.operator, ""), 404, "NOT_FOUND")
	}
	wantIn(w, w.want(w.do("GET", list, w.operator, ""), 200), `"restores":[]`)
}
