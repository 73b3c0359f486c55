package fsm

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestDatabaseLimit_DefaultFollowsTheFeatureLevel(t *testing.T) {
	if got := newRig(t).m.MaxDatabaseBytes(); got != tenancy.MaxLimit {
		t.Errorf("a new cluster: got %d, want no limit", got)
	}
	r := newRigAt(t, vfs.NewMem(), command.LevelOperations)
	r.must(&command.RaiseFeatureLevel{Header: r.header(), Level: command.LevelStandby})
	if got := r.m.MaxDatabaseBytes(); got != 2<<30 || r.m.Features().Can(&command.SetDatabaseLimit{}) {
		t.Errorf("below the level: got %d, want 2 GiB that cannot be changed", got)
	}
	r.must(&command.RaiseFeatureLevel{Header: r.header(), Level: command.LevelBounds})
	if got := r.m.MaxDatabaseBytes(); got != tenancy.MaxLimit {
		t.Errorf("after the upgrade: got %d, want no limit", got)
	}
}

func TestDatabaseLimit_SurvivesARestart(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	r.must(&command.SetDatabaseLimit{Header: r.header(), MaxBytes: 5 << 30})
	for _, bytes := range []uint64{0, tenancy.MaxLimit + 1} {
		if err := r.apply(&command.SetDatabaseLimit{Header: r.header(), MaxBytes: bytes})[0].Err; !errors.As(err, new(*command.InvalidError)) {
			t.Errorf("a limit of %d: got %v, want it refused", bytes, err)
		}
	}
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	r.m = openMachine(t, fs)
	defer r.m.Close()
	if got := r.m.MaxDatabaseBytes(); got != 5<<30 {
		t.Errorf("got %d, want 5 GiB", got)
	}
}
