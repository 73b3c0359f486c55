package rest_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"mime/multipart"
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
		stored, onlyLinked := map[int]ticket{}, true
		for round := range 3 {
			rows, inJSON, linked := map[int]ticket{}, pick("csv", "json") == "json", round == 0 || pick("alone", "linked", "linked") == "linked"
			for i, id := range rapid.SliceOfNDistinct(rapid.IntRange(1, 3), 1, 3, rapid.ID).Draw(t, "tickets") {
				if rows[id] = (ticket{"role": pick("", "7", "8"), "ownerId": pick("", "1", "2")}); inJSON && i > 0 && pick("has", "lacks") == "lacks" {
					delete(rows[id], pick("role", "ownerId"))
				}
			}
			options, given := "merge", map[string]string{"empty": pick("", "keep", "delete"), "old_links": pick("", "", "keep", "delete")}
			if !linked { // only links that all follow their column show that they were made from it
				given["old_links"] = map[bool]string{true: pick("", "keep"), false: "keep"}[onlyLinked]
			}
			for name, choice := range given {
				if choice != "" {
					options += "&" + name + "=" + choice
				}
			}
			outcome := func(open string) map[int]ticket {
				return mergeModel(stored, rows, cmp.Or(given["empty"], open), cmp.Or(given["old_links"], open), linked)
			}
			var body bytes.Buffer
			form := multipart.NewWriter(&body)
			for name, text := range map[string]string{"tickets": ticketFile(rows, inJSON), "owners": "ownerId\n1\n2\n"} {
				if name == "tickets" || linked {
					part, _ := form.CreateFormFile("f", name) // a buffer does not fail
					fmt.Fprint(part, text)
				}
			}
			form.Close()
			got := w.ingest(options, body.String(), "Content-Type", form.FormDataContentType())
			switch open := listTickets(outcome("keep")) != listTickets(outcome("delete")); {
			case !open && got.Code == 200:
				stored = outcome("keep")
			case !open, got.Code != 400, !strings.Contains(got.Body.String(), "say --empty keep") && !strings.Contains(got.Body.String(), "say --old-links keep"):
				t.Fatalf("merging %v with %s into %v: got %s, want a question: %t", rows, options, stored, got.Body, open)
			}
			for _, node := range stored {
				onlyLinked = onlyLinked && (node["link"] == "" || node["link"] == node["ownerId"])
			}
			w.wantRows("MATCH (t:Ticket) WITH t ORDER BY t.ticketId RETURN collect(t.ticketId + '/' + coalesce(t.role, '') + '/' + coalesce(t.ownerId, '') + '/' + "+
				"apoc.text.join(COLLECT { MATCH (t)-->(o) RETURN toString(o.ownerId) AS owner ORDER BY owner }, ''))", listTickets(stored))
		}
	})
}

func testMergeAsksAboutRelationships(_ *testing.T, w *world) {
	w.want(w.ingest("label=P", "id\n1\n2\n"), 200)
	for _, options := range []string{"type=T&merge", "type=U&from=source:P.id&to=target:P.id&merge=k"} {
		w.want(w.ingest(options, "source,target,k,w\n1,2,1,5\n2,1,1,\n"), 200)
		w.want(w.ingest(options, "source,target,k,w\n1,2,1,6\n2,1,1,\n"), 200)
		wantIn(w, w.refused(w.ingest(options+"&on_error=skip", "source,target,k,w\n2,1,1,7\n1,2,1,\n"), 400, "BAD_REQUEST"), "line 3: w has no value here")
		w.want(w.ingest(options+"&empty=delete", "source,target,k,w\n1,2,1,\n"), 200)
	}
	w.wantRows("MATCH ()-[r]->() RETURN count(r), count(r.w)", "[[4,0]]")
	wantIn(w, w.refused(w.ingest("label=P&merge", "ID,Role\n1,x\n"), 400, "BAD_REQUEST"), "--column id:auto")
	const node = `{"type":"node","labels":["Day"],"properties":{"day":"2024-01-31","role":%s},"types":{"day":"date"}}`
	w.want(w.ingest("merge=day", fmt.Sprintf(node, "1")), 200)
	wantIn(w, w.refused(w.ingest("merge=day", fmt.Sprintf(node, "null")), 400, "BAD_REQUEST"), "--empty delete")
}
