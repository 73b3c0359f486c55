package rest_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"mime/multipart"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// ticket has the values of a row or a node by their names, and "link" for the owners that a node is linked to. "" is no value.
type ticket map[string]string

// ticketFile writes the tickets in CSV or JSON.
func ticketFile(rows map[int]ticket, inJSON bool) string {
	lines := []string{"ticketId,role,ownerId"}
	var records []map[string]any
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		record := map[string]any{"ticketId": id}
		for name, text := range rows[id] {
			if record[name] = nil; text != "" {
				record[name] = json.Number(text)
			}
		}
		lines, records = append(lines, fmt.Sprintf("%d,%s,%s", id, rows[id]["role"], rows[id]["ownerId"])), append(records, record)
	}
	if !inJSON {
		return strings.Join(lines, "\n")
	}
	encoded, _ := json.Marshal(records) // it has only numbers and nulls
	return string(encoded)
}

// mergeModel returns the tickets after a merge with both options, each keep or delete. linked says that the import writes the links.
func mergeModel(stored, rows map[int]ticket, empty, oldLinks string, linked bool) map[int]ticket {
	after := maps.Clone(stored)
	for id, row := range rows {
		node := ticket{}
		maps.Copy(node, stored[id])
		for name, text := range row {
			if text == "" && empty == "keep" {
				continue
			}
			if node[name] = text; name == "ownerId" && oldLinks == "delete" && (linked || stored[id][name] != text) {
				node["link"] = strings.Map(func(owner rune) rune {
					if string(owner) != text && (linked || string(owner) == stored[id][name]) {
						return -1
					}
					return owner
				}, node["link"])
			}
			if name == "ownerId" && linked {
				node["link"] = string(slices.Compact(slices.Sorted(slices.Values([]byte(node["link"] + text)))))
			}
		}
		after[id] = node
	}
	return after
}

func listTickets(tickets map[int]ticket) string {
	lines := []string{}
	for _, id := range slices.Sorted(maps.Keys(tickets)) {
		lines = append(lines, fmt.Sprintf("%d/%s/%s/%s", id, tickets[id]["role"], tickets[id]["ownerId"], tickets[id]["link"]))
	}
	encoded, _ := json.Marshal(lines) // it has only strings
	return "[[" + string(encoded) + "]]"
}

