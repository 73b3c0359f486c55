package simulation

import (
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// Allowance is a case in which the simulation checks less than usual, or leaves a step out, because the manual promises less. There
// is no other: a condition elsewhere only says whether a step is possible at all. A test finds each sentence on its page.
type Allowance struct{ Page, Sentence string }

// Allowances lists them all.
var Allowances []Allowance

func granted(page, sentence string) Allowance {
	Allowances = append(Allowances, Allowance{page, sentence})
	return Allowance{page, sentence}
}

// Under faults, a request may fail with these errors.
var (
	unknownOutcome = granted("HTTP.md", "| 409 `UNKNOWN_OUTCOME`, 500, a broken connection | unknown |")
	unavailable    = granted("HTTP.md", "| 503 | this attempt was not applied |")
	abandonedCopy  = granted("COPIES.md", "It ends without effect if the leader changes, or if the client's node or the leader is silent for five seconds.")
	timedOut       = granted("HTTP.md", "A query that reaches a limit ends at once with 422 `QUERY_LIMIT_EXCEEDED`, and its write is not applied.")
	waitsForDisk   = granted("specs/protocol.md", "can block Raft's main loop, the state machine or the admission of requests.")
	// After an outage, log time follows a clock back. The hub's answers then look old.
	hubExpired = granted("HIVEHUB_INTEGRATION.md", "By default reads continue and writes get 403 `CONTROL_PLANE_EXPIRED`.")
)

// The lower bound of a tenant's usage starts again.
var (
	unitsOfLostNode = granted("specs/ledger.md", "After a power loss, and when a node is removed, the outstanding units are *lost*")
	unitsAtMove     = granted("CELLS.md", "The monthly units that it held count as used, and are not billed.")
	usageOfBackup   = granted("BACKUP.md", "| tenants, limits, keys, usage | as they were")
	skippedMonths   = granted("specs/ledger.md", "An outage can skip months. Late reports for the old month are then dropped")
)

// A tenant is not checked any more.
var (
	droppedUser     = granted("HIVEHUB_INTEGRATION.md", "The data is dropped after `tenant.retention`")
	lostCell        = granted("CELLS.md", "`nexus cell remove --force` gives up a cell that is lost")
	afterBackup     = granted("CELLS.md", "No other cell knows of a tenant that was created at the home after its backup, so such a tenant is lost")
	unknownDeletion = granted("CELLS.md", "So a restore undoes one only if the home and the tenant's cell have both forgotten it.")
	lostTenant      = granted("CELLS.md", "A tenant is *lost* if no cell has its data")
)

// The restore of a tenant may be refused.
var (
	lowerLimits      = granted("BACKUP.md", "If the limits are lower than in the backup, the command asks for `--ignore-limits`.")
	capturingTarget  = granted("BACKUP.md", "A database that [captures its changes](CHANGES.md) is not empty, and needs `--replace`.")
	writtenMeanwhile = granted("BACKUP.md", "if the tenant writes to a database during the copy, the command fails with exit code 7.")
)

// A consumer loads a database again.
var endedStream = granted("CHANGES.md", "A cursor ends when its next event is trimmed, when capture is switched off, and when the database is replaced or restored.")

// An operator key is not checked any more.
var unknownRevocation = granted("CELLS.md", "A revoked key stays revoked, an operator's too, while any surviving cell knows it.")

// A step is left out, or does something first.
var (
	laterDeletion   = granted("BACKUP.md", "stay deleted and revoked, even if the archive shows that this happened after `--to`")
	laterSuspension = granted("BACKUP.md", "the operator's last suspension or resumption in the archive holds, also one after `--to`")
	smallClockStep  = granted("specs/backup.md", "Nor can an unmeasured step that is smaller than the pause in which it happened.")
	onlyUser        = granted("HIVEHUB_INTEGRATION.md", "A cluster's only active user is therefore never suspended by a 404.")
	lentTokens      = granted("specs/ledger.md", "Tokens that were lent in advance stay valid for their lease when the tenant's rate or burst is lowered.")
	constraintWaits = granted("TRANSACTIONS.md", "| creates a constraint | has written under its label or type, and the other way round |")
	idleLocks       = granted("TRANSACTIONS.md", "An idle transaction delays writers of the same data until its idle limit")
	locksOfLostNode = granted("TRANSACTIONS.md", "When a node dies, the transactions of its connections end within 10 s")
	firstAgreement  = granted("specs/time.md", "A new cluster has only log time too, for the second or two until its clocks have first agreed.")
	timeNeedsRepair = granted("CLUSTER.md", "Once the clocks are right, `nexus cluster repair-time --yes` sets the cluster's time to theirs.")
)

// A check accepts another result.
var (
	forgottenCommit  = granted("TRANSACTIONS.md", "transaction began more than ten minutes ago, the response stays `UNKNOWN_OUTCOME`.")
	ambiguousMoment  = granted("specs/backup.md", "the moments that the clock has passed twice, the pauses next to them")
	setAside         = granted("SECURITY.md", "has moved aside | everything | you delete them |")
	agedCosts        = granted("BENCHMARKS.md", "aged databases, which can take almost twice the memory and scan time of a fresh copy")
	settledAhead     = granted("specs/time.md", "Nodes check the expiry of keys by the agreed time, or by settled time if that is over 2 s later.")
	settledInSteps   = granted("specs/time.md", "while it is ahead, a derived key can work up to 10 s longer than its lifetime")
	timeOfBackup     = granted("EXPIRY.md", "After the restore of a backup that is older than a day, run `nexus cluster repair-time` first")
	ageOfBackup      = granted("EXPIRY.md", "deletion can be late by the length of the outage. After the restore of a cluster, the backup's age counts as an outage.")
	noRoomForRecords = granted("CLUSTER.md", "A node keeps inherited records up to the size of its allowance, beside its own; beyond that the oldest go.")
	clocksAhead      = granted("EXPIRY.md", "Data can be deleted early only if most clocks jump ahead and stay wrong for over an hour. Each such jump makes deletion early by at most a day.")
	pausedExpiry     = granted("HEALTH.md", "is paused in a database or in the cluster, or data has been due for two hours")
	clocksJumped     = granted("HEALTH.md", "no majority of clocks agrees; they have jumped while the node ran")
)

// allow returns the condition, and logs the allowance if that holds.
func (w *world) allow(a Allowance, condition bool) bool {
	if condition {
		w.logf("ALLOWED by %s: %s", a.Page, a.Sentence)
	}
	return condition
}

// omit leaves the step out if the condition holds.
func (s step) omit(a Allowance, condition bool) { s.need(!s.allow(a, condition)) }

// excused reports whether faults explain the error.
func (o outcome) excused(w *world) bool {
	return w.disturbed() && (w.allow(unknownOutcome, o.unknown) || w.allow(unavailable, o.temporary()) ||
		w.allow(timedOut, o.is(types.CodeQueryLimitExceeded)) || w.allow(hubExpired, o.is(types.CodeControlPlaneExpired) && w.faults["clock"]))
}

// loseUsage notes that usage which was admitted may never be billed.
func (w *world) loseUsage(a Allowance, tenants ...*tenant) {
	for _, t := range tenants {
		t.unmetered = w.allow(a, true)
	}
}

// forget ends the checks of a tenant.
func (w *world) forget(a Allowance, t *tenant) {
	w.allow(a, true)
	w.tenants = without(w.tenants, t)
}

// exceedsAged reports whether a cost is above twice that of a fresh copy, and a slack for the fixed costs of small sizes.
func (w *world) exceedsAged(aged, fresh, slack int) bool {
	return aged > fresh && !w.allow(agedCosts, aged <= 2*fresh+slack)
}

// endsEarly reports whether a key is refused shortly before its end, since a wrong clock has left settled time ahead. Beyond 15 s
// the doctor would complain.
func (w *world) endsEarly(key model.Key, o outcome) bool {
	return w.allow(settledAhead, o.is(types.CodeInvalidToken) && w.wrongClock && !key.Works(time.Now().Add(15*time.Second)))
}

// expected reports whether a finding of the doctor is true of a sound simulation.
func (w *world) expected(c *cell, f types.Finding) bool {
	if f.Check == "time" && w.wrongClock {
		// A clock that was behind at a start seems to jump when it is corrected.
		return w.allow(clocksJumped, strings.Contains(f.Why, "have jumped"))
	}
	if f.Check == "expiry" {
		return w.allow(pausedExpiry, w.expiring && strings.HasPrefix(f.Why, "nothing expires in"))
	}
	if f.Check == "hub" && f.Result == "warning" {
		return w.level < newest && strings.HasPrefix(f.Why, "usage reports")
	}
	warns := []string{"limits"} // those of the real machine
	if len(c.hosts) == 2 {
		warns = append(warns, "quorum")
	}
	if w.level < newest {
		warns = append(warns, "versions")
	}
	return f.Result == "warning" && slices.Contains(warns, f.Check)
}

// longestJump is the lag beyond which cluster time needs the operator's repair (docs/specs/time.md).
const longestJump = 366 * 24 * time.Hour

// repairTimeIfAdvised does what the doctor advises after years without nodes, or a start with a wrong clock.
func (w *world) repairTimeIfAdvised(c *cell, found string) {
	afterYears := w.report.Stopped > longestJump && strings.Contains(found, "does not follow so far by itself")
	if w.allow(timeNeedsRepair, afterYears || w.wrongStart && strings.Contains(found, "it slows down if they stay behind")) {
		w.at(c.hosts...).try("cluster", "repair-time", "--yes")
	}
	if afterYears {
		w.loseUsage(skippedMonths, w.tenantsIn(c)...)
	}
}
