package simulation

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// recoveryTime is how long a service may take to become sound after its faults have ended.
const recoveryTime = 2 * time.Minute

// complaints returns what the doctor at a node finds, but for warnings that are true of a sound simulation.
func complaints(w *world, c *cell, h *site.Host) (found []string) {
	r := w.call(h, w.operator, "GET /cluster/doctor", nil)
	if !r.OK() {
		return []string{r.String()}
	}
	for _, f := range decode[types.Diagnosis](w, r.Body).Findings {
		if f.Result != "ok" && !w.expected(c, f) {
			found = append(found, fmt.Sprintf("%s %s: %s", f.Check, f.Node, f.Why))
		}
	}
	return found
}

// awaitSound waits until every node is a ready voter, and every doctor is content.
func awaitSound(w *world) {
	for _, c := range w.cells {
		w.eventually("doctor", recoveryTime, func() string {
			for _, h := range c.hosts {
				if r := w.call(h, w.operator, "GET /ready", nil); !r.OK() {
					return fmt.Sprintf("%s is not ready: %s", h, r)
				}
			}
			r := w.call(w.next(c.hosts), w.operator, "GET /cluster/members", nil)
			if voters := bytes.Count(r.Body, []byte(`"role":"voter"`)) + 1; voters != len(c.hosts) {
				return fmt.Sprintf("%s has %d voters, want %v: %s", c, voters, c.hosts, r)
			}
			found := strings.Join(complaints(w, c, w.next(c.hosts)), "; ")
			w.logf("the doctor of %s finds %q", c, found)
			w.repairTimeIfAdvised(c, found)
			return found
		})
	}
}

// askDoctor checks that the doctor notices a node that does not respond, or another cell of which none does.
func askDoctor(s step) {
	c := choose(s, "cell", s.cells...)
	responding := filter(c.hosts, (*site.Host).Responds)
	s.need(len(responding) < len(c.hosts))
	s.crashes.Wait()
	asked := c
	if len(responding) == 0 {
		asked = choose(s, "asked", without(s.cells, c)...)
	}
	h := choose(s, "node", filter(asked.hosts, (*site.Host).Responds)...)
	if asked == c && s.faults["joining"] { // the cluster cannot miss a node that it has never heard of
		members := s.call(h, s.operator, "GET /cluster/members", nil)
		isMissed := func(one *site.Host) bool {
			return !one.Responds() && bytes.Contains(members.Body, []byte(`"name":"`+one.Name+`"`))
		}
		s.need(!members.OK() || slices.ContainsFunc(c.hosts, isMissed))
	}
	s.eventually("doctor", 30*time.Second, func() string {
		if len(complaints(s.world, asked, h)) == 0 {
			return fmt.Sprintf("the doctor at %s is content, although of %v only %v respond", h, c.hosts, responding)
		}
		return ""
	})
}

// checkOwners checks that one cell lists each tenant, under its own id.
func checkOwners(w *world) {
	w.eventually("owner", 15*time.Second, func() string {
		owners := map[string][]string{}
		for _, c := range w.cells { // "tenant ls" would show each id once
			r := w.call(w.next(c.hosts), w.operator, "GET /admin/tenants", nil)
			if !r.OK() {
				return fmt.Sprintf("%s lists no tenants: %s", c, r)
			}
			for _, listed := range decode[types.TenantList](w, r.Body).Tenants {
				owners[listed.ID] = append(owners[listed.ID], c.name)
			}
		}
		for _, t := range w.tenants {
			if t.Status != model.Deleted && !slices.Equal(owners[t.ID], []string{t.cell.name}) {
				return fmt.Sprintf("%s (%s) is in the cells %v, want %s", t, t.ID, owners[t.ID], t.cell)
			}
		}
		return ""
	})
}

// checkMonth checks that quotas are those of the calendar's month.
func checkMonth(w *world) {
	for _, t := range filter(w.tenants, (*tenant).works) {
		w.eventually("month", time.Minute, func() string {
			shown, want := decode[types.Usage](w, w.must("tenant", "usage", t.argument())).Period.Name, time.Now().UTC().Format("2006-01")
			if shown != want {
				return fmt.Sprintf("the month of %s is %s, want %s", t, shown, want)
			}
			return ""
		})
	}
}

// checkService makes a quiet point, and checks the running service.
func checkService(s step) {
	s.repair()
	checkOwners(s.world)
	checkNames(s.world)
	checkKeys(s.world)
	checkPlans(s.world)
	for _, t := range filter(s.tenants, (*tenant).works) {
		compare(s.world, "data", t, s.hosts()...)
	}
	checkUsage(s.world)
	awaitSound(s.world)
}

// end checks all that a run has left: the service, the data of users who return, every backup, and the cost of aged data.
func end(s step) {
	s.repair()
	for _, t := range filter(s.tenants, (*tenant).resumable) {
		setStatus(s.world, t, model.Active)
	}
	checkService(s)
	for _, b := range s.backups {
		if !b.checked && b.advertised(s.world) {
			checkBackup(s, b)
		}
	}
	for _, c := range s.cells {
		if !s.onTheClock { // files can be compared only while all goroutines wait
			checkAgeing(s, c)
		}
	}
}