// A merge writes what both answers to an open question would write. If they differ, it writes nothing and names the option.
func TestIngest_MergesLikeAModel(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"requests_per_second":null}}`), 200)
	seed.Check(t, func(t *rapid.T) {
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")
		stored := map[int]ticket{}
		for round := range 3 {
			rows, inJSON, linked := map[int]ticket{}, pick("csv", "json") == "json", round == 0 || pick("alone", "linked", "linked") == "linked"
			for i, id := range rapid.SliceOfNDistinct(rapid.IntRange(1, 3), 1, 3, rapid.ID).Draw(t, "tickets") {
				if rows[id] = (ticket{"role": pick("", "7", "8"), "ownerId": pick("", "1", "2")}); inJSON && i > 0 && pick("has", "lacks") == "lacks" {
					delete(rows[id], pick("role", "ownerId"))
				}
			}
			options, given := "merge", map[string]string{"empty": pick("", "keep", "delete"), "old_links": pick("", "", "keep", "delete")}
			if !linked { // only the links that an import has can be deleted
				given["old_links"] = pick("", "keep")
			}
			for name, choice := range given {
				if choice != "" {
					options += "&" + name + "=" + choice
				}
			}
			outcome := func(open string) map[int]ticket {
				return mergeModel(stored, rows, cmp.Or(given["empty"], open), cmp.Or(given["old_links"], open), linked)
			}
			files := []string{"tickets", ticketFile(rows, inJSON)}
			if linked {
				files = append(files, "owners", "ownerId\n1\n2\n")
			}
			got := w.ingestFiles(options, files...)
			open := listTickets(outcome("keep")) != listTickets(outcome("delete"))
			for id, row := range rows { // without the owners, nothing shows which column has made a link
				for name, text := range row {
					changes := text != stored[id][name] && (text != "" || given["empty"] != "keep")
					open = open || changes && !linked && given["old_links"] == "" && stored[id]["link"] != ""
				}
			}
			switch {
			case !open && got.Code == 200:
				stored = outcome("keep")
			case !open, got.Code != 400, !strings.Contains(got.Body.String(), "say --empty keep") && !strings.Contains(got.Body.String(), "say --old-links keep"):
				t.Fatalf("merging %v with %s into %v: got %s, want a question: %t", rows, options, stored, got.Body, open)
			}
			w.wantRows("MATCH (t:Ticket) WITH t ORDER BY t.ticketId RETURN collect(t.ticketId + '/' + coalesce(t.role, '') + '/' + coalesce(t.ownerId, '') + '/' + "+
				"apoc.text.join(COLLECT { MATCH (t)-->(o) RETURN toString(o.ownerId) AS owner ORDER BY owner }, ''))", listTickets(stored))
		}
	})
}

// ingestFiles sends files as a form, given their names and texts in turn.
func (w *world) ingestFiles(options string, files ...string) *httptest.ResponseRecorder {
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for pair := range slices.Chunk(files, 2) {
		part, _ := form.CreateFormFile("f", pair[0]) // a buffer does not fail
		fmt.Fprint(part, pair[1])
	}
	form.Close()
	return w.ingest(options, body.String(), "Content-Type", form.FormDataContentType())
}

// Two columns have links of one type. However keys are written and whichever files a merge has, it stops, or the links follow the columns.
func TestIngest_MergeLeavesNoOldLink(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"requests_per_second":null}}`), 200)
	seed.Check(t, func(t *rapid.T) {
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")
		spelled, labelled := pick("%s", "%s.0", `"%s"`, "[%s]", `"[%s]"`), pick("one label", "label column") == "label column"
		stored := map[string]string{}
		for round := range 3 {
			row, after := `{"ticketId":7`, maps.Clone(stored)
			for _, column := range []string{"owner", "deputy"} {
				if key := pick("1", "2", "3", ""); key != "" || round == 0 {
					after[column] = cmp.Or(key, "1")
					row += fmt.Sprintf(`,"%s":`+spelled, column, after[column])
				}
			}
			// The second record shows that the table has both columns. Of the owners, the import has only those that it needs.
			files := []string{"tickets", row + "}\n" + `{"ticketId":8,"owner":null,"deputy":null}`}
			options, owners := "merge&label=tickets=Ticket", "id,kind\n"
			linked := slices.Compact(slices.Sorted(maps.Values(after)))
			for _, id := range linked {
				owners += id + ",Kind" + id + "\n"
			}
			if round == 0 || pick("alone", "linked", "linked") == "linked" {
				options, files = options+"&link=tickets=owner:HAS:Owner&link=tickets=deputy:HAS:Owner"+pick("", "&old_links=delete"), append(files, "owners", owners)
				if labelled {
					options += "&label=owners=Owner&label_column=owners=kind"
				}
			} else if len(slices.DeleteFunc(slices.Collect(maps.Values(stored)), func(id string) bool { return slices.Contains(linked, id) })) == 0 && !maps.Equal(after, stored) {
				continue // without its link, a new key adds none
			}
			switch got := w.ingestFiles(options, files...); {
			case got.Code == 200:
				stored = after
			case got.Code != 400 || !strings.Contains(got.Body.String(), "--old-links") || maps.Equal(after, stored):
				t.Fatalf("merging %q with %s into %v: got %s", files, options, stored, got.Body)
			}
			w.wantRows("MATCH (:Ticket)-->(o) WITH o ORDER BY o.id RETURN collect(o.id)", "[[["+strings.Join(slices.Compact(slices.Sorted(maps.Values(stored))), ",")+"]]]")
		}
	})
}

