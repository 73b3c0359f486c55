package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

func TestTenants_AreListedInPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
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

// The command asks the cells one after another. Before any one of its requests, a tenant moves to the other cell.
func TestTenants_AListHasATenantThatMovesMeanwhile(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, _ := s.tenantIn(home, "shop", "east")
		gone, _ := s.tenantIn(home, "gone", "east")
		s.move(gone.ID, home)
		commandLine{s: s, via: home}.run(0, "tenant", "delete", "gone", "--yes")
		list := func(when string, before func(*http.Request)) {
			var listed types.TenantList
			out, _ := commandLine{s: s, via: home, before: before}.run(0, "tenant", "ls")
			if check(t, json.Unmarshal(out, &listed)); len(listed.Tenants) != 1 || listed.Tenants[0].ID != shop.ID {
				t.Errorf("%s: got %s", when, out)
			}
		}
		for at := range 6 {
			requests := 0
			list(fmt.Sprint("a move before request ", at), func(*http.Request) {
				if requests++; requests == at+1 {
					s.move(shop.ID, home)
				}
			})
			s.move(shop.ID, east)
		}
		resume := s.pauseAt("departed", func() { s.beginMove(shop.ID, home) })
		list("between two cells", func(r *http.Request) {
			if r.URL.Path != "/admin/tenants" {
				resume()
			}
		})
	})
}

func migrationsWith(t *testing.T, statement string) string {
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "1-first.cypher"), []byte(statement), 0o600))
	return dir
}

func TestTenants_AJobOfOneCellFollowsATenantThatMoves(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "east")
		var moving sync.Once
		cli := commandLine{s: s, via: home, before: func(r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/admin/tenants/") {
				moving.Do(func() { s.move(shop.ID, home) })
			}
		}}
		cli.run(0, "tenant", "migrations", "apply", migrationsWith(t, "CREATE ()"), "--cell", "east")
		s.wantNodes(key.Key, 1)
	})
}

func TestTenants_AJobOfNamedTenantsNeedsOnlyTheirCells(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		s.tenantIn(home, "up", "home")
		s.tenantIn(home, "down", "east")
		east.Links.Isolate(east.Nodes[0].Name)
		for name, exit := range map[string]int{"up": 0, "down": apierror.ExitUnavailable} {
			commandLine{s: s, via: home}.run(exit, "tenant", "migrations", "apply", migrationsWith(t, "CREATE ()"), "--tenant", name)
		}
	})
}
