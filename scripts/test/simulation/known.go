package simulation

import (
	"regexp"
	"slices"

	"github.com/hivellm/nexus/scripts/test/simulation/history"
)

// Fault is a fault of the product that is known and not yet fixed. Runs avoid it unless they seek it, and testdata/known/NAME.txt
// reproduces it. With its fix, delete it here and where it is avoided, and move that file to testdata/histories.
type Fault struct {
	Name string
	// Symptom is a regular expression for the failure.
	Symptom string
}

// The exclusions.
var (
	secondOwner            = Fault{"restored_home_second_owner", `^owner: .* in the cells \[home c`}
	cellsCannotRejoin      = Fault{"cells_cannot_rejoin_older_home", `^command: nexus cell (add|join)`}
	restoredHomeLags       = Fault{"restored_home_has_older_epoch", `The tenant is moving to another cell|Cell \w+ cannot be reached|There is no tenant`}
	removedCellServes      = Fault{"removed_cell_keeps_serving", `^fence:`}
	lostTenantServedEmpty  = Fault{"restored_cell_serves_empty_graph", `^lost:`}
	readyButServesNobody   = Fault{"ready_but_serves_nobody", `^ready:`}
	standaloneCopyFails    = Fault{"standalone_copy_of_cell_fails", `^(panic|host):`}
	leftCellIgnoresHub     = Fault{"left_cell_ignores_hub", `^(account|doctor: .* hub )`}
	operatorKeySurvives    = Fault{"operator_key_revoked_in_one_cell", `^credential: operator key|no such key`}
	importDoubles          = Fault{"import_resumed_after_move_doubles", `^import: .* 0 missing`}
	moveForgetsMonths      = Fault{"move_forgets_past_months", `^billing: .*(past month| o\d+ is billed)`}
	usageUnbilled          = Fault{"usage_unbilled_after_lost_cell", `^billing: .* u\d+ is billed|usage reports for HiveHub [1-9]\d* nexus: stopped waiting|hub refuses`}
	copyLeavesRegion       = Fault{"restored_copy_leaves_region", `^placement:`}
	loneUserNeverSuspended = Fault{"dedicated_user_never_suspended", `^account: .* is suspended, and gets 200`}
	drainDropsRetained     = Fault{"drain_drops_retained_tenant", `^account: .* was tenant`}
	drainHidesReason       = Fault{"drain_hides_why_it_waits", `^drain:`}
	frozenNodeHangs        = Fault{"frozen_node_hangs_forwarded_requests", `^progress: .* has no answer`}
)

// Known lists them.
var Known = []Fault{
	secondOwner, cellsCannotRejoin, removedCellServes, lostTenantServedEmpty, readyButServesNobody, standaloneCopyFails,
	operatorKeySurvives, importDoubles, moveForgetsMonths, usageUnbilled, copyLeavesRegion, loneUserNeverSuspended,
	drainDropsRetained, drainHidesReason, frozenNodeHangs, leftCellIgnoresHub, restoredHomeLags,
}

// avoid is asked where a known fault could show. It reports whether to steer clear of it.
func (w *world) avoid(f Fault) bool {
	if !slices.Contains(w.options.Seek, f.Name) {
		return true
	}
	if !slices.Contains(w.report.Risked, f.Name) {
		w.report.Risked = append(w.report.Risked, f.Name)
		w.check(w.report.Save(w.options.Dir))
	}
	return false
}

// Recognize returns the name of the known fault whose circumstances and symptom a run has, or "".
func Recognize(r history.Report) string {
	for _, f := range Known {
		if slices.Contains(r.Risked, f.Name) && regexp.MustCompile(f.Symptom).MatchString(r.Failure) {
			return f.Name
		}
	}
	return ""
}
