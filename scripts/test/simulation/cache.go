package simulation

import (
	"os"
	"path/filepath"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// lengthsAroundSplit are those of texts on both sides of the size from which a value is stored apart.
var lengthsAroundSplit = []int{40, 4093, 4094, 9000}

// writeLargeValues creates items, and replaces their text once they can be in an image. They stay for later steps.
func writeLargeValues(s step) {
	const items = 3
	s.need(s.scale.BudgetBytes == 0)
	t, database := inDatabase(s, hasRoom(items))
	before := model.Text(s.firstKey()+1, choose(s, "from", lengthsAroundSplit...))
	after := model.Text(s.firstKey()+2, choose(s, "to", lengthsAroundSplit...))
	if !apply(s.world, t, database, model.Create(s.firstKey(), items, before), true) {
		return
	}
	time.Sleep(4 * time.Second)
	if apply(s.world, t, database, model.Retext(s.firstKey(), items, after), true) {
		expectErased(s, t, database, before)
	}
}

// damageJournals lets a database get a journal, and restarts its cell with journals that are torn, stale, swapped or missing.
func damageJournals(s step) {
	const items = 20
	s.need(s.scale.BudgetBytes == 0 && !s.onTheClock)
	s.repair()
	t, database := inDatabase(s, hasRoom(items), func(t *tenant) bool { return t.movingTo == nil })
	how, hosts := choose(s, "how", "torn", "stale", "swapped", "missing", "intact"), t.cell.hosts
	earlier := map[string][]byte{}
	eachJournal := func(visit func(path string, content []byte)) {
		synctest.Wait()
		for _, h := range hosts {
			paths, _ := filepath.Glob(filepath.Join(h.Dir, "cache", "*.journal")) // the pattern is valid
			for _, path := range paths {
				content, err := os.ReadFile(path)
				s.check(err)
				visit(path, content)
			}
		}
	}
	for i, count := range []int{items - 2, 1, 1} {
		eachJournal(func(path string, content []byte) { earlier[path] = content })
		first, length := s.firstKey()+i*items, 8+3000*min(count-1, 1)
		if !apply(s.world, t, database, model.Create(first, count, model.Text(s.Number, length)), true) {
			return
		}
		time.Sleep(4 * time.Second)
	}
	s.faults["crash"] = true
	if s.flag("kill") { // the store goes back, and the log repeats the writes
		s.check(s.site.Crash(false, hosts...))
	}
	for _, h := range hosts {
		s.check(h.Terminate())
	}
	var previous []byte
	eachJournal(func(path string, content []byte) {
		s.logf("%s: %s", how, path)
		wrong := map[string][]byte{"torn": content[:len(content)*3/4], "stale": earlier[path], "swapped": previous, "intact": content}
		if previous = content; how == "missing" {
			s.check(os.Remove(path))
		} else {
			s.check(os.WriteFile(path, wrong[how], 0o600))
		}
	})
	s.repair()
}