func TestIngest_TakesNoColumnWithoutANameForTheLabels(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.cypher(w.keyA, "CREATE (p:Person) SET p[''] = 'Admin'")
	export := w.do("GET", "/export?format=csv", w.keyA, "").Body.String()
	w.cypher(w.keyA, "MATCH (n) DELETE n")
	w.want(w.ingestFiles("", "file", export), 200)
	w.wantRows("MATCH (n) RETURN labels(n), n['']", `[[["Person"],"Admin"]]`)
}

func TestIngest_RunsAScriptWithAMapInItsFirstLine(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.ingestFiles("", "file", "UNWIND range(1,3) AS i CREATE (:X {v: i});"), 200)
	w.wantRows("MATCH (n) RETURN sum(n.v)", "[[6]]")
}

func TestIngest_MergeDeletesTheLinkOfAnEmptyTextInQuotes(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	for _, user := range []string{"u1", ""} {
		w.want(w.ingestFiles("merge&label=users=User&label=tickets=Ticket&empty=delete&old_links=delete",
			"users", "userId,age\nu1,5\nu2,6\n", "tickets", `"id","userId"`+"\n"+`5,"`+user+`"`+"\n"+`6,"u2"`), 200)
	}
	w.wantRows("MATCH (t:Ticket)-->() RETURN t.id", "[[6]]")
}

func TestIngest_MergeAsksOrFollowsTheFile(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	const (
		node    = `{"type":"node","id":"1","labels":[%s],"properties":{"k":1}}`
		graphML = `<graphml><key id="r" for="node" attr.name="role" attr.type="string"/><graph><node id="a"><data key="r">%s</data></node></graph></graphml>`
	)
	for _, c := range []struct{ before, after, options, question, answer, query, want string }{
		{fmt.Sprintf(node, `"Admin"`), fmt.Sprintf(node, ""), "merge=k&label=P", "--old-labels", "&old_labels=delete", "MATCH (n) RETURN labels(n)", `[[["P"]]]`},
		{fmt.Sprintf(graphML, "admin"), fmt.Sprintf(graphML, ""), "merge&label=P", "--empty", "&empty=delete", "MATCH (n) RETURN n.role", `[[""]]`},
		{`{"id":"3.1"}`, `{"id":3.10}`, "merge&label=App", "--column id:string", "&column=id:string", "MATCH (n) RETURN count(n)", "[[1]]"},
		{
			"source,target,type,day\na,b,USES,31.01.2024\na,c,USES,open\n", "source,target,type,day\na,b,USES,31.01.2024\n", "merge&relationship_key=day",
			"--column day:string", "&column=day:string", "MATCH ()-[r]->() RETURN count(r)", "[[2]]",
		},
	} {
		w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")
		if got := w.ingestFiles(c.options, "file", c.before); got.Code != 200 {
			t.Fatalf("%s: got %s", c.before, got.Body)
		}
		if got := w.ingestFiles(c.options, "file", c.after); got.Code != 400 || !strings.Contains(got.Body.String(), c.question) {
			t.Errorf("%s: got %s, want a question with %s", c.after, got.Body, c.question)
		}
		if got := w.ingestFiles(c.options+c.answer, "file", c.after); got.Code != 200 {
			t.Errorf("%s with %s: got %s", c.after, c.answer, got.Body)
		}
		w.wantRows(c.query, c.want)
	}
}

