package virtual

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// Without a hub, two services may give one user id to two customers, and one service may give it out again.

func withoutHub(o *apitest.Options) { o.Control = nil }

// createNamesake creates a tenant with the user id 42, and a key for it.
func (s *service) createNamesake(name, cell string) (tenant types.Tenant, key types.Key) {
	time.Sleep(time.Second)
	s.operate(s.cells[0], http.MethodPost, "/admin/tenants", types.TenantRequest{Name: name, UserID: "42", Cell: cell}).into(s.t, &tenant)
	s.operate(s.cells[0], http.MethodPost, "/admin/keys", types.KeyRequest{Name: name, TenantID: tenant.ID}).into(s.t, &key)
	return tenant, key
}

func TestImport_TakesNeitherTheIDNorTheKeysOfANamesake(t *testing.T) {
	for _, fate := range []string{"deleted", "lost"} {
		synctest.Test(t, func(t *testing.T) {
			abroad, s := newService(t, 1, withoutHub), newService(t, 1, withoutHub)
			home, east := s.cells[0], s.addCell("east")
			here, there := commandLine{s: s, via: home}, commandLine{s: abroad, via: abroad.cells[0]}
			_, annsKey := abroad.createNamesake("ann", "")
			there.run(0, "key", "revoke", annsKey.KeyID)
			foreign := there.save("tenant", "export", "ann")
			bob, bobsKey := s.createNamesake("bob", "east")
			own := here.save("tenant", "export", "bob")
			if fate == "lost" {
				s.giveUp(east)
				wantNote(t, here.imports(apierror.ExitConflict, foreign, "--same-tenant", "--new-keys"), "--into id:"+bob.ID)
			} else {
				s.deleteTenant(bob.ID)
				time.Sleep(5 * time.Second)
				here.interruptImport(foreign, "--same-tenant")
				here.imports(0, foreign, "--same-tenant")
				expect(t, "the deleted tenant's key", home.query(0, bobsKey.Key, "RETURN 1"), apierror.InvalidToken)
				here.run(apierror.ExitNotFound, "tenant", "show", "id:"+bob.ID)
				here.run(0, "tenant", "delete", "ann", "--yes")
				time.Sleep(5 * time.Second)
			}
			here.imports(0, own, "--same-tenant")
			here.run(0, "tenant", "show", "id:"+bob.ID)
			home.must(t, bobsKey.Key, "RETURN 1")
		})
	}
}
