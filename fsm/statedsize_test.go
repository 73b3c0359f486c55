package fsm

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The operations of the write cannot be read, so a machine that looked at them would fail.
func TestApply_RefusesByTheStatedSizeWithoutComputingTheWrite(t *testing.T) {
	for _, part := range []*command.Part{nil, {}} {
		r := newRig(t)
		id := r.tenant("acme")
		account := r.m.Registry().Tenants()[0]
		account.Limits.MaxNodes = tenancy.LimitOf(3)
		r.must(&command.UpdateTenant{Header: r.header(), Account: account})
		write := r.write(id, 0, people(0, 4))
		write.Part, write.Changes.Count = part, 5
		if result := r.apply(write)[0]; !errors.As(result.Err, new(*tenancy.QuotaError)) {
			t.Errorf("got %v, want the quota's refusal", result.Err)
		}
		r.must(r.write(id, 0, people(0, 3)))
	}
}
