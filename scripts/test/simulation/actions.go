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
	// level is the feature level that it needs.
	level uint32
	run   func(step)
}

const newest = command.FeatureLevel

var actions = []action{
	{"start", "", 0, 0, start},
	{"end", "", 0, 0, end},
	{"check", "", 1, 0, checkService},
	{"wait", "", 2, 0, func(s step) { time.Sleep(choose(s, "for", time.Second, 3*time.Second, 15*time.Second)) }},
	{"finalize", "", 6, 0, finalize},

	{"tenant-create", "", 3, 0, createTenant},
	{"write", "", 12, 0, write},
	{"read", "", 4, 0, read},
	{"writes", "", 2, 0, writeMany},
	{"transaction", "transactions", 6, 0, transaction},
	{"begin", "transactions", 3, 0, begin},
	{"commit", "transactions", 4, 0, commit},
	{"batches", "transactions", 2, command.LevelOperations, writeBatches},
	{"database", "schema", 4, 0, toggleDatabase},
	{"schema", "schema", 8, command.LevelOperations, changeSchema},
	{"churn", "bulk", 3, 0, churn},
	{"large-write", "bulk", 1, command.LevelLargeWrites, writeLarge},
	{"erase", "bulk", 2, 0, erase},
	{"ingest", "imports", 2, command.LevelOperations, ingest},
	{"import", "imports", 4, command.LevelOperations, beginImport},
	{"import-resume", "imports", 3, command.LevelOperations, resumeImport},
	{"memory", "imports", 3, command.LevelOperations, changeMemory},
	{"scope-limit", "imports", 2, command.LevelPlans, exceedScopeLimit},

	{"key-create", "keys", 3, 0, createKey},
	{"key-derive", "keys", 3, command.LevelNarrowKeys, deriveKey},
	{"key-end", "keys", 5, 0, endKey},
	{"key-temporary", "keys", 2, 0, useTemporaryKey},
	{"key-probe", "keys", 3, 0, probeEndedKey},
	{"operator-key", "keys", 3, 0, createOperatorKey},
	{"operator-key-end", "keys", 3, 0, endOperatorKey},

	{"user-create", "", 4, 0, createUser},
	{"status", "accounts", 5, 0, deactivate},
	{"reactivate", "accounts", 4, 0, reactivate},
	{"rename", "names", 3, 0, rename},
	{"name-reuse", "names", 4, 0, reuseName},
	{"name-race", "names", 2, 0, raceForName},
	{"plan", "accounts", 3, 0, changePlan},
	{"plan-define", "accounts", 4, command.LevelPlans, definePlan},
	{"plan-take", "accounts", 4, command.LevelPlans, takePlan},
	{"exhaust", "accounts", 2, 0, exhaustQuota},
	{"burst", "accounts", 1, 0, exceedRate},
	{"kill-query", "accounts", 1, 0, killQuery},
	{"hub-event", "accounts", 1, 0, sendHubEvent},
	{"hub-fault", "network", 2, 0, disturbHub},
	{"days", "time", 2, 0, passDays},

	{"node-join", "members", 3, 0, joinNode},
	{"node-drain", "members", 3, 0, drainNode},
	{"node-remove", "members", 2, 0, removeNode},
	{"leader", "members", 3, 0, transferLeader},
	{"maintain", "members", 2, command.LevelBounds, maintain},
	{"recover", "members", 1, 0, recoverCell},

	{"backup", "backups", 6, 0, takeBackup},
	{"restore-copy", "backups", 2, command.LevelOperations, restoreCopy},
	{"restore-replace", "backups", 3, command.LevelRestoreInPlace, restoreInPlace},
	{"restore-undo", "backups", 2, command.LevelRestoreInPlace, undoRestore},
	{"restore-discard", "backups", 2, command.LevelRestoreInPlace, discardRestore},
	{"restore-beside", "backups", 1, 0, restoreBeside},
	{"restore-cell", "backups", 3, 0, restoreCell},
	{"restore-both", "backups", 2, newest, restoreBoth},

	{"cell-add", "cells", 5, newest, addCell},
	{"move", "cells", 12, newest, moveTenant},
	{"move-cancel", "cells", 2, newest, cancelMove},
	{"cell-drain", "cells", 4, newest, drainCell},
	{"cell-lose", "cells", 1, newest, loseCell},

	{"crash", "crashes", 7, 0, crash},
	{"restart", "crashes", 5, 0, restart},
	{"cut", "network", 3, 0, cut},
	{"freeze", "network", 3, 0, freeze},
	{"slow", "network", 1, 0, slowLinks},
	{"disk", "crashes", 2, 0, disturbDisk},
	{"clock", "time", 4, 0, stepClock},
	{"clock-correct", "time", 3, command.LevelClusterTime, correctClock},
	{"repair-time", "time", 1, command.LevelClusterTime, repairTime},
	{"doctor", "", 2, 0, askDoctor},
	{"repair", "", 4, 0, func(s step) { s.need(s.disturbed()); s.repair() }},

	{"hang", "disks", 4, 0, hangDisk},
	{"fill", "disks", 4, 0, fillDisks},
	{"reads", "disks", 6, 0, readOften},
	{"concurrent", "transactions", 8, command.LevelBoltRows, runConcurrently},
	{"holders-lose", "transactions", 4, newest, loseHolders},
	{"restore-flags", "backups", 8, command.LevelRestoreInPlace, restoreWithFlags},
	{"cell-key", "cells", 3, newest, createCellKey},
	{"cell-key-end", "cells", 3, newest, endCellKey},
	{"key-return", "backups", 1, newest, returnKey},
	{"migrate", "schema", 8, command.LevelState, migrate},
	{"large-values", "bulk", 5, 0, writeLargeValues},
	{"journal", "crashes", 4, 0, damageJournals},
	{"copy", "copies", 8, command.LevelCopies, copyDatabase},
	{"copy-beside-writes", "copies", 1, command.LevelCopies, copyBesideWrites},
	{"visits", "copies", 5, command.LevelExpiry, addVisits},
	{"expiry-resume", "copies", 3, command.LevelExpiry, resumeExpiry},
	{"capture", "changes", 6, command.LevelCapture, capture},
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
