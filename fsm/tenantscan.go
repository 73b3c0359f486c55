package fsm

import (
	"iter"

	"github.com/hivellm/nexus/tenancy"
)

// AllTenants yields the account and usage of each tenant that Tenants lists, by number. It copies no account,
// so the caller must not change them.
func (r *Registry) AllTenants() iter.Seq2[*tenancy.Account, tenancy.Usage] {
	return func(yield func(*tenancy.Account, tenancy.Usage) bool) {
		r.tenants.Scan(func(_ uint64, t *tenant) bool {
			return !t.listed() || yield(t.account, t.usage.load())
		})
	}
}
