package api_test

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/tenancy"
)

// BenchmarkAdmission measures all checks before a request runs, apart from waits for other nodes (R9): key, freshness,
// tenant, function, rate and quota. Target: 1 µs, no allocation.
func BenchmarkAdmission(b *testing.B) {
	c := apitest.Start(b, 1)
	node := c.Nodes[0]
	for name, limits := range map[string]tenancy.Limits{
		"unlimited": {},
		"limited": {
			RequestsPerSecond: tenancy.LimitOf(10_000_000), Burst: tenancy.LimitOf(20_000_000),
			RequestsPerMonth: tenancy.LimitOf(1 << 40), WritesPerMonth: tenancy.LimitOf(1 << 40),
		},
	} {
		account, err := node.Service.Components().Tenants.Create(b.Context(), c.Operator(b, node), tenants.Spec{Name: name, Limits: limits})
		if err != nil {
			b.Fatal(err)
		}
		made, err := node.Service.Components().Keys.Create(b.Context(), c.Operator(b, node), keys.Spec{Tenant: account.ID.String(), Name: name, Permissions: tenancy.EveryPermission()})
		if err != nil {
			b.Fatal(err)
		}
		b.Run(name, func(b *testing.B) {
			request := node.Service.Pipeline().Begin(lifecycle.HTTP, "")
			charge := charger(node.Service)
			admit := func() error {
				p, err := node.Service.Authenticate(made.Text)
				if err == nil {
					err = node.Service.Allow(p, tenancy.PermissionCypherRead)
				}
				if err == nil {
					request.Principal = p
					_, err = request.Rate(b.Context())
				}
				if err == nil {
					err = charge(b.Context(), p, false)
				}
				return err
			}
			for began := time.Now(); time.Since(began) < 3*time.Second; { // lets the bucket fill, as for any tenant that is not new
				_ = admit()
			}
			b.ReportAllocs()
			for b.Loop() {
				if err := admit(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
