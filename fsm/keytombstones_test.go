package fsm

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

func (r *rig) hasTombstone(keyID string) bool {
	revoked, _, err := r.m.Directory().Revocation(tenancy.RouteOfKey(keyID))
	if err != nil {
		r.t.Fatal(err)
	}
	return revoked
}

func TestTombstones_OutliveTheTenantFromTheirLevelOn(t *testing.T) {
	for level, want := range map[uint32]bool{command.LevelLastingRevocations - 1: false, command.LevelLastingRevocations: true} {
		r := newRigAt(t, vfs.NewMem(), level)
		id := r.tenant("shop")
		revoked, live := tenantKey(numberedKey(1), id), tenantKey(numberedKey(2), id)
		r.must(&command.CreateKey{Header: r.header(), Record: revoked})
		r.must(&command.CreateKey{Header: r.header(), Record: live})
		r.must(&command.RevokeKey{Header: r.header(), KeyID: revoked.ID})
		r.must(&command.DeleteTenant{Header: r.header(), Tenant: id})
		if r.hasTombstone(revoked.ID) != want || r.hasTombstone(live.ID) {
			t.Errorf("at level %d, the revoked key has a tombstone: %v; the other one: %v", level, r.hasTombstone(revoked.ID), r.hasTombstone(live.ID))
		}
	}
}

func numberedKey(n int) string { return fmt.Sprintf("%0*d", len(operatorKey().ID), n) }

func TestTombstones_OfLastingKeysAreInNoQueueThatIsTheirOnlyCopy(t *testing.T) {
	r := newRig(t)
	id := r.tenant("shop")
	key := tenantKey(numberedKey(1), id).Revoked(1)
	r.apply(&command.CreateKey{Header: r.header(), Record: key}, &command.DeleteTenant{Header: r.header(), Tenant: id})
	if queued, _, err := r.m.Directory().Tombstones(TombstoneCursor{}, 1); err != nil || len(queued) > 0 || !r.hasTombstone(key.ID) {
		t.Errorf("the queue has %v (%v), and the key is known as revoked: %t", queued, err, r.hasTombstone(key.ID))
	}
}

func TestTombstones_TheOldestMakeRoom(t *testing.T) {
	r := newRigAt(t, vfs.NewMem(), command.LevelLastingRevocations)
	const together = 1024
	revoked := size.Long(2*together, maxTombstones+together) // only the long size passes the bound
	gone := max(0, revoked-maxTombstones)
	for n := 0; n < revoked; n += together {
		id := r.tenant("shop")
		var commands []command.Command
		for i := range together {
			commands = append(commands, &command.CreateKey{Header: r.header(), Record: tenantKey(numberedKey(n+i), id).Revoked(1)})
		}
		r.apply(append(commands, &command.DeleteTenant{Header: r.header(), Tenant: id})...)
	}
	list, after, err := r.m.Directory().Tombstones(TombstoneCursor{}, 2*maxTombstones)
	if err != nil || len(list) != revoked-gone || gone > 0 && r.hasTombstone(numberedKey(gone-1)) || !r.hasTombstone(numberedKey(gone)) {
		t.Errorf("got %d tombstones (%v), want the newest %d", len(list), err, revoked-gone)
	}
	if list, _, err = r.m.Directory().Tombstones(after, 1); err != nil || len(list) != 0 {
		t.Errorf("after the last one: %v, %v", list, err)
	}
}
