package rest_test

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/transfer/record"
)

// TestIngest runs under the limits of the default plan.
func TestIngest(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{MaxBodyBytes: 512 << 10})
	node := cluster.Leader(t)
	server := node.HTTP
	for name, test := range map[string]func(*testing.T, *world){
		"Merge": testMerge, "MergeResumes": testMergeResumes, "EdgeList": testEdgeList, "CutExport": testCutExport, "Use": testIngestUse,
		"MergeKeepsTheLinksOfBadLines": testMergeKeepsTheLinksOfBadLines, "MergeAsksAboutFiles": testMergeAsksAboutFiles,
		"FailedDryRun": testFailedDryRun, "MergeAcrossTypes": testMergeAcrossTypes, "MergeAsksAboutRelationships": testMergeAsksAboutRelationships,
	} {
		t.Run(name, func(t *testing.T) { test(t, newWorld(t, cluster, server)) })
	}
}

func testMerge(_ *testing.T, w *world) {
	const first = `{"nodes":[{"id":1,"mail":"a","age":1},{"id":2,"mail":"b"}],"links":[{"source":1,"target":2,"w":1}]}`
	const second = `{"nodes":[{"id":7,"mail":"b","age":2},{"id":8,"mail":"a"},{"id":9,"mail":"c"}],"links":[{"source":8,"target":7,"w":5},{"source":7,"target":9,"w":6}]}`
	const options = "label=P&type=T&merge=mail&relationship_key=none"
	wantIn(w, w.want(w.ingest(options, first), 200), `"nodes":2,"relationships":1,`)
	wantIn(w, w.want(w.ingest(options, second), 200), `"nodes":1,"relationships":1,"statements":2,"merged":3`)
	w.wantRows("MATCH (a:P)-[r:T]->(b) RETURN a.mail, a.age, r.w, b.mail ORDER BY r.w", `[["a",1,5,"b"],["b",2,6,"c"]]`)

	const parallel, ends = "x,y,n\na,c,1\na,c,2\n", "from=x:P.mail&to=y:P.mail&type=U&merge"
	wantIn(w, w.refused(w.ingest(ends+"&relationship_key=none", parallel), 400, "BAD_REQUEST"), "the two would be merged")
	w.want(w.ingest(ends+"=n", parallel), 200)
	wantIn(w, w.want(w.ingest(ends+"=n", parallel), 200), `"relationships":0,"statements":0,"merged":2`)
	wantIn(w, w.refused(w.ingest("label=P&merge=mail", "id,mail\n1,a\n2,a\n"), 400, "BAD_REQUEST"), "an earlier P has the same mail")
}

func testMergeResumes(_ *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE CONSTRAINT FOR (n:Node) REQUIRE n.id IS UNIQUE")
	w.cypher(w.keyA, "CREATE CONSTRAINT FOR (n:Node) REQUIRE n.name IS UNIQUE")
	const graph = `{"nodes":[{"id":1,"name":"a"},{"id":2,"name":"b"},{"id":3,"name":"a"}],"links":[{"source":1,"target":2},{"source":1,"target":3}]}`
	w.want(w.ingest("merge&relationship_key=none&step_size=2", graph, headerIdempotencyKey, "k"), 409)
	wantIn(w, w.want(w.ingest("merge&relationship_key=none&step_size=2&on_error=skip", graph, headerIdempotencyKey, "k"), 200), `"replayed_steps":3,"bad_lines":2`)
	w.wantRows("MATCH (n) OPTIONAL MATCH (n)-[r]->() RETURN count(n), count(r)", "[[2,1]]")
}

func testIngestUse(_ *testing.T, w *world) {
	for statement, named := range map[string]string{
		"USE scratch CREATE ()": "USE names", "PROFILE USE scratch CREATE ()": "USE names", "use scratch CREATE INDEX FOR (n:A) ON (n.k)": "USE names",
		"CREATE DATABASE scratch": "CREATE DATABASE", "CALL gds.graph.project('g', '*', '*')": "gds",
	} {
		wantIn(w, w.refused(w.ingest("step_size=1", "CREATE (:A);\n"+statement), 400, "BAD_REQUEST"), named)
	}
	w.wantRows("MATCH (n) RETURN count(n)", "[[0]]")
	wantIn(w, w.want(w.ingest("on_error=skip", "USE neo4j CREATE (:Own);\nUSE scratch CREATE (:Other);"), 200), `"bad_lines":1`)
	w.wantRows("MATCH (n) RETURN labels(n)", `[[["Own"]]]`)
}