// A column has the labels. A merge stops if the node has another one, unless an option keeps or deletes that.
func TestIngest_MergesLabelsLikeAModel(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"requests_per_second":null}}`), 200)
	seed.Check(t, func(t *rapid.T) {
		w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")
		var stored []string
		for range 3 {
			roles := rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"Admin", "Guest"}), 0, 2, rapid.ID).Draw(t, "roles")
			choice, all := rapid.SampledFrom([]string{"", "&old_labels=keep", "&old_labels=delete"}).Draw(t, "choice"), append([]string{"User"}, roles...)
			listed, _ := json.Marshal(all) // it has only strings
			file := rapid.SampledFrom([][2]string{
				{"&label=User&label_column=role", "id,role\n1," + strings.Join(roles, ";")}, {"&label=User", "id:ID,:LABEL\n1," + strings.Join(all, ";")},
				{"=id&label=User", `{"type":"node","labels":` + string(listed) + `,"properties":{"id":1}}`},
			}).Draw(t, "file")
			kept := slices.Compact(slices.Sorted(slices.Values(slices.Concat(stored, all))))
			got := w.ingest("merge"+file[0]+choice, file[1])
			switch asks := choice == "" && len(kept) > len(all); {
			case asks != strings.Contains(got.Body.String(), "--old-labels delete"), asks != (got.Code != 200):
				t.Fatalf("merging %q with %q into %q: got %s", file, choice, stored, got.Body)
			case choice == "&old_labels=delete":
				stored = slices.Sorted(slices.Values(all))
			case !asks:
				stored = kept
			}
			listed, _ = json.Marshal(stored)
			w.wantRows("MATCH (n) RETURN coll.sort(labels(n))", "[["+string(listed)+"]]")
		}
	})
}

// payment is a relationship from the node 1. Its id identifies it.
type payment struct {
	id, to, amount int
	kind           string
}

// paymentFile returns a format's options and text for some payments and the nodes 1 and 2.
func paymentFile(format string, payments []payment) (options, text string) {
	parts := map[string][4]string{
		"table":       {"merge&from=source:P.k&to=target:P.k", "source,target,type,id,amount\n", "1,%d,%s,%d,%d\n"},
		"whole graph": {"merge=k&label=P&empty=keep", "k:ID{id-type:long},:START_ID,:END_ID,:TYPE,id:long,amount:long\n1,,,,,\n2,,,,,\n", ",1,%d,%s,%d,%d\n"},
		"JSON": {"merge=k&label=P", `{"type":"node","id":1,"properties":{"k":1}}{"type":"node","id":2,"properties":{"k":2}}`,
			`{"type":"relationship","start":{"id":1},"end":{"id":%d},"label":%q,"properties":{"id":%d,"amount":%d}}`},
		"GraphML": {"merge=k&label=P", `<graphml><node id="1"><data key="k">1</data></node><node id="2"><data key="k">2</data></node>`,
			`<edge source="1" target="%d" label=%q id="%d"><data key="amount">%d</data></edge>`, "</graphml>"},
	}[format]
	text = parts[1]
	for _, p := range payments {
		text += fmt.Sprintf(parts[2], p.to, p.kind, p.id, p.amount)
	}
	return parts[0], strings.ReplaceAll(text, "}{", "}\n{") + parts[3]
}

// In no format does a merge overwrite a relationship with another id, or add a second one with an id unless it is told to keep the first.
func TestIngest_MergesRelationshipsLikeAModel(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"requests_per_second":null}}`), 200)
	w.cypher(w.keyA, "CREATE (:P {k: 1}), (:P {k: 2})")
	seed.Check(t, func(t *rapid.T) {
		pick := func(among ...string) string { return rapid.SampledFrom(among).Draw(t, "") }
		w.cypher(w.keyA, "MATCH ()-[r]->() DELETE r")
		stored := map[payment]int{} // the amounts, by all else
		for amount := range 3 {
			var rows []payment
			after, doubles := maps.Clone(stored), false
			for _, id := range rapid.SliceOfNDistinct(rapid.IntRange(1, 3), 1, 2, rapid.ID).Draw(t, "ids") {
				p := payment{id: id, to: rapid.IntRange(1, 2).Draw(t, "to"), kind: pick("PAID", "PAID", "OWES")}
				_, found := stored[p]
				doubles = doubles || !found && slices.ContainsFunc(slices.Collect(maps.Keys(stored)), func(o payment) bool { return o.id == id })
				after[p], p.amount = amount, amount
				rows = append(rows, p)
			}
			options, text := paymentFile(pick("table", "whole graph", "JSON", "GraphML"), rows)
			key, keep, question := pick("&relationship_key=id", "&relationship_key=id", ""), pick("", "&old_links=keep"), ""
			if key == "" {
				question = "--relationship-key"
			} else if doubles && keep == "" {
				question = "--old-links keep"
			} else {
				stored = after
			}
			if got := w.ingest(options+key+keep, text); (got.Code == 200) != (question == "") || !strings.Contains(got.Body.String(), question) {
				t.Fatalf("merging %q with %s into %v: got %s, want the question %q", text, options+key+keep, stored, got.Body, question)
			}
			want := []string{}
			for p, amount := range stored {
				want = append(want, fmt.Sprintf("%d/%d/%s/%d", p.id, p.to, p.kind, amount))
			}
			slices.Sort(want)
			listed, _ := json.Marshal(want) // it has only strings
			w.wantRows("MATCH ()-[r]->(b) RETURN coll.sort(collect(r.id + '/' + b.k + '/' + type(r) + '/' + r.amount))", "[["+string(listed)+"]]")
		}
	})
}

