package mcp

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/mcp/memory"
)

// The nine tools of the reference memory server (@modelcontextprotocol/server-memory), with its arguments and results.

// listResult returns the first items of a list under a name. Its text is only the list.
func listResult[T any](a arguments, name string, list []T, err error) (*result, error) {
	if err != nil {
		return nil, err
	}
	shown := orEmpty(upTo(list, a.limit(maxRows)))
	for sizeOf(shown) > maxAnswerBytes {
		shown = shown[:len(shown)*3/4]
	}
	members := map[string]any{name: shown}
	if len(shown) < len(list) {
		members["truncated"], members["count"] = true, len(list)
	}
	whole, err := resultOf(members)
	if err != nil {
		return nil, err
	}
	items, err := resultOf(shown)
	if err != nil {
		return nil, err
	}
	whole.text = items.text
	return whole, nil
}

func observationsOf(texts []string) []memory.Observation {
	list := make([]memory.Observation, len(texts))
	for i, text := range texts {
		list[i].Text = text
	}
	return list
}

// byEntity merges the items of a list that name the same entity.
func byEntity(w *work, a arguments, items, texts string) (list []memory.Entity, _ error) {
	r := reader{work: w}
	places := map[string]int{}
	for item := range r.objects(a, items) {
		name := item.text("entityName")
		if _, known := places[name]; !known {
			places[name] = len(list)
			list = append(list, memory.Entity{Name: name})
		}
		e := &list[places[name]]
		e.Observations = append(e.Observations, observationsOf(item.texts(texts))...)
	}
	return list, r.err
}

func relationsOf(w *work, a arguments) (list []memory.Relation, _ error) {
	r := reader{work: w}
	for link := range r.objects(a, "relations") {
		list = append(list, memory.Relation{Subject: link.text("from"), Type: link.text("relationType"), Object: link.text("to"), Properties: link.further(relationFields)})
	}
	return list, r.err
}

// checkScopeOf refuses a scope within the items of a call that has none. It would become a property in the shared memory.
func checkScopeOf(a arguments, items string) error {
	for _, item := range a.objects(items) {
		if scope, _ := item.members.Lookup("scope"); !scope.IsNull() && a.text("scope") == "" {
			return apierror.New(apierror.BadRequest, `"scope" is an argument of the call: put it beside %q, or into "properties" if it is one`, items)
		}
	}
	return nil
}

func createEntities(w *work, a arguments) (*result, error) {
	if err := checkScopeOf(a, "entities"); err != nil {
		return nil, err
	}
	var entities []memory.Entity
	r := reader{work: w}
	for e := range r.objects(a, "entities") {
		entities = append(entities, memory.Entity{
			Name: e.text("name"), Type: e.text("entityType"), Observations: observationsOf(e.texts("observations")), Extras: e.further(entityFields),
		})
	}
	if r.err != nil {
		return nil, r.err
	}
	written, err := w.memory(a).CreateEntities(w.context, entities)
	return listResult(a, "entities", written, err)
}

func createRelations(w *work, a arguments) (*result, error) {
	if err := checkScopeOf(a, "relations"); err != nil {
		return nil, err
	}
	relations, err := relationsOf(w, a)
	if err != nil {
		return nil, err
	}
	written, err := w.memory(a).CreateRelations(w.context, relations)
	return listResult(a, "relations", written, err)
}

func addObservations(w *work, a arguments) (*result, error) {
	entities, err := byEntity(w, a, "observations", "contents")
	if err != nil {
		return nil, err
	}
	added, err := w.memory(a).AddObservations(w.context, entities)
	return listResult(a, "results", added, err)
}

func deleteEntities(w *work, a arguments) (*result, error) {
	deleted, err := w.memory(a).DeleteEntities(w.context, a.texts("entityNames"), a.limit(reportLines))
	return deletedResult("Entities", deleted, err)
}

func deleteObservations(w *work, a arguments) (*result, error) {
	entities, err := byEntity(w, a, "deletions", "observations")
	if err != nil {
		return nil, err
	}
	deleted, err := w.memory(a).DeleteObservations(w.context, entities, a.limit(reportLines))
	return deletedResult("Observations", deleted, err)
}

func deleteRelations(w *work, a arguments) (*result, error) {
	relations, err := relationsOf(w, a)
	if err != nil {
		return nil, err
	}
	deleted, err := w.memory(a).DeleteRelations(w.context, relations, a.limit(reportLines))
	return deletedResult("Relations", deleted, err)
}

// deletedResult has the reference server's message only if everything was found and deleted.
func deletedResult(what string, d memory.Deleted, err error) (*result, error) {
	if err != nil {
		return nil, err
	}
	counts := fmt.Sprintf("entities: %d, observations: %d, relations: %d", d.Counts.Entities, d.Counts.Observations, d.Counts.Relations)
	message := what + " deleted successfully"
	text := message + " (" + counts + ")"
	if d.NotFoundCount > 0 {
		missing := make([]string, len(d.NotFound))
		for i, m := range d.NotFound {
			missing[i] = m.String()
		}
		message = fmt.Sprintf("Deleted %s. %d not found: %s", counts, d.NotFoundCount, strings.Join(missing, ", "))
		text = escapeText(message)
	}
	if d.KeptCount > 0 {
		if d.NotFoundCount == 0 {
			message = "Deleted " + counts
		}
		message += fmt.Sprintf(". %d kept: %s", d.KeptCount, strings.Join(d.Kept, "; "))
		text = escapeText(message)
	}
	done, err := resultOf(struct {
		Success bool   `json:"success"`
		Message string `json:"message"`
		memory.Deleted
	}{true, message, d})
	if err != nil {
		return nil, err
	}
	done.text = text
	return done, nil
}

func (a arguments) paging() memory.Paging {
	return memory.Paging{Cursor: a.text("cursor"), Limit: a.limit(maxRows), Budget: int(a.integer("max_characters", pageCharacters))}
}

func (w *work) graphResult(page memory.Page, err error) (*result, error) {
	w.Report.Rows = int64(len(page.Entities) + len(page.Relations))
	return answered(page, err)
}

func readGraph(w *work, a arguments) (*result, error) {
	return w.graphResult(w.memory(a).Read(a.paging()))
}

func searchNodes(w *work, a arguments) (*result, error) {
	embedding, err := w.queryEmbedding(a)
	if err != nil {
		return nil, err
	}
	return w.graphResult(w.memory(a).Search(a.text("query"), embedding, a.paging()))
}

func openNodes(w *work, a arguments) (*result, error) {
	return w.graphResult(w.memory(a).Open(a.texts("names"), a.paging()))
}
