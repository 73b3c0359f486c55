package api_test

import (
	"context"
	"net"
	"net/http"
	"testing"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

// TestFrontends_ThroughAnotherCell sends the matrix to the home, for tenants of a second cell. That cell must answer, charge and
// audit as if the client had come to it.
func TestFrontends_ThroughAnotherCell(t *testing.T) {
	provider := oidctest.Start(t, nil)
	home := apitest.StartWith(t, 1, apitest.Options{Configure: func(_ string, c *api.Config) {
		c.OAuth = &api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: "tenant"}
	}})
	entry := nodeOf(home)
	for i, run := range []func(*testing.T, *node){
		func(t *testing.T, owner *node) {
			runMatrix(t, owner, rowsOf(permitted, otherwise, powerless, inDatabase, elsewhere, inScope, derived, revoked, orphaned, suspended, withoutRate, withoutMonthly), newAccount)
		},
		func(t *testing.T, owner *node) {
			runMatrix(t, owner, rowsOf(permitted, otherwise, withoutRate, withoutMonthly), withToken(provider))
		},
	} {
		name := []string{"keys", "tokens"}[i]
		t.Run(name, func(t *testing.T) {
			owner := nodeOf(home.AddCell(t, 1, name))
			owner.entry, owner.cell = entry, name
			run(t, owner)
		})
	}
	if tenants := entry.Machine.Registry().TenantCount(); tenants != 0 {
		t.Errorf("the home has %d tenants", tenants)
	}
}

// TestHubUser_HasOneGraphAtEveryCell comes with its key and through the gateway, before and after a move.
func TestHubUser_HasOneGraphAtEveryCell(t *testing.T) {
	home := startPublished(t, &oneUserHub{}, control.Published{})
	east := nodeOf(home.cluster.AddCell(t, 1, "east"))
	tenant, written := home.Machine.Hub().Tenant(hubUser), uint64(0)
	for _, owner := range []*node{home, east} {
		if owner == east {
			succeeded(home.Service.Components().Cells.Move(t.Context(), home.cluster.Operator(t, home.Node), tenant.String(), "east"))
			apitest.WaitFor(t, "the end of the move", func() bool { return home.Machine.Registry().TenantCount() == 0 })
		}
		for _, n := range []*node{home, east} {
			proven := n.withHeaders(true, hivehub.HeaderUserID, hubUser, hivehub.HeaderGatewaySecret, gatewaySecret)
			claimed := n.withHeaders(true, hivehub.HeaderUserID, hubUser, "X-Nexus-Cell-Gateway", "1")
			if err := try(t, frontends[3], n.atLoopback(), hubKey, reading); err != nil {
				t.Errorf("MCP at %s with a key and a public name at its loopback address, as behind a proxy: got %v", n.Name, err)
			}
			for i, f := range frontends {
				if written++; try(t, f, n, hubKey, writing) != nil {
					t.Errorf("%s at %s refuses the key: %v", f.name, n.Name, try(t, f, n, hubKey, reading))
				}
				if i >= 2 {
					continue
				}
				if written++; try(t, f, proven, "any token", writing) != nil {
					t.Errorf("%s at %s refuses the gateway: %v", f.name, n.Name, try(t, f, proven, "any token", reading))
				}
				if try(t, f, claimed, "any token", writing) == nil {
					t.Errorf("%s at %s takes a client for the gateway", f.name, n.Name)
				}
			}
		}
		if got := owner.Machine.Registry().Usage(tenant).Nodes; got != written {
			t.Errorf("the owner has %d nodes of %d", got, written)
		}
	}
}

// atLoopback returns the node as a client on its own machine reaches it.
func (n node) atLoopback() *node {
	inner := n.http
	n.http = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		inner.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.IPv6loopback, Port: 1})))
	})
	return &n
}
