package simulation

import (
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// An import has so many steps of so many rows.
const importSteps, importStepRows = 6, 5

// unfinishedImport is an import into the default database that was interrupted.
type unfinishedImport struct {
	arguments []string
	began     time.Time
	// written has the keys of the items that it has written.
	written []int
	// rest is the effect of the rows that it has not written.
	rest func(model.Database)
}

// importRows returns the effect of some rows of the step's file.
func importRows(s step, from, to int) func(model.Database) {
	return model.Create(s.firstKey()+from, to-from, model.Text(s.Number, 8)).Apply
}

func importFile(s step) []byte {
	file := []byte("k:int,v:int,text,:LABEL\n")
	for i := range importSteps * importStepRows {
		file = fmt.Appendf(file, "%d,0,%s,Item\n", s.firstKey()+i, model.Text(s.Number, 8))
	}
	return file
}

func ingest(s step) {
	t, database := inDatabase(s)
	o := s.send(t, request{
		route: "POST /ingest?database=" + database, body: importFile(s), cost: oneWrite,
		headers: []string{"Idempotency-Key", s.name("ingest")}, repeatable: hasRoom(2 * importSteps * importStepRows)(t),
	})
	conclude(s.world, t, o, t.Content.With(database, importRows(s, 0, importSteps*importStepRows)))
}

// importCost bounds the cost of one run of the command.
var importCost = model.Usage{Requests: 2 * importSteps, Writes: 2 * importSteps}

// beginImport runs "nexus import", and interrupts it.
func beginImport(s step) {
	const rows = importSteps * importStepRows
	t, file := s.working(hasRoom(rows), func(t *tenant) bool { return t.importing == nil }), s.path(s.name("items")+".csv")
	s.repair()
	s.check(os.WriteFile(file, importFile(s), 0o600))
	arguments := []string{"import", file, "--state-dir", s.path("imports"), "--step-size", strconv.Itoa(importStepRows)}
	result, before := s.at().as(t.Keys[0].Text).interrupted(choose(s, "requests", 3, 4)).try(arguments...), t.Content
	t.meter.Count(importCost, false)
	if result.Exit == 0 {
		t.Content = before.With(model.DefaultDatabase, importRows(s, 0, rows))
		return
	}
	for done := importStepRows; done <= rows; done += importStepRows {
		t.Possible = append(t.Possible, before.With(model.DefaultDatabase, importRows(s, 0, done)))
	}
	time.Sleep(time.Second)
	compare(s.world, "data", t, s.next(s.hosts()))
	var written []int
	for i := range t.Content.Nodes() - before.Nodes() {
		written = append(written, s.firstKey()+i)
	}
	t.importing = &unfinishedImport{arguments, time.Now(), written, importRows(s, len(written), rows)}
}

func resumeImport(s step) {
	t := s.working(hasRoom(importSteps*importStepRows), func(t *tenant) bool { return t.importing != nil })
	unfinished := t.importing
	for _, key := range unfinished.written {
		if _, kept := t.Content[model.DefaultDatabase].Items[key]; !kept {
			resumeAfterDeletion(s, t)
			return
		}
	}
	if s.disturbed() {
		t.meter.Count(model.Usage{Requests: 100, Writes: 100}, false) // it repeats steps for some seconds
	}
	s.at().as(t.Keys[0].Text).must(unfinished.arguments...)
	t.meter.Count(importCost, false)
	t.Content, t.importing = t.Content.With(model.DefaultDatabase, unfinished.rest), nil
	if !s.disturbed() {
		compare(s.world, "import", t, s.next(s.hosts()))
	}
}

// resumeAfterDeletion expects a refusal that writes nothing.
func resumeAfterDeletion(s step, t *tenant) {
	s.need(!s.disturbed())
	if result := s.at().as(t.Keys[0].Text).try(t.importing.arguments...); result.Exit == 0 {
		s.fail("import", "it was resumed although some of its items had been deleted: %s", result)
	}
	t.meter.Count(importCost, false)
	t.importing = nil
	compare(s.world, "import", t, s.next(s.hosts()))
}
