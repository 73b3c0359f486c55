package virtual

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// createIn creates a tenant of the operator, with a key.
func (s *service) createIn(c *cell, name string) (tenant types.Tenant, key types.Key) {
	s.t.Helper()
	s.operate(c, http.MethodPost, "/admin/tenants", map[string]any{"name": name, "plan": "pro", "cell": c.name}).into(s.t, &tenant)
	s.operate(c, http.MethodPost, "/admin/keys", map[string]any{"name": "app", "tenant_id": tenant.ID}).into(s.t, &key)
	return tenant, key
}

func (s *service) rename(via *cell, tenant, name string) response {
	return s.operate(via, http.MethodPatch, "/admin/tenants/"+tenant, map[string]any{"name": name})
}

func (s *service) wantDoctor(text string, found bool) {
	s.t.Helper()
	time.Sleep(5 * time.Second)
	if got := s.operate(s.cells[0], http.MethodGet, "/cluster/doctor", nil); strings.Contains(string(got.body), text) != found {
		s.t.Errorf("the doctor says %s; want %q: %v", got, text, found)
	}
}

func TestCells_OnlyTakingANameNeedsTheHome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home, east := s.cells[0], s.addCell("east")
		shop, key := s.createIn(east, "shop")
		blog, _ := s.createIn(east, "blog")
		backup := east.copyOf(t)
		home.kill(t, 0)
		if got := s.rename(east, shop.ID, "store"); got.code != apierror.NotReady {
			t.Errorf("a rename without the home: %s", got)
		}
		if got := s.operate(east, http.MethodPost, "/admin/keys/"+key.KeyID+"/revoke", nil); !got.ok() || east.query(0, key.Key, "RETURN 1").code != apierror.InvalidToken {
			t.Errorf("a revocation without the home: %s", got)
		}
		if got := s.operate(east, http.MethodDelete, "/admin/tenants/"+blog.ID, nil); !got.ok() {
			t.Errorf("a deletion without the home: %s", got)
		}
		home.restart(t, 0)
		time.Sleep(5 * time.Second)
		east.recoverFrom(t, backup)
		if got := east.query(0, key.Key, "RETURN 1"); got.code != apierror.InvalidToken {
			t.Errorf("after the restore, the key gets %s", got)
		}
		s.wantDoctor("were deleted, moved or lost since its backup, of 1 tenant: "+blog.ID, true)
		if got := s.operate(home, http.MethodGet, "/admin/tenants/"+blog.ID+"/export", nil, types.HeaderCell, "east"); !got.ok() {
			t.Errorf("the export of the fenced copy: %.200s", got)
		}
	})
}

// Both cells ask the home before either can store its new name.
func TestCells_TwoRenamesAtOnceGiveTheNameToOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		cells := []*cell{s.addCell("east"), s.addCell("west")}
		first, _ := s.createIn(cells[0], "shop")
		second, _ := s.createIn(cells[1], "blog")
		time.Sleep(5 * time.Second)
		renamed := make(chan response)
		for i, tenant := range []string{first.ID, second.ID} {
			time.AfterFunc(200*time.Millisecond, cells[i].Nodes[0].Gate.Hold())
			go func() { renamed <- s.rename(cells[i], tenant, "store") }()
		}
		if a, b := <-renamed, <-renamed; a.ok() == b.ok() {
			t.Errorf("the renames got %s and %s, want one to succeed", a, b)
		}
	})
}

// The home stores the claim to a name after the cell has given up waiting for it.
func TestCells_ARenameThatFailsFreesItsName(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home, east := s.cells[0], s.addCell("east")
			shop, _ := s.createIn(east, "shop")
			blog, _ := s.createIn(home, "blog")
			release := home.Nodes[0].Gate.Hold()
			if got := s.rename(east, shop.ID, "store"); got.code != apierror.NotReady {
				t.Errorf("a rename that the home does not answer: %s", got)
			}
			if crashes {
				east.kill(t, 0)
			}
			release()
			if crashes {
				time.Sleep(time.Second)
				if got := s.rename(home, blog.ID, "store"); got.code != apierror.AlreadyExists {
					t.Errorf("while nobody knows whether the name was taken: %s", got)
				}
				if got := s.rename(home, blog.ID, "shop"); got.code != apierror.AlreadyExists {
					t.Errorf("while nobody knows whether the old name was given up: %s", got)
				}
				east.restart(t, 0)
			}
			time.Sleep(10 * time.Second)
			s.rename(home, blog.ID, "store").into(t, new(types.Tenant))
		})
	}
}

