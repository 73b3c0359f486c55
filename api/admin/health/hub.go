package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/hivehub"
)

func checkHub(f *facts) Finding {
	if finding, missing := missingHub(f); missing {
		return finding
	}
	const remedy = "check that the leader reaches hivehub.url with its service key; its log has the cause"
	pulled := "never pulled"
	if !f.hub.LastPull.IsZero() {
		pulled = fmt.Sprintf("pulled %v ago", time.Since(f.hub.LastPull).Round(time.Second))
	}
	usage := plural(f.hub.Outbox, "usage report") + " waiting"
	if f.hub.UsageOff {
		usage = "usage is not reported"
	}
	reports, faults := f.examined[f.Leader].Reports, f.examined[f.Leader].Hub
	switch why := fmt.Sprintf("%s: %s, %s", f.hub.State, pulled, usage); {
	case f.hub.Problem != "":
		return Failure.Because("%s", f.hub.Problem).Next("change that on every node, and restart them one by one")
	case f.hub.State == hivehub.StateExpired:
		return Failure.Because("%s", why).Next(remedy)
	case f.hub.Unshown != "":
		return Failure.Because("usage reporting has stopped: %s", f.hub.Unshown).
			Next("correct the figures at the hub; if it will never show the report, run the leader once with hivehub.report_usage = false")
	case reports.Refused > 0:
		return Failure.Because("the hub refuses %s: %s", plural(reports.Refused, "usage report"), reports.Cause).
			Next("the leader's log names the users; the reports are sent again until the hub accepts them")
	case f.hub.ExpiredUsers > 0:
		return Failure.Because("the limits of %s were not confirmed within hivehub.stale%s", plural(f.hub.ExpiredUsers, "user"), firstFault(faults.Limits)).
			Next(remedyCheck + "; if nothing fails, raise hivehub.rate")
	case faults.Limits.Users > 0 && f.hub.State == hivehub.StateFresh:
		return Warning.Because("no usable answer for %s, whose last known limits stay%s", plural(faults.Limits.Users, "user"), firstFault(faults.Limits)).Next(remedyCheck)
	case f.hub.State == hivehub.StateOff && len(f.withHub(true)) > 0:
		return Warning.Because("no hivehub.url on %s", strings.Join(f.withHub(false), ", ")).Next(remedyNoHub)
	case f.hub.State == hivehub.StateOff:
		return OK.Because("none is configured")
	case f.hub.State == hivehub.StateStale:
		return Warning.Because("%s", why).Next(remedy)
	case faults.Keys != "":
		return Warning.Because("revocations of keys may not have arrived: %s", faults.Keys).Next(remedyCheck)
	case f.hub.UsageWaits != "":
		return Warning.Because("%s", f.hub.UsageWaits).Next("nexus upgrade finalize")
	case f.hub.Breaker == hivehub.BreakerOpen:
		return Warning.Because("%s, but the last calls failed", why).Next(remedy)
	case reports.Failed > 0:
		return Warning.Because("%s, but the last ones did not arrive: %s", why, reports.Cause).Next(remedy)
	default:
		return OK.Because("%s", why)
	}
}

const remedyCheck = "nexus hub check shows how the hub's answers are understood"

func firstFault(faults hivehub.LimitFaults) string {
	if faults.Users == 0 {
		return ""
	}
	return fmt.Sprintf(": user %s: %s", faults.UserID, faults.Cause)
}

const remedyNoHub = "give every node the same [hivehub], and restart those that lacked it"

// missingHub finds a cluster that needs its hub and does not talk to it.
func missingHub(f *facts) (finding Finding, missing bool) {
	const effect = "suspensions and revocations do not arrive, and usage is not reported"
	with := f.withHub(true)
	leader := slices.IndexFunc(f.settings, func(s members.NodeSettings) bool { return s.ID == f.Leader })
	switch {
	case len(with) > 0 && leader >= 0 && !f.settings[leader].Hub:
		return Failure.Because("the leader %s has no hivehub.url, unlike %s: %s", f.settings[leader].Name, strings.Join(with, ", "), effect).Next(remedyNoHub), true
	case len(with) == 0 && f.hub.State == hivehub.StateOff && !f.hub.LastPull.IsZero():
		return Warning.Because("this cluster had a hub, last pulled %v ago, and no reachable node has one: %s", time.Since(f.hub.LastPull).Round(time.Second), effect).
			Next("nothing if this is a drill; otherwise " + remedyNoHub), true
	}
	return Finding{}, false
}

// withHub names the members that have the hub, or those that lack it.
func (f *facts) withHub(has bool) (names []string) {
	for _, s := range f.settings {
		if s.Hub == has {
			names = append(names, s.Name)
		}
	}
	return names
}
