package writequeue

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

func TestBacklog_SpacesTheCommandsOfOneTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const took = 200 * time.Millisecond
		var b backlog
		for i := range time.Duration(3) {
			if wait := b.add(tenancy.IDFromNumber(1), took); wait != i*took {
				t.Errorf("command %d of three at once waits %v", i, wait)
			}
		}
		for range 3 {
			if wait := b.add(tenancy.IDFromNumber(2), took); wait != 0 {
				t.Errorf("another tenant, which writes in sequence, waits %v", wait)
			}
			time.Sleep(took)
		}
		for tenant := range uint64(4 * backlogTenants) {
			b.add(tenancy.IDFromNumber(tenant), took)
			time.Sleep(took)
		}
		if len(b.last) > backlogTenants {
			t.Errorf("%d tenants are remembered", len(b.last))
		}
	})
}
