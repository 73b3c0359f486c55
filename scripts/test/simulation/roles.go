package simulation

import (
	"bytes"
	"net/http"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// changeRole creates, changes, resumes or drops the role of a database. Without faults, it also derives a key with that role.
func changeRole(s step) {
	t, database := inDatabase(s)
	s.hasRoles = true
	if !s.disturbed() {
		deriveReader(s.world, t)
	}
	role := t.Content.With(database)[database].Role
	switch {
	case role.Paused:
		apply(s.world, t, database, model.ResumeRole, false)
	case role.Exists && choose(s, "drop", false, false, false, true):
		apply(s.world, t, database, model.DropRole, false)
	case role.Exists || apply(s.world, t, database, model.CreateRole, false):
		apply(s.world, t, database, choose(s, "privilege", model.Privileges...).Toggle(t.Content[database]), false)
	}
	if !s.disturbed() && t.certain() {
		checkViews(s.world, t, s.next(s.hosts()))
	}
}

// deriveReader gives a tenant a key with the role, unless it has one that works.
func deriveReader(w *world, t *tenant) {
	if t.reader != "" && w.send(t, request{route: "GET /health", key: t.reader, repeatable: true}).OK() {
		return
	}
	body := object{"name": "reader", "data_role": model.RoleName, "attributes": object{"v": 0}, "lifetime_seconds": 86400, "databases": []string{model.DefaultDatabase, "sales", "stock"}}
	o := w.send(t, request{route: "POST /keys/derived", body: body, cost: oneWrite})
	if t.reader = ""; o.OK() {
		t.reader = decode[types.Key](w, o.Body).Key
		time.Sleep(spreadTime)
	} else if !o.excused(w) {
		w.fail("credential", "%s gets no key with a role: %s", t, o)
	}
}

// readRole returns the lines of model.Content.Lines for a database's role.
func readRole(w *world, t *tenant, at *site.Host, database string) (lines []string, o outcome) {
	ask := func(text string) {
		r := query(database, text)
		r.at = at
		o = w.send(t, r)
	}
	if ask(model.ListRoles); !o.OK() {
		return nil, o
	}
	for _, row := range decode[struct{ Rows [][]string }](w, o.Body).Rows {
		lines = append(lines, database+": "+row[0])
		ask(model.ListPrivileges)
		rows, _, _ := bytes.Cut(o.Body, []byte("]]")) // a bookmark may contain anything
		_, rows, _ = bytes.Cut(rows, []byte(`"rows":[[`))
		for _, p := range model.Privileges {
			if bytes.Contains(rows, []byte(p.Name)) {
				lines = append(lines, database+": privilege "+p.Name)
			}
		}
	}
	return lines, o
}

// checkViews reads each database with the tenant's restricted key, unless that has ended. The tenant's content must be certain.
func checkViews(w *world, t *tenant, at *site.Host) {
	for _, name := range t.Content.Databases() {
		if t.reader == "" {
			return
		}
		d, r := t.Content[name], query(name, model.ListVisible)
		r.at, r.key = at, t.reader
		var lines []string
		switch o := w.send(t, r); {
		case o.is(types.CodeInvalidToken): // it has expired, or is younger than a restored backup
			return
		case o.Status == http.StatusForbidden && !d.Role.Active():
			t.meter.Count(oneRead, false)
		case o.is(types.CodeOverloaded) && w.scale.BudgetBytes > 0:
		case !o.OK() || !d.Role.Active():
			w.fail("rights", "the role of %s in %s is %+v, and its key gets %s at %s", t, name, d.Role, o, at)
		default:
			for _, row := range decode[struct{ Rows [][]string }](w, o.Body).Rows {
				lines = append(lines, row[0])
			}
			if want := d.Visible(); !slices.Equal(lines, want) {
				w.fail("rights", "the key of %s sees %.300q in %s at %s, want %.300q", t, lines, name, at, want)
			}
		}
	}
}
