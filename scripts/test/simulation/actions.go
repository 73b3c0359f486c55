package simulation

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/simulation/history"
)

// action is something that can happen to a service.
type action struct {
	name string
	// group is the set of actions with which it is enabled; "" is always enabled.
	group string
	// weight is how often it is drawn, relative to others.
	weight int
	run    func(step)
}

const newest = command.FeatureLevel

var actions = []action{
	{"start", "", 0, start},
	{"end", "", 0, end},
	{"check", "", 1, checkService},
	{"wait", "", 2, func(s step) { time.Sleep(choose(s, "for", time.Second, 3*time.Second, 15*time.Second)) }},
	{"finalize", "", 6, finalize},

	{"tenant-create", "", 3, createTenant},
	{"write", "", 12, write},
	{"read", "", 4, read},
	{"writes", "", 2, writeMany},
	{"transaction", "transactions", 6, transaction},
	{"begin", "transactions", 3, begin},
	{"commit", "transactions", 4, commit},
	{"batches", "transactions", 2, writeBatches},
	{"database", "schema", 4, toggleDatabase},
	{"schema", "schema", 8, changeSchema},
	{"churn", "bulk", 3, churn},
	{"large-write", "bulk", 1, writeLarge},
	{"erase", "bulk", 2, erase},
	{"ingest", "imports", 2, ingest},
	{"import", "imports", 4, beginImport},
	{"import-resume", "imports", 3, resumeImport},
	{"memory", "imports", 3, changeMemory},
	{"scope-limit", "imports", 2, exceedScopeLimit},

	{"key-create", "keys", 3, createKey},
	{"key-derive", "keys", 3, deriveKey},
	{"key-end", "keys", 5, endKey},
	{"key-temporary", "keys", 2, useTemporaryKey},
	{"key-probe", "keys", 3, probeEndedKey},
	{"operator-key", "keys", 3, createOperatorKey},
	{"operator-key-end", "keys", 3, endOperatorKey},

	{"user-create", "", 4, createUser},
	{"status", "accounts", 5, deactivate},
	{"reactivate", "accounts", 4, reactivate},
	{"rename", "names", 3, rename},
	{"name-reuse", "names", 4, reuseName},
	{"name-race", "names", 2, raceForName},
	{"plan", "accounts", 3, changePlan},
	{"plan-define", "accounts", 4, definePlan},
	{"plan-take", "accounts", 4, takePlan},
	{"exhaust", "accounts", 2, exhaustQuota},
	{"burst", "accounts", 1, exceedRate},
	{"kill-query", "accounts", 1, killQuery},
	{"hub-event", "accounts", 1, sendHubEvent},
	{"hub-fault", "network", 2, disturbHub},
	{"days", "time", 2, passDays},

	{"node-join", "members", 3, joinNode},
	{"node-drain", "members", 3, drainNode},
	{"node-remove", "members", 2, removeNode},
	{"leader", "members", 3, transferLeader},
	{"maintain", "members", 2, maintain},
	{"recover", "members", 1, recoverCell},

	{"backup", "backups", 6, takeBackup},
	{"restore-copy", "backups", 2, restoreCopy},
	{"restore-replace", "backups", 3, restoreInPlace},
	{"restore-undo", "backups", 2, undoRestore},
	{"restore-discard", "backups", 2, discardRestore},
	{"restore-beside", "backups", 1, restoreBeside},
	{"restore-cell", "backups", 3, restoreCell},
	{"restore-both", "backups", 2, whenFinalized(restoreBoth)},

	{"cell-add", "cells", 5, whenFinalized(addCell)},
	{"move", "cells", 12, whenFinalized(moveTenant)},
	{"move-cancel", "cells", 2, whenFinalized(cancelMove)},
	{"cell-drain", "cells", 4, whenFinalized(drainCell)},
	{"cell-lose", "cells", 2, whenFinalized(loseCell)},

	{"crash", "crashes", 7, crash},
	{"restart", "crashes", 5, restart},
	{"cut", "network", 3, cut},
	{"freeze", "network", 3, freeze},
	{"slow", "network", 1, slowLinks},
	{"disk", "crashes", 2, disturbDisk},
	{"clock", "time", 4, stepClock},
	{"clock-correct", "time", 3, correctClock},
	{"repair-time", "time", 1, repairTime},
	{"doctor", "", 2, askDoctor},
	{"repair", "", 4, func(s step) { s.need(s.disturbed()); s.repair() }},

	{"hang", "disks", 4, hangDisk},
	{"fill", "disks", 4, fillDisks},
	{"fill-events", "disks", 3, fillWithEvents},
	{"reads", "disks", 6, readOften},
	{"concurrent", "transactions", 8, runConcurrently},
	{"holders-lose", "transactions", 4, whenFinalized(loseHolders)},
	{"restore-flags", "backups", 8, restoreWithFlags},
	{"cell-key", "cells", 3, whenFinalized(createCellKey)},
	{"cell-key-end", "cells", 3, whenFinalized(endCellKey)},
	{"tenant-return", "backups", 4, returnTenant},
	{"restore-prepare", "backups", 1, prepareRestore},
	{"tenant-foreign", "backups", 2, importForeigner},
	{"migrate", "schema", 8, migrate},
	{"large-values", "bulk", 5, writeLargeValues},
	{"journal", "crashes", 4, damageJournals},
	{"copy", "copies", 8, copyDatabase},
	{"copy-beside-writes", "copies", 1, copyBesideWrites},
	{"visits", "copies", 5, addVisits},
	{"expiry-resume", "copies", 3, resumeExpiry},
	{"capture", "changes", 6, capture},
	{"role", "roles", 8, whenFinalized(changeRole)},
}