func testMergeAsksAboutRelationships(_ *testing.T, w *world) {
	w.want(w.ingest("label=P", "id\n1\n2\n"), 200)
	for _, options := range []string{"type=T&merge&relationship_key=none", "type=U&from=source:P.id&to=target:P.id&merge=k"} {
		w.want(w.ingest(options, "source,target,k,w\n1,2,1,5\n2,1,2,\n"), 200)
		w.want(w.ingest(options, "source,target,k,w\n1,2,1,6\n2,1,2,\n"), 200)
		wantIn(w, w.refused(w.ingest(options+"&on_error=skip", "source,target,k,w\n2,1,2,7\n1,2,1,\n"), 400, "BAD_REQUEST"), "line 3: w has no value here")
		w.want(w.ingest(options+"&empty=delete", "source,target,k,w\n1,2,1,\n"), 200)
	}
	w.wantRows("MATCH ()-[r]->() RETURN count(r), count(r.w)", "[[4,0]]")
	wantIn(w, w.refused(w.ingest("label=P&merge", "ID,Role\n1,x\n"), 400, "BAD_REQUEST"), "--column ID:auto:id")
	wantIn(w, w.refused(w.ingest("type=U&merge=k", "source,target,k\n1,1,1\n"), 400, "BAD_REQUEST"), "has other ends")
	wantIn(w, w.refused(w.ingest("type=U&merge=k&old_links=delete", "source,target,k\n1,1,1\n"), 400, "BAD_REQUEST"), "would have no effect")
	w.want(w.ingest("type=U&merge=k&old_links=keep", "source,target,k\n1,1,1\n"), 200)
	wantIn(w, w.refused(w.ingest("type=T&merge", "source,target\n1,1\n"), 400, "BAD_REQUEST"), "--relationship-key none")
	wantIn(w, w.refused(w.ingest("from=source:P.id&to=target:P.id&merge=k", "source,target,type,k\n2,1,V,2\n"), 400, "BAD_REQUEST"), "another type")
	wantIn(w, w.refused(w.ingest("type=U&merge=k&relationship_key=none", "source,target,k\n1,2,\n"), 400, "BAD_REQUEST"), "has no k to merge it by")
	wantIn(w, w.refused(w.ingest("type=U&merge&relationship_key=kk&relationship_key=none", "source,target,k\n1,2,3\n"), 400, "BAD_REQUEST"), "kk: it would have no effect")
	w.cypher(w.keyA, "CREATE (:Q {id: 2})")
	wantIn(w, w.refused(w.ingest("type=U&from=source:P.id&to=target:Q.id&merge=k", "source,target,k\n1,2,1\n"), 400, "BAD_REQUEST"), "has other ends")
	const node = `{"type":"node","labels":["Day"],"properties":{"day":"2024-01-31","role":%s},"types":{"day":"date"}}`
	w.want(w.ingest("merge=day&old_labels=keep", fmt.Sprintf(node, "1")), 200)
	wantIn(w, w.refused(w.ingest("merge=day&old_labels=keep", fmt.Sprintf(node, "null")), 400, "BAD_REQUEST"), "--empty delete")
}

