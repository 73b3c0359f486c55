package virtual

import (
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

func TestCells_ADrainTakesRetainedDataAlong(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		s.says(home, "PATCH /admin/cells/east", `{"labels":["plan:pro"]}`, `^200`)
		user := s.register("ann", "pro")
		home.must(t, user.key, "CREATE (), ()")
		s.hub.Change(user.id, `{"status":"deleted"}`)
		time.Sleep(3 * time.Second)
		east.kill(t, 0) // so the data is cold
		east.restart(t, 0)
		time.Sleep(10 * time.Second)
		id := east.Nodes[0].Machine.Registry().TenantOfUser(user.id)
		before, _ := east.Nodes[0].Machine.Holding(id)

		resume := s.pauseAt("copied", func() { s.says(home, "PATCH /admin/cells/east", `{"labels":[],"draining":true}`, `^200`) })
		time.Sleep(2 * time.Second)
		s.says(home, "DELETE /admin/cells/east", "", `^409.*1 deleted users`)
		expect(t, "a deleted user during its move", home.query(0, user.key, "RETURN 1"), apierror.InvalidToken)
		resume()
		time.Sleep(15 * time.Second)
		s.says(home, "DELETE /admin/cells/east", "", `^204`)
		home.close(0)
		home.Nodes[0].Stop(t)
		home.restart(t, 0)
		time.Sleep(10 * time.Second)
		if after, _ := home.Nodes[0].Machine.Holding(id); after.DeletedMs != before.DeletedMs || before.DeletedMs == 0 {
			t.Errorf("the retention counts from %d, want %d", after.DeletedMs, before.DeletedMs)
		}
		expect(t, "a deleted user after its move", home.query(0, user.key, "RETURN 1"), apierror.InvalidToken)
		s.hub.Change(user.id, `{"status":"active"}`)
		time.Sleep(3 * time.Second)
		if got := home.must(t, user.key, "MATCH (n) RETURN count(n)").Rows[0][0]; got != 2 {
			t.Errorf("the reactivated user has %d nodes, want 2", got)
		}
	})
}

func TestCells_PastMonthsFollowATenantAndAreBilledOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home, user := s.cells[0], s.register("ann", "pro")
		east := s.addCell("east")
		home.must(t, user.key, "CREATE ()")
		s.move(user.tenant, east)
		home.must(t, user.key, "CREATE ()")
		next := time.Now().AddDate(0, 1, 1-time.Now().Day()).Format("2006-01")
		s.hub.Change(user.id, `{"quota":{"period":"`+next+`"}}`)
		time.Sleep(10 * time.Second)
		home.must(t, user.key, "CREATE ()")
		for _, to := range s.cells {
			s.move(user.tenant, to)
			time.Sleep(5 * time.Second)
			var usage types.UsageHistory
			s.operate(home, http.MethodGet, "/admin/tenants/"+user.tenant+"/usage", nil).into(t, &usage)
			if p := usage.Periods; len(p) != 2 || p[0].Writes+p[1].Writes != 3 || s.hub.Billed(user.id) != 3 {
				t.Errorf("in %s: got %+v with %d requests billed, want 3 writes in two months", to.name, p, s.hub.Billed(user.id))
			}
		}
	})
}

func TestCells_AuditRecordsAreReadFromFormerCells(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) { o.Unaudited = false })
		home, east, west := s.cells[0], s.addCell("east"), s.addCell("west")
		shop, key := s.tenantIn(home, "shop", "east")
		_, other := s.tenantIn(home, "blog", "east")
		home.must(t, other.Key, "CREATE ()")
		want := []string{home.must(t, key.Key, "CREATE ()").Node}
		for _, to := range []*cell{west, home} {
			s.move(shop.ID, to)
			want = append(want, home.must(t, key.Key, "CREATE ()").Node)
		}
		time.Sleep(time.Second)
		var got []string
		var page types.AuditPage
		for range 30 { // the moves have records too
			west.send(0, key.Key, http.MethodGet, "/audit?limit=1&since="+page.Next, nil).into(t, &page)
			if len(page.Records) > 0 && page.Records[0].Function == "cypher.write" {
				got = append(got, page.Records[0].Node)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("got the writes at %v, want %v", got, want)
		}
		home.Links.Isolate(east.Nodes[0].Name)
		s.says(home, "GET /admin/audit?tenant_id="+shop.ID, "", `"node":"`+want[1]+`".*"missing":\["cell east"\]`)
	})
}

func TestCells_ASearchOfTheAuditLogAsksAllCells(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) { o.Unaudited = false })
		home := s.cells[0]
		s.addCell("east")
		shop, _ := s.tenantIn(home, "shop", "east")
		home.send(0, home.OperatorKey, http.MethodDelete, "/admin/tenants/"+shop.ID, nil)
		time.Sleep(5 * time.Second)
		for _, search := range []string{"tenant_name=shop", "action=deleteTenant"} {
			s.says(home, "GET /admin/audit?"+search, "", `"field":"status","old":"active"`)
		}
	})
}