// whenFinalized is for the actions of roles and cells. A new cell has the newest feature level, and no tenant moves from it to a lower one.
func whenFinalized(run func(step)) func(step) {
	return func(s step) {
		s.need(s.level == newest)
		run(s)
	}
}

// Actions returns the names of the actions that are drawn.
func Actions() (names []string) {
	for _, a := range actions {
		if a.weight > 0 {
			names = append(names, a.name)
		}
	}
	return names
}

// Draws reports whether a seed draws all of some actions.
func Draws(seed uint64, names []string) bool {
	steps := draw(seed)
	return !slices.ContainsFunc(names, func(name string) bool {
		return !slices.ContainsFunc(steps, func(s history.Step) bool { return s.Action == name })
	})
}

// draw returns the actions of a seed. Their choices are made as they run. A seed enables half of the groups, and in those it
// omits some actions and favours others, so that rare ones meet, and none always undoes another (swarm testing).
func draw(seed uint64) []history.Step {
	steps := []history.Step{{Action: "start"}, {Number: 1, Action: "tenant-create"}, {Number: 2, Action: "user-create"}}
	var names []string
	random := steps[0].Random(seed, "actions")
	for _, a := range actions {
		factor := 1
		if a.group != "" {
			factor = steps[0].Random(seed, "group "+a.group).IntN(2) * []int{0, 2, 2, 2, 2, 5}[random.IntN(6)]
		}
		names = append(names, slices.Repeat([]string{a.name}, factor*a.weight)...)
	}
	for range 40 + random.IntN(80) {
		steps = append(steps, history.Step{Number: len(steps), Action: names[random.IntN(len(names))]})
	}
	// The service may shrink at last, when its cells hold all that the run has left in them.
	for range 4 * random.IntN(2) {
		steps = append(steps, history.Step{Number: len(steps), Action: "cell-drain"})
	}
	return steps
}

// clockActions need neither virtual time nor a crash.
var clockActions = []string{"hang", "hang", "hang", "disk", "fill", "reads", "write", "writes", "read", "churn", "large-write", "concurrent", "schema", "leader"}

// OnTheClock returns the history of a seed that runs on the real clock. There, any call to a disk can hang or find it full.
func OnTheClock(seed uint64) history.History {
	choices := map[string]string{"clock": "real", "nodes": "3", "hub": "none", "level": "0", "budget": "0", "scheduled": "false"}
	steps := []history.Step{{Action: "start", Choices: choices}, {Number: 1, Action: "tenant-create"}}
	random := steps[0].Random(seed, "actions")
	for range 10 {
		steps = append(steps, history.Step{Number: len(steps), Action: clockActions[random.IntN(len(clockActions))]})
	}
	return history.History{Seed: seed, Steps: steps}
}