func testMergeKeepsTheLinksOfBadLines(_ *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE (:User {Email: 'a', Role: 'admin'})-[:IN]->(:Team)")
	for _, options := range []string{"label=User&merge=email", "label=User&merge=email&column=email:string", "label_column=kind&merge=email&old_labels=keep"} {
		wantIn(w, w.want(w.ingest(options, "Email,kind,n\na,User,1\n"), 400), "--column email:auto:Email")
	}
	wantIn(w, w.want(w.ingest("label=User&merge=Email", "Email,team\na,2\n"), 400), "--link none")
	w.want(w.ingest("label=User&merge=Email", "Email,Role\na,admin\n"), 200)
	wantIn(w, w.want(w.ingestFiles("merge&merge=users=Email&relationship_key=none&type=in=IN", "users", "Email,team\na,2\n", "teams", "id\n1\n", "in", "teamId,teamId\n1,1\n"), 400), "--link none")
	wantIn(w, w.want(w.ingest("label=User&merge=e_mail", "e_mail,n\na,1\n"), 400), "--column e_mail:auto:Email")
	w.want(w.ingest("format=edgelist", "1 2\na 1\n"), 200)
	w.want(w.ingest("format=edgelist&merge&relationship_key=none", "2 3\n"), 200)
	w.wantRows("MATCH (n:Node {id: '3'}) RETURN count(n)", "[[1]]")
	w.cypher(w.keyA, "UNWIND range(1, 1100) AS id CREATE (:Item {id: id}) WITH count(*) AS items CREATE (:Item {id: 0, `Price (EUR)`: 5})")
	wantIn(w, w.want(w.ingest("label=Item&merge", "id,price_eur\n0,7\n"), 400), "--column price_eur:auto:Price (EUR)")
	const emptyRole = `<graphml><node id="1"><data key="Email">a</data><data key="Role"/></node></graphml>`
	wantIn(w, w.want(w.ingest("label=User&merge=Email", emptyRole), 400), "--empty keep")
	w.want(w.ingest("label=User&merge=Email&empty=keep", emptyRole), 200)
	w.wantRows("MATCH (u:User) RETURN u.Role", `[["admin"]]`)
	w.want(w.ingest("label=User&merge=Email&empty=keep", "Email,Role\na,\"\"\nb,\"\"\n"), 200)
	w.wantRows("MATCH (u:User) RETURN u.Role ORDER BY u.Email", `[["admin"],[""]]`)
	wantIn(w, w.want(w.ingest("label=Day", "id,n\n2024-01-31,1\n31 Jan 2024,2\n"), 400), "line 3")
	w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")

	const options, owners = "merge&link=tickets=owner:HAS:User&old_links=delete&on_error=skip", "MATCH (t:Ticket)-->(u) RETURN t.id, u.id ORDER BY t.id"
	w.want(w.ingestFiles(options, "users", "id\n1\n2\n", "tickets", "id,code,owner\n7,a,1\n8,b,1\n"), 200)
	w.cypher(w.keyA, "CREATE CONSTRAINT FOR (t:Ticket) REQUIRE t.code IS UNIQUE")
	wantIn(w, w.want(w.ingestFiles(options, "users", "id\n3\n", "tickets", "id,code,owner\n7,a,1\n"), 400), "--ends match")
	w.want(w.ingestFiles(options, "users", "id\n2\n", "tickets", "id,code,owner\n7,b,2\n"), 200)
	w.want(w.ingestFiles(options+"&empty=delete", "users", "id\n2\n", "tickets", "id,code,owner\n7,b,\n"), 200)
	w.wantRows(owners, "[[7,1],[8,1]]")
	w.want(w.ingestFiles(options+"&ends=match", "users", "id\n3\n", "tickets", "id,code,owner\n7,a,2\n8,b,3\n"), 200)
	w.want(w.ingestFiles("merge&link=tickets=owner:HAS:User&ends=match", "users", "id\n3\n", "tickets", "id,code,owner\n7,a,2\n8,b,3\n"), 200)
	w.wantRows(owners, "[[7,2],[8,3]]")
}