// renameUnchecked renames a tenant without the directory, as a restore by 0.21.0 could.
func renameUnchecked(t *testing.T, c *cell, tenant, name string) {
	proposeFor(t, c, tenant, func(h command.Header, id tenancy.ID) command.Command {
		return &command.ChangeTenant{Header: h, Tenant: id, Name: &name}
	})
}

// proposeFor appends a command about a tenant to a cell's log.
func proposeFor(t *testing.T, c *cell, tenant string, cmd func(command.Header, tenancy.ID) command.Command) {
	id, err := tenancy.ParseID(tenant)
	check(t, err)
	node := c.Leader(t)
	term, _ := node.Raft.Leadership()
	encoded, err := command.Encode(cmd(command.Header{Term: term, TimeMs: time.Now().UnixMilli()}, id))
	check(t, err)
	node.Raft.Propose(t.Context(), encoded, term).Wait(t.Context())
}

func TestCells_OfTwoTenantsWithOneNameTheGrantedOneKeepsIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home, east := s.cells[0], s.addCell("east")
		shop, _ := s.createIn(home, "shop")
		revived, key := s.createIn(east, "former")
		renameUnchecked(t, east, revived.ID, "shop")
		east.kill(t, 0) // as for its upgrade
		east.restart(t, 0)
		s.wantDoctor("nexus tenant set", true)
		east.must(t, key.Key, "RETURN 1")
		s.says(east, "GET /admin/tenants/"+revived.ID, "", `"name":"unnamed-`+revived.ID+`-shop"`)
		s.says(east, "GET /admin/tenants?name=shop", "", `"id":"`+shop.ID+`"`)
		s.rename(east, revived.ID, "store").into(t, new(types.Tenant))
		s.wantDoctor("nexus tenant set", false)
	})
}

// As a node does that has just joined, and is applying the log from before its cluster became a cell.
func TestCells_ANodeThatLearnsOfThemDuringARequestDoesNotCallItsKeyInvalid(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 3)
		home := s.cells[0]
		at := home.leader(t)
		lagging := (at + 1) % 3
		release := home.Nodes[lagging].Gate.Hold()
		defer release()
		east, leader := home.StartBeside(t, 1), home.Nodes[at]
		token := leader.Do(http.MethodPost, "/admin/cells", home.OperatorKey, `{"name":"east"}`).Body.String()
		if joined := east.Nodes[0].Do(http.MethodPost, "/cluster/cell", east.OperatorKey, token); joined.Code > 299 {
			t.Fatalf("the join: %s", joined.Body)
		}
		var tenant types.Tenant
		var issued struct{ Key string }
		apitest.WaitFor(t, "the cell", func() bool {
			return strings.Count(home.send(at, home.OperatorKey, http.MethodGet, "/admin/cells", nil).String(), `"ready"`) == 2
		})
		home.send(at, home.OperatorKey, http.MethodPost, "/admin/tenants", map[string]any{"name": "shop", "plan": "pro", "cell": "east"}).into(t, &tenant)
		home.send(at, home.OperatorKey, http.MethodPost, "/admin/keys", map[string]any{"tenant_id": tenant.ID, "name": "web"}).into(t, &issued)
		key := issued.Key
		time.AfterFunc(100*time.Millisecond, release)
		if r := home.query(lagging, key, "RETURN 1"); r.status != http.StatusServiceUnavailable {
			t.Errorf("got %s, want an error that clients retry", r)
		}
		if r := home.query(lagging, key, "RETURN 1"); !r.ok() {
			t.Errorf("the retry: %s", r)
		}
	})
}
