package virtual

import (
	"encoding/json"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// A node's counters are cumulative, and the deletion of a tenant ends them. A tenant may return before a node has reported that, or before
// HiveHub has acknowledged it.

func (c *cell) queryEach(t *testing.T, key string, times int) {
	t.Helper()
	for i := range times * len(c.Nodes) {
		expect(t, "a query", c.query(i%len(c.Nodes), key, "RETURN 1"), "")
	}
}

func (s *service) wantRequests(tenant string, want uint64) {
	s.t.Helper()
	time.Sleep(10 * time.Second)
	var usage types.Usage
	if s.operate(s.cells[0], http.MethodGet, "/admin/tenants/"+tenant+"/usage", nil).into(s.t, &usage); usage.Totals.Requests != want {
		s.t.Errorf("got %d requests, want %d", usage.Totals.Requests, want)
	}
}

// The usage of a user's tenant outlives a deletion until a hub has acknowledged it, and this service has none.
func TestReturn_CountsEachRequestOfAUserOnce(t *testing.T) {
	for _, absence := range []time.Duration{0, 3 * time.Second} {
		t.Run(absence.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				abroad, s := newService(t, 1), newService(t, 3, func(o *apitest.Options) { o.Control = nil })
				home, u := s.cells[0], abroad.register("ann", "pro")
				file := commandLine{s: abroad, via: abroad.cells[0]}.save("tenant", "export", "id:"+u.tenant)
				bringIn := func() (key types.Key) {
					var done struct {
						ID string `json:"id"`
					}
					out, _ := commandLine{s: s, via: home}.run(0, "tenant", "import", file, "--same-tenant", "--new-keys")
					check(t, json.Unmarshal(out, &done))
					s.operate(home, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "app", TenantID: done.ID}).into(t, &key)
					time.Sleep(time.Second)
					return key
				}
				key := bringIn()
				home.queryEach(t, key.Key, 5)
				s.wantRequests(*key.TenantID, 15)
				s.deleteTenant(*key.TenantID)
				time.Sleep(absence)
				key = bringIn()
				home.queryEach(t, key.Key, 2)
				s.wantRequests(*key.TenantID, 21)
			})
		})
	}
}

func TestReturn_BeginsTheUsageOfAnOperatorsTenantAnew(t *testing.T) {
	for early := time.Duration(0); early < time.Second; early += 250 * time.Millisecond { // a report waits up to a second for its tick
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home := s.cells[0]
			cli := commandLine{s: s, via: home}
			shop, key := s.tenantIn(home, "shop", "")
			file := cli.save("tenant", "export", "shop")
			for range 12 {
				home.queryEach(t, key.Key, 1)
				time.Sleep(250 * time.Millisecond)
			}
			time.Sleep(early)
			s.deleteTenant(shop.ID)
			cli.bringBack(file)
			time.Sleep(3 * time.Second)
			home.queryEach(t, key.Key, 2)
			s.wantRequests(shop.ID, 2)
		})
	}
}
