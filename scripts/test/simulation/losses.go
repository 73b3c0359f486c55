package simulation

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

var lostTenants = regexp.MustCompile(`has lost \d+ tenants?: ([t0-9 ]+)`)

// resolveLosses checks which tenants a restored cell has lost. It restores those that another backup has, gives up the others, and
// returns the tenants that were not lost.
func resolveLosses(w *world, restored *backup) (others []*tenant) {
	c := restored.cell
	w.eventually("progress", recoveryTime, func() string {
		for _, listed := range decode[types.CellList](w, w.at(w.cells[0].hosts...).must("cell", "ls")).Cells {
			if listed.Condition != "ready" {
				return listed.Name + " is " + listed.Condition + ": " + listed.Next
			}
		}
		return ""
	})
	time.Sleep(5 * hubPoll)
	var lost []string
	if match := lostTenants.FindStringSubmatch(strings.Join(complaints(w, c, w.next(c.hosts)), ";")); match != nil {
		lost = strings.Fields(match[1])
	}
	for _, t := range w.tenants {
		_, held := restored.accounts[t]
		missing, marked := t.cell == c && !held, slices.Contains(lost, t.ID)
		// The home's own losses are known only to the cells from which they came.
		if marked && !missing || missing && !marked && t.works() && c != w.cells[0] {
			w.fail("lost", "%s (%s) is in %s, and the restored cell %s has lost %v", t, t.ID, t.cell, c, lost)
		}
		if !marked {
			others = append(others, t)
		} else if t.works() && restoreLost(w, t) {
			lost = without(lost, t.ID)
		} else {
			w.forget(t)
		}
	}
	if len(lost) > 0 {
		w.must(append([]string{"cell", "discard", c.name, "--yes"}, lost...)...)
	}
	return others
}

func restoreLost(w *world, t *tenant) bool {
	if lines, o := readLines(w, t, w.next(w.hosts())); o.OK() {
		w.fail("lost", "%s is lost, and is served as %q", t, lines)
	}
	at := slices.IndexFunc(w.backups, func(b *backup) bool {
		then := b.accounts[t]
		return b.kind == "full" && slices.Contains(b.copyable(w), t) && then.ID == t.ID && then.Status == model.Active && len(then.Possible) == 0
	})
	if at >= 0 {
		w.must(w.backups[at].restoreCommand("--tenant", t.argument())...)
		rollBackTo(w, t, w.backups[at].accounts[t])
		time.Sleep(spreadTime)
		compare(w, "lost", t, w.hosts()...)
	}
	return at >= 0
}
