package simulation

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// The names of the operator's tenants. Commands and OAuth tokens find a tenant by its name, so a name must lead to the customer who has
// taken it last. The tenants of HiveHub's users keep the names that the service gives them.

func (t *tenant) hasName() bool { return t.user == "" && t.Status != model.Deleted }

// setName notes that a tenant has taken a name.
func (w *world) setName(t *tenant, name string) {
	if t.serviceName = name; !slices.Contains(w.bearers[name], t) {
		w.bearers[name] = append(w.bearers[name], t)
	}
}

// bearerOf returns the tenant that has a name, or nil.
func (w *world) bearerOf(name string) *tenant {
	if at := slices.IndexFunc(w.tenants, func(t *tenant) bool { return t.hasName() && t.serviceName == name }); at >= 0 {
		return w.tenants[at]
	}
	return nil
}

func (w *world) usedNames() []string { return slices.Sorted(maps.Keys(w.bearers)) }

func (w *world) freedNames() []string {
	return filter(w.usedNames(), func(name string) bool { return w.bearerOf(name) == nil })
}

func canBeRenamed(t *tenant) bool { return t.hasName() && t.movingTo == nil }

// rename gives a tenant a new name, or one that another has had. It also sets its isolation.
func rename(s step) {
	t, name := s.working(canBeRenamed), choose(s, "to", append(s.freedNames(), s.name("r"))...)
	arguments := []string{"tenant", "set", t.argument(), "--name", name, "--reuse-name"}
	isolation := choose(s, "isolation", "read-committed", "read-committed", "serializable") // the model holds with either value
	t.readCommitted = t.readCommitted || isolation == "read-committed"
	arguments = append(arguments, "--isolation", isolation)
	s.must(arguments...)
	s.setName(t, name)
}

// reuseName gives a new customer the name of another, who is first renamed or deleted.
func reuseName(s step) {
	s.need(len(s.tenants) < maxTenants)
	former, how, c := s.working(canBeRenamed), choose(s, "how", "rename", "delete"), choose(s, "cell", s.cells...)
	name, remembered := former.serviceName, s.level == newest
	if how == "delete" {
		setStatus(s.world, former, model.Deleted)
	} else {
		s.must("tenant", "set", former.argument(), "--name", s.name("r"))
		s.setName(former, s.name("r"))
	}
	if s.tokensHaveNames() && remembered && !s.disturbed() {
		time.Sleep(spreadTime)
		if result := s.at(c.hosts...).try("tenant", "create", name); result.Exit != apierror.ExitConflict {
			s.fail("name", "the tokens of %s have the name %s, and taking it ends with %s", former, name, result)
		}
	}
	createNamed(s, c, name)
}

// raceForName renames two tenants at once. One must get the name.
func raceForName(s step) {
	first := s.working(canBeRenamed)
	rivals := []*tenant{first, choose(s, "rival", filter(s.tenants, func(t *tenant) bool { return t != first && t.works() && canBeRenamed(t) })...)}
	s.repair()
	var clients sync.WaitGroup
	name, responses := s.name("r"), make([]site.Response, len(rivals))
	for i, t := range rivals {
		h := s.next(t.cell.hosts)
		clients.Go(func() {
			responses[i] = s.site.Call(h.Address(), s.operator, "PATCH /admin/tenants/"+t.ID, object{"name": name})
		})
	}
	clients.Wait()
	winner := slices.IndexFunc(responses, site.Response.OK)
	if winner < 0 || responses[1-winner].Code != string(types.CodeAlreadyExists) {
		s.fail("name", "%v ask for one name, and get %v", rivals, responses)
	}
	s.setName(rivals[winner], name)
}

// checkNames asks each cell for every name that was ever used. There must be no faults.
func checkNames(w *world) {
	defer checkTokens(w)
	for _, c := range w.cells {
		for _, name := range w.usedNames() {
			var want []string
			if t := w.bearerOf(name); t != nil {
				want = []string{t.ID}
			}
			w.eventually("name", spreadTime, func() string {
				r := w.call(w.next(c.hosts), w.operator, "GET /admin/tenants?name="+url.QueryEscape(name), nil)
				var got []string
				for _, listed := range decode[types.TenantList](w, r.Body).Tenants {
					got = append(got, listed.ID)
				}
				if !r.OK() || !slices.Equal(got, want) {
					return fmt.Sprintf("in %s, the name %s leads to %v, want %v: %.100s", c, name, got, want, r)
				}
				return ""
			})
		}
	}
}

// resolveNames checks the names after a restore, and then does what the doctor asks for: it names the tenants that have lost theirs, and
// deletes again those whose deletion nobody remembers.
func resolveNames(w *world, r restoration) {
	for _, listed := range decode[types.TenantList](w, w.must("tenant", "ls")).Tenants {
		at := slices.IndexFunc(w.tenants, func(t *tenant) bool { return t.ID == listed.ID })
		unnamed := strings.HasPrefix(listed.Name, "unnamed-")
		if at >= 0 && w.tenants[at].hasName() {
			checkRestoredName(w, r, w.tenants[at], listed.Name)
		} else if _, used := w.bearers[listed.Name]; used || unnamed {
			if r.home == nil || at >= 0 {
				w.fail("name", "the deleted tenant %s is back as %s", listed.ID, listed.Name)
			}
			defer w.must("tenant", "delete", "id:"+listed.ID, "--yes")
		}
		if unnamed && at >= 0 {
			listed.Name = w.unique("named")
			w.must("tenant", "set", "id:"+listed.ID, "--name", listed.Name)
		}
		if at >= 0 && w.tenants[at].hasName() {
			defer w.setName(w.tenants[at], listed.Name) // the other checks need the names before the restore
		}
	}
}

// checkRestoredName demands the newest name that any cell or backup knows, unless another tenant has taken that later.
func checkRestoredName(w *world, r restoration, t *tenant, got string) {
	want, since := r.newestFacts(t)
	displaced := slices.ContainsFunc(w.tenants, func(other *tenant) bool {
		theirs, theirSince := r.newestFacts(other)
		return other != t && other.hasName() && theirs.name == want.name && theirSince > since
	})
	// Deleted tenants, and the archive after a moment, may show that the name was taken too.
	contested := since != now && len(w.bearers[want.name]) > 1
	switch {
	case got == want.name && !displaced:
	case got == t.serviceName && r.home != nil: // another cell remembers the name with which it left for the home
	case since == 0 && slices.Contains(w.bearers[got], t): // the home had lost it, and it came from a backup of its former cell
	case contested && strings.HasPrefix(got, "unnamed-"+t.ID):
	case contested && got != want.name && slices.Contains(w.bearers[got], t) && r.hasMoment():
	default:
		w.fail("name", "%s is named %s after the restore; it was %s, and displaced is %v", t, got, want.name, displaced)
	}
}
