package simulation

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// chooseCopy chooses a tenant that stays in its cell, a source and a target.
func chooseCopy(s step, conditions ...func(*tenant) bool) (t *tenant, source, target string) {
	s.need(s.scale.BudgetBytes == 0)
	t, source = inDatabase(s, append(conditions, func(t *tenant) bool { return t.movingTo == nil })...)
	return t, source, choose(s, "target", without([]string{model.DefaultDatabase, "sales", "stock"}, source)...)
}

// withCopy returns a content in which the target is a copy, made by now, of a database.
func withCopy(c model.Content, target string, source model.Database) model.Content {
	next := maps.Clone(c)
	next[target] = source
	return next.With(target, model.Pause(time.Now())).Replacing(c)
}

// copyDatabase copies a database through one of the interfaces, or replaces one with a copy.
func copyDatabase(s step) {
	t, source, target := chooseCopy(s)
	old, replaces := t.Content[target]
	via := choose(s, "via", "cypher", "keyed", "route", "mcp")
	if replaces && (old.HasRule() || t.importing != nil) { // Lines may not tell whether it has happened
		s.repair()
	}
	r := statement(model.DefaultDatabase, model.Statement{Query: fmt.Sprintf("CREATE OR REPLACE DATABASE %s AS COPY OF %s", target, source)})
	body, tool := object{"name": target, "copy_of": source}, "copy_database"
	if replaces {
		tool = "replace_database"
	}
	switch via {
	case "keyed":
		r.headers, r.repeatable = []string{"Idempotency-Key", s.unique("copy")}, true
	case "route":
		if replaces {
			body["replace"] = databaseID(s, t, target)
		}
		r = request{route: "POST /databases", body: body, cost: oneWrite}
	}
	var o outcome
	if via == "mcp" {
		o = callTool(s.world, t, tool, body)
		if !s.disturbed() && bytes.Contains(o.Body, []byte("nothing was done; retry after 1s")) { // as send does after a 503
			time.Sleep(time.Second)
			o = callTool(s.world, t, tool, body)
		}
	} else {
		o = s.send(t, r)
	}
	if s.allow(abandonedCopy, s.disturbed() && !o.unknown && o.is(types.CodeQueryKilled)) {
		return
	}
	next := withCopy(t.Content, target, t.Content[source])
	if o.unknown { // the source may be pinned later, and expire until then
		next[target] = t.Content[source]
		next = next.Replacing(t.Content)
	}
	if conclude(s.world, t, o, next) && replaces && target == model.DefaultDatabase {
		t.importing = nil
	}
}

// copyBesideWrites copies a database of several pieces while it is written. The copy must be one of the source's versions from the
// start of the statement on.
func copyBesideWrites(s step) {
	const items = 700
	s.repair()
	t, source, target := chooseCopy(s, func(t *tenant) bool {
		return 2*(t.Content.Nodes()+items) <= t.Plan.Nodes && len(t.Content) < t.Plan.Databases && t.importing == nil
	})
	apply(s.world, t, source, model.Create(s.firstKey(), items, model.Text(s.Number, 8)), true)
	apply(s.world, t, source, model.Link(1), true)
	time.Sleep(time.Second) // for the rate
	r := statement(source, model.Statement{Query: fmt.Sprintf("CREATE OR REPLACE DATABASE %s AS COPY OF %s", target, source)})
	ended, h := make(chan site.Response, 1), s.next(s.hosts())
	go func() { ended <- s.site.Call(h.Address(), t.Keys[0].Text, r.route, r.body) }()
	versions := []model.Database{t.Content[source]}
	for len(ended) == 0 && len(versions) < 10 {
		apply(s.world, t, source, model.Update(1), true)
		versions = append(versions, t.Content[source])
	}
	if response := <-ended; !response.OK() {
		s.fail("progress", "a copy of %s fails: %s", t, response)
	}
	t.meter.Count(oneWrite, true)
	for _, version := range slices.Backward(versions) {
		t.Possible = append(t.Possible, withCopy(t.Content, target, version))
	}
	t.Content = t.Possible[0]
	compare(s.world, "copy", t, s.hosts()...)
	for _, database := range []string{source, target} {
		apply(s.world, t, database, model.Delete(s.firstKey(), 1), true)
	}
}

// databaseID asks for the id of a database that exists.
func databaseID(s step, t *tenant, name string) (id string) {
	o := s.send(t, request{route: "GET /databases", repeatable: true})
	s.need(o.OK())
	for _, d := range decode[types.DatabaseList](s.world, o.Body).Databases {
		if d.Name == name {
			id = d.ID
		}
	}
	s.need(id != "")
	return id
}