func testMergeAsksAboutFiles(_ *testing.T, w *world) {
	wantIn(w, w.want(w.ingestFiles("merge", "oslo/products.csv", "id\n1\n"), 400), "--label")
	const graph = `<graphml><key id="n" for="node" attr.type="int"/><node id="a"><data key="n">%s</data></node></graphml>`
	w.want(w.ingest("merge&label=N", fmt.Sprintf(graph, "1")), 200)
	wantIn(w, w.want(w.ingest("merge&label=N", fmt.Sprintf(graph, "")), 400), "--empty delete")
}

func TestIngest_DataIsNotComparedWithWhatAScriptWillChange(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	const tickets, refusal = "id,role\n10,\n", "import the script by itself first"
	const script, rename = "rename.cypher", "MATCH (n:Issue) SET n:Ticket, n.id = toString(n.id) REMOVE n:Issue;"
	w.want(w.ingestFiles("", "issues.csv", "id,role\n10,admin\n"), 200)
	for _, options := range []string{"", "merge=id", "merge=id&empty=delete&old_links=keep"} {
		wantIn(w, w.want(w.ingestFiles(options, script, rename, "tickets.csv", tickets), 400), refusal)
	}
	wantIn(w, w.want(w.ingestFiles("link=notes.csv=issue:ABOUT:Issue&column=id:long&column=issue:long", script, rename, "notes.csv", "id,issue\n1,10\n"), 400), refusal)
	w.wantRows("MATCH (n) RETURN labels(n), n.id", `[[["Issue"],10]]`)

	w.want(w.ingestFiles("merge=id", "schema.cypher", "CREATE INDEX FOR (t:Other) ON (t.x);\nCALL db.awaitIndexes();", "others.csv", tickets), 200)
	w.want(w.ingestFiles("column=id:string", script, rename, "tickets.csv", "id\n11\n"), 200)
	w.wantRows("MATCH (n:Ticket) RETURN n.id ORDER BY n.id", `[["10"],["11"]]`)
}

func TestIngest_MergeDoesNotChangeAKeyThatItLooksUp(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.wantRows("CREATE (:Person:Employee {no: 1, email: 'a@x'}), (:Person:Employee {no: 2, email: 'b@x'}), (:Employee {no: 3, email: 'c@x'})", "[]")
	const options, tickets = "merge=employees.csv=no&merge=tickets.csv=id&id=employees.csv=no&link=tickets.csv=owner:HAS:Person.email", "id,owner\n7,a@x\n"
	wantIn(w, w.want(w.ingestFiles(options, "employees.csv", "no,email\n1,b@x\n2,a@x\n", "tickets.csv", tickets), 400), "separate commands")
	w.want(w.ingestFiles(options, "employees.csv", "no,email\n1,a@x\n3,d@x\n4,e@x\n", "tickets.csv", tickets), 200)
	w.wantRows("MATCH (:Ticket)-->(p) RETURN p.no", "[[1]]")
}

