package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/bubble"
)

func TestTenants_AreListedInPages(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		n := c.Leader(t)
		for i := range 12 {
			c.Tenant(t, fmt.Sprint("shop-", i))
		}
		list := func(query string) (ids []string, next string) {
			var page types.TenantList
			r := n.Do("GET", "/admin/tenants"+query, c.OperatorKey, "")
			if err := json.Unmarshal(r.Body.Bytes(), &page); err != nil || r.Code != http.StatusOK {
				t.Fatalf("%s: got %d %s", query, r.Code, r.Body)
			}
			for _, tenant := range page.Tenants {
				ids = append(ids, tenant.ID)
			}
			return ids, page.Next
		}
		all, next := list("")
		if len(all) != 12 || next != "" {
			t.Fatalf("without a limit: got %v and the next page %q", all, next)
		}
		var paged []string
		for page, query := 0, "?limit=4"; page == 0 || next != ""; page, query = page+1, "?limit=4&after="+next {
			var ids []string
			if ids, next = list(query); len(ids) != 4 {
				t.Fatalf("%s: got %v, want four", query, ids)
			}
			paged = append(paged, ids...)
			if r := n.Do("DELETE", "/admin/tenants/"+ids[3], c.OperatorKey, ""); r.Code/100 != 2 { // the next page begins after it
				t.Fatalf("got %d %s", r.Code, r.Body)
			}
		}
		if !slices.Equal(paged, all) {
			t.Errorf("the pages have %v, want %v", paged, all)
		}
		for _, query := range []string{"?limit=0", "?limit=x", "?after=shop-1", "?name=shop-1&limit=1", "?after=t1&after=t2"} {
			if r := n.Do("GET", "/admin/tenants"+query, c.OperatorKey, ""); r.Code != http.StatusBadRequest {
				t.Errorf("%s: got %d %s, want 400", query, r.Code, r.Body)
			}
		}
	})
}
