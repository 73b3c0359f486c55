package fsm

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

func (r *rig) poll(p hivehub.Poll) *HubOutcome {
	r.t.Helper()
	return r.must(&command.HubPoll{Header: r.header(), Poll: p}).Value.(*HubOutcome)
}

func TestHubPoll_NeedsItsLevel(t *testing.T) {
	if newRigAt(t, vfs.NewMem(), command.LevelBounds).m.Features().Can(&command.HubPoll{}) {
		t.Error("the command can be proposed while an earlier release may be a member")
	}
}

func TestHubPoll_EitherContractFollowsTheOther(t *testing.T) {
	r := newRig(t)
	want := func(nodes, version uint64) {
		t.Helper()
		if account, _ := r.account("u"); account.Limits.MaxNodes != tenancy.LimitOf(nodes) || account.LimitVersion != version {
			t.Fatalf("max_nodes %v in version %d, want %d in version %d", account.Limits.MaxNodes, account.LimitVersion, nodes, version)
		}
	}
	r.hub(hivehub.Change{Users: []hivehub.UserRow{userRow("u", 5, tenancy.StatusActive)}, PulledAt: time.UnixMilli(testTimeMs)})
	if got := r.m.Hub().CheckedAt("u"); got.UnixMilli() != testTimeMs {
		t.Errorf("checked at %v, want the time of the last pull", got)
	}
	for i := range uint64(3) {
		r.poll(hivehub.Poll{Users: []hivehub.UserRow{userRow("u", 1+i, tenancy.StatusActive)}})
		want(1+i, 6+i)
	}
	r.hub(users(userRow("u", 6, tenancy.StatusActive)))
	want(6, 9)
}

func TestHubPoll_SurvivesARestartAndForgetsOldKeys(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	key := func(id, user string, atMs int64) hivehub.ValidatedKey {
		return hivehub.ValidatedKey{ID: id, Hash: tenancy.SecretHash{1}, UserID: user, Permissions: tenancy.EveryPermission(), ValidatedAtMs: atMs}
	}
	out := r.poll(hivehub.Poll{
		Users:  []hivehub.UserRow{userRow("a", 1, tenancy.StatusActive), userRow("z", 1, tenancy.StatusActive)},
		Checks: []hivehub.UserCheck{{UserID: "a", AtMs: 20}, {UserID: "z", AtMs: 10}, {UserID: "nobody", AtMs: 10}},
		Keys:   []hivehub.ValidatedKey{key("hub:old", "a", 1), key("hub:renewed", "a", 1), key("hub:rejected", "a", 9), key("hub:foreign", "nobody", 9)},
	})
	r.poll(hivehub.Poll{Keys: []hivehub.ValidatedKey{key("hub:renewed", "a", 9)}, RejectedKeys: []string{"hub:rejected"}, ForgetKeysBeforeMs: 5, ContactMs: 30})
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	r.m = openMachine(t, fs)
	hub := r.m.Hub()
	for _, id := range []string{"hub:old", "hub:renewed", "hub:rejected", "hub:foreign"} {
		if _, ok := hub.ValidatedKey(id); ok != (id == "hub:renewed") {
			t.Errorf("%s: known is %v", id, ok)
		}
	}
	due := hub.CheckedBefore(time.UnixMilli(15), hivehub.UserCheck{}, 10)
	if out.Refused != 1 || len(due) != 1 || due[0].UserID != "z" || hub.CheckedAt("a").UnixMilli() != 20 || hub.LastPull().UnixMilli() != 30 {
		t.Errorf("%d rows refused, %v due, a checked at %v, contact at %v", out.Refused, due, hub.CheckedAt("a"), hub.LastPull())
	}
}