func TestIngest_MergeAsksWhereTheIDOfAFormatIsStored(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	const both, alone = "~id,~label,id,name\nv1,A,v2,Ann\nv2,A,v1,Bob\n", "~id,~label,name\nv1,A,Anna\n"
	const renamed = "merge&column=~id:string:_id"
	wantIn(w, w.want(w.ingest("merge&old_labels=keep", both), 400), "~id:string:_id")
	w.want(w.ingest("", both), 200)
	wantIn(w, w.want(w.ingest("merge&old_labels=keep", alone), 400), "~id:string:_id")
	wantIn(w, w.want(w.ingest("merge&label=A", `<graphml><node id="v1"/></graphml>`), 400), "--merge=_id")
	w.want(w.ingest(renamed+"&old_labels=keep", both), 200)
	w.want(w.ingest(renamed+"&old_labels=keep", alone), 200)
	w.want(w.ingest("merge&old_labels=keep", "~id,~label,name\nv1,B,Cid\n"), 200)
	w.wantRows("MATCH (n) RETURN n._id, n.name ORDER BY n.name", `[["v1","Anna"],["v2","Bob"],[null,"Cid"]]`)
}

func TestIngest_AsksWhichOfTwoColumnsIsALink(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	files := []string{"customers.csv", "number\n1\n2\n", "orders.csv", "id,customer_id,number\n7,1,2\n"}
	wantIn(w, w.want(w.ingestFiles("id=customers.csv=number", files...), 400), "--link orders.csv=COLUMN:HAS_CUSTOMER:Customer")
	w.want(w.ingestFiles("id=customers.csv=number&link=orders.csv=number:HAS_CUSTOMER:Customer", files...), 200)
	w.wantRows("MATCH (:Order)-->(c) RETURN c.number", "[[2]]")
}

func TestIngest_MergeKeepsALinkWhoseReplacementIsRefused(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.ingestFiles("", "owners.csv", "ownerId,name\n1,Ada\n", "tickets.csv", "ticketId,ownerId\n10,1\n11,1\n"), 200)
	w.wantRows("CREATE CONSTRAINT FOR (o:Owner) REQUIRE o.name IS UNIQUE", "[]")
	w.want(w.ingestFiles("merge&old_links=delete&on_error=skip", "owners.csv", "ownerId,name\n2,Ada\n3,Bob\n", "tickets.csv", "ticketId,ownerId\n10,2\n11,3\n"), 200)
	w.wantRows("MATCH (t:Ticket)-->(o) RETURN t.ticketId, o.ownerId ORDER BY t.ticketId", "[[10,1],[11,3]]")
}

func TestIngest_MergeAsksAboutARelationshipFromTheNodeThatAKeyHasNamed(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.cypher(w.keyA, "CREATE (:Owner {number: '1'})-[:OWNS]->(:Ticket {id: 10, ownerId: 1, title: 'a'})")
	wantIn(w, w.want(w.ingest("label=Ticket&merge", "id,ownerId\n10,2\n"), 400), "OWNS")
	w.want(w.ingest("label=Ticket&merge", "id,ownerId,title\n10,1,b\n"), 200)
}

func TestIngest_TakesAnEmptyTextForNoValueAmongStoredNumbers(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{})
	w := newWorld(t, cluster, cluster.Leader(t).HTTP)
	w.want(w.ingestFiles("label=Person", "a", "id,age,name\n1,3,Ada\n", "b", "id,age,name\n2,\"\",\"\"\n"), 200)
	w.want(w.ingest("label=Person", "id,age,name\n3,\"\",\"\"\n"), 200)
	wantIn(w, w.want(w.ingest("label=Person&merge&format=jsonl", `{"id":1,"name":""}`), 400), "--empty keep")
	w.want(w.ingest("label=Person&merge&empty=keep&format=jsonl", `{"id":1,"name":""}`), 200)
	w.wantRows("MATCH (p:Person) RETURN p.age, p.name ORDER BY p.id", `[[3,"Ada"],[null,""],[null,""]]`)
}
