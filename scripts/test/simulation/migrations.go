package simulation

import (
	"strconv"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// migrationList returns the first scripts of the list that all databases share.
func migrationList(count int) (list []object) {
	for number := 1; number <= count; number++ {
		list = append(list, object{"name": strconv.Itoa(number), "text": model.Migration(number).Query})
	}
	return list
}

// migrate sends a database the list with one more script, or the list that it has had. Data without a record first needs a baseline.
func migrate(s step) {
	t, database := inDatabase(s)
	s.migrated = true
	had := t.Content[database]
	count := len(had.Migrations) + 1
	if count > 1 && s.flag("again") {
		count--
	}
	r := request{route: "POST /migrations", body: object{"database": database, "scripts": migrationList(count)}, cost: oneWrite, repeatable: true}
	next := t.Content.With(database, model.Migration(count).Apply)
	if count == len(had.Migrations) {
		r.cost, next = oneRead, t.Content
	}
	if s.disturbed() { // the node may send the statement again, or find that it was applied
		for range 8 {
			t.meter.Count(oneWrite, false)
		}
	}
	o := s.send(t, r)
	if o.is(types.CodeMigrationBaseline) && count == 1 {
		t.meter.Count(oneRead, false)
		r.body, next = object{"database": database, "scripts": migrationList(1), "baseline": "1"}, t.Content.With(database, model.Baseline)
		o = s.send(t, r)
	} else if o.OK() && len(had.Migrations) == 0 && len(had.Items)+len(had.Entities)+len(had.Schema) > 0 {
		s.fail("data", "%s has data without a record, and takes its first migration", t)
	}
	conclude(s.world, t, o, next)
}

// readMigrations returns the lines of model.Content.Lines for a database's record.
func readMigrations(w *world, t *tenant, r request, database string) (lines []string, o outcome) {
	r.route = "GET /migrations?database=" + database
	if o = w.send(t, r); o.OK() {
		for _, e := range decode[types.MigrationRecord](w, o.Body).Scripts {
			lines = append(lines, database+": migration "+e.Name)
		}
	}
	return lines, o
}
