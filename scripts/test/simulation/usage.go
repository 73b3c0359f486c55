package simulation

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// shownUsage returns the sum of all months that "tenant usage" has shown. The month before the current one must be kept.
func shownUsage(w *world, t *tenant) (total model.Usage) {
	shown := map[string]model.Usage{}
	for _, p := range decode[types.UsageHistory](w, w.must("tenant", "usage", t.argument())).Periods {
		shown[p.Period] = model.Usage{Requests: int(p.Requests), Writes: int(p.Writes)}
	}
	w.logf("the months of %s are %v; admitted: %v", t, shown, t.meter)
	maps.Copy(t.months, shown)
	current, err := time.Parse("2006-01", slices.Max(slices.Collect(maps.Keys(t.months))))
	w.check(err)
	if previous := current.AddDate(0, -1, 0).Format("2006-01"); shown[previous] != t.months[previous] {
		w.fail("billing", "the usage of %s in the past month %s is gone", t, previous)
	}
	for _, usage := range t.months {
		total = total.Plus(usage)
	}
	return total
}

// rememberMonths notes a tenant's usage before a move. After an outage a restored cell may be months behind the target, which then
// keeps only the last of the months that it gets.
func rememberMonths(w *world, t *tenant) {
	if w.report.Stopped > 0 && !w.disturbed() && t.Status != model.Deleted && (t.user == "" || w.hub.published) {
		time.Sleep(spreadTime)
		shownUsage(w, t)
	}
}

// checkUsage compares what is billed with what was admitted. There must be no faults.
func checkUsage(w *world) {
	time.Sleep(2 * hubPoll)
	for _, t := range w.tenants {
		reported := t.user != "" && !w.hub.published
		if t.Status == model.Deleted && !reported {
			continue
		}
		w.eventually("billing", 45*time.Second, func() string {
			var total model.Usage
			if reported {
				total = w.hub.billed(t)
			} else {
				total = shownUsage(w, t)
			}
			if t.unmetered {
				t.meter.Least, t.unmetered = model.Usage{}, false
			}
			if !t.meter.Allows(total) {
				return fmt.Sprintf("%s is billed %+v, and was admitted %+v", t, total, t.meter)
			}
			t.meter.Least = total
			return ""
		})
		if t.user != "" && w.hub.published {
			checkReports(w, t)
		}
	}
}

// checkReports checks that the hub of the published contract has counted at least what a user stores, and nothing twice.
func checkReports(w *world, t *tenant) {
	w.eventually("billing", 45*time.Second, func() string {
		shown, counted := decode[types.Usage](w, w.must("tenant", "usage", t.argument())), w.hub.counted(t)
		if peak := w.site.Peak(t.user); !peak.Covers(counted) {
			w.fail("billing", "the hub has counted %s for %s, who never had more than %s", counted, t, peak)
		}
		stored := hivehub.Size{Nodes: shown.Nodes.Used, Relationships: shown.Relationships.Used, StorageMB: shown.Storage.Used >> 20}
		if t.Status == model.Active && w.level >= command.LevelHubSDK && !counted.Covers(stored) {
			return fmt.Sprintf("the hub has counted %s for %s, who has %s", counted, t, stored)
		}
		return ""
	})
}

// exhaustQuota leaves a tenant a few writes for the month. Exactly so many must be admitted, at whichever nodes.
func exhaustQuota(s step) {
	t, left := s.working(func(t *tenant) bool { return t.user == "" }), choose(s, "left", 0, 1, 7)
	s.repair()
	time.Sleep(2 * spreadTime)
	usage := func() types.Usage { return decode[types.Usage](s.world, s.must("tenant", "usage", t.argument())) }
	admitted, st, limit := 0, model.Update(1), int(usage().Totals.Writes)+left
	s.must("tenant", "set", t.argument(), "--writes-per-month", strconv.Itoa(limit))
	time.Sleep(spreadTime)
	before := usage()
	if lost := int(before.Totals.UnknownWrites); lost > limit/100 {
		s.fail("limits", "the limit of %s was lowered to %d writes, and %d lost ones count against it", t, limit, lost)
	}
	left = max(0, limit-int(before.Period.WritesUsed))
	for range left + len(s.hosts()) {
		if o := s.send(t, statement(model.DefaultDatabase, st)); !o.is(types.CodeQuotaExceeded) {
			conclude(s.world, t, o, t.Content.With(model.DefaultDatabase, st.Apply))
			admitted++
		}
	}
	after := usage()
	lost := int(after.Totals.UnknownWrites - before.Totals.UnknownWrites) // with a removed node; they count against the limit
	if (admitted > left || admitted+lost < left) && after.Period.Name == before.Period.Name {
		s.fail("limits", "%s had %d writes left, and was admitted %d", t, left, admitted)
	}
	s.must("tenant", "set", t.argument(), "--writes-per-month", strconv.Itoa(int(after.Period.WritesUsed)+20_000)) // lost units count as used
	time.Sleep(spreadTime)
}

// exceedRate sends twice a tenant's burst at once, to all nodes.
func exceedRate(s step) {
	t := s.working(func(t *tenant) bool { return t.movingTo == nil })
	if s.allow(lentTokens, t.slowed) {
		time.Sleep(10 * time.Second)
		t.slowed = false
	}
	var clients sync.WaitGroup
	r, began, responses := query(model.DefaultDatabase, "RETURN 1"), time.Now(), make([]site.Response, 2*t.Plan.Burst)
	for i := range responses {
		h := s.next(t.cell.hosts)
		clients.Go(func() { responses[i] = s.site.Call(h.Address(), t.Keys[0].Text, r.route, r.body) })
	}
	clients.Wait()
	for _, response := range responses {
		if response.Status != http.StatusTooManyRequests {
			t.meter.Count(r.cost, response.OK())
		}
	}
	took, admitted := time.Since(began), len(filter(responses, site.Response.OK))
	if float64(admitted) > float64(t.Plan.Burst)+float64(t.Plan.Rate)*took.Seconds() {
		s.fail("limits", "%s was admitted %d requests in %v, beyond %#v", t, admitted, took, t.Plan)
	}
	time.Sleep(2 * time.Second) // refills the burst
}