func testEdgeList(_ *testing.T, w *world) {
	wantIn(w, w.want(w.ingest("format=edgelist&step_size=2", "# a comment\n1 2\n2 3\n1 3\n"), 200), `"nodes":3,"relationships":3`)
	wantIn(w, w.want(w.ingest("format=edgelist&merge&relationship_key=none", "3 4\n1 2\n"), 200), `"nodes":1,"relationships":1`)
	w.wantRows("MATCH (a:Node)-[:RELATED]->(b) RETURN 10 * a.id + b.id AS n ORDER BY n", "[[12],[13],[23],[34]]")
}

func testCutExport(t *testing.T, w *world) {
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"plan":"unlimited"}`), 200)
	w.refused(w.do("GET", "/export?label=A", w.keyA, ""), 400, "BAD_REQUEST")
	w.cypher(w.keyA, "CREATE INDEX FOR (n:A) ON (n.k)")
	w.cypher(w.keyA, "CREATE (a:A {k: 1})-[:R]->(:B), (a)-[:S {k: 23}]->(a)")
	unmark := strings.NewReplacer(record.JSONFirst, "", record.JSONLast, "", `"`+record.ColumnID+`"`, record.ColumnID, record.ScriptFirst, "//", record.ScriptLast, "")
	for _, format := range []string{"jsonl", "csv", "cypher"} {
		whole := w.do("GET", "/export?format="+format, w.keyA, "").Body.String()
		for _, text := range []string{whole, strings.ReplaceAll(whole, "\n", "\r\n"), unmark.Replace(whole)} {
			wantIn(w, w.want(w.ingest("dry_run", text), 200), `"bad_lines":0`)
		}
		for end := range len(whole) - 1 {
			if whole[end] == '\n' || format == "csv" && end == len(whole)-2 {
				if got := w.ingest("dry_run", whole[:end+1]).Body.String(); !strings.Contains(got, "the export is incomplete") {
					t.Errorf("%s cut after %d bytes: got %s", format, end+1, got)
				}
			}
		}
		if _, err := csv.NewReader(strings.NewReader(whole)).ReadAll(); format == "csv" && err != nil {
			t.Error(err)
		}
		for line := range bytes.Lines([]byte(whole)) {
			if format == "jsonl" && !json.Valid(line) {
				t.Errorf("%q is no JSON", line)
			}
		}
	}
}

func testFailedDryRun(_ *testing.T, w *world) {
	const table, samples = "a,b\nx,\nx,1\ny,2\n", `"samples":[["x","y"],["1","2"]]`
	for _, options := range []string{"", "label=A&id=c", "from=a:A", "to=a:A", "label=A&column=c:long", "label=A&link=a"} {
		wantIn(w, w.want(w.ingest("dry_run&"+options, table), 400), samples)
	}
	wantIn(w, w.want(w.ingest("dry_run&label=A", "day\n01/02/2024\n"), 400), `"samples":[["01/02/2024"]]`)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"max_nodes":2}}`), 200)
	wantIn(w, w.want(w.ingest("dry_run&label=A", table), 403), samples)
}

func testMergeAcrossTypes(_ *testing.T, w *world) {
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"plan":"pro"}`), 200)
	for kind, key := range map[string]string{"long": "-4711", "double": "3.1", "boolean": "true", "date": "2024-01-31"} {
		for _, types := range [][2]string{{kind, "string"}, {"string", kind}} {
			options := "merge=k&label=" + types[0] + types[1] + "&column=k:"
			wantIn(w, w.want(w.ingest(options+types[0], "k,v\n"+key+",1\n"), 200), `"nodes":1`)
			wantIn(w, w.want(w.ingest(options+types[1], "k,v\n"+key+",2\n"), 200), `"merged":1`)
		}
		w.wantRows("MATCH (a:string"+kind+"), (b:"+kind+"string) RETURN a.k IS :: STRING, b.k IS :: STRING, a.v, b.v", "[[true,false,2,2]]")
	}

	const graph = `{"nodes":[{"id":'1'},{"id":'2'}],"links":[{"source":'1',"target":'2',"id":'7'}]}`
	w.want(w.ingest("merge=id&label=N&type=T", strings.ReplaceAll(graph, "'", "")), 200)
	wantIn(w, w.want(w.ingest("merge=id&label=N&type=T", strings.ReplaceAll(graph, "'", `"`)), 200), `"merged":3`)
	wantIn(w, w.want(w.ingest("merge&label=N&column=id:string", "id,v\n01,x\n1.0,x\n+1,x\n"), 200), `"nodes":3`)

	w.cypher(w.keyA, "CREATE (:Both {id: 1}), (:Both {id: '1'})")
	w.want(w.ingest("merge&label=Both", "id,v\n1,x\n"), 200)
	w.wantRows("MATCH (n:Both {v: 'x'}) RETURN n.id", "[[1]]")
	wantIn(w, w.want(w.ingest("merge=k&label=M", `[{"id":1,"k":5},{"id":2,"k":"5"}]`), 400), "an earlier M has the same k")
}
