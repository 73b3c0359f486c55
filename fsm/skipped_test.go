package fsm

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
)

// revokeOf is the command that a release without bounds put into the log for a mistyped key id.
func revokeOf(t *testing.T, r *rig) []byte {
	t.Helper()
	raw, err := command.Encode(&command.RevokeKey{Header: r.header(), KeyID: "X"})
	if err != nil {
		t.Fatal(err)
	}
	raw[len(raw)-1] = 0xff
	return raw
}

// TestApply_AMalformedCommandIsPassedOver: a malformed command has no effect, the other commands in its entry are
// applied, and it is reported, also after a restart.
func TestApply_AMalformedCommandIsPassedOver(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	id := r.tenant("acme")
	first, err := command.Encode(&command.CreateDatabase{Header: r.header(), Tenant: id, Name: "one"})
	second, err2 := command.Encode(&command.CreateDatabase{Header: r.header(), Tenant: id, Name: "two"})
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	at := uint64(len(r.log) + 1)
	entry := &hraft.Log{Index: at, Term: r.term, Type: hraft.LogCommand, Data: command.Pack([][]byte{first, revokeOf(t, r), second})}
	torn := &hraft.Log{Index: at + 1, Term: r.term, Type: hraft.LogCommand, Data: []byte{1, 200}}
	r.log = append(r.log, entry, torn)
	answers := r.m.ApplyBatch([]*hraft.Log{entry, torn})
	if got := answers[0].([]any); got[0].(Result).Err != nil || !errors.Is(got[1].(Result).Err, ErrUnreadable) || got[2].(Result).Err != nil {
		t.Errorf("answered %+v", got)
	}
	if n := len(r.m.Registry().Databases(id)); n != 3 {
		t.Errorf("%d databases", n)
	}
	want := []Unreadable{{Index: at, Position: 1, Kind: 7}, {Index: at + 1, Whole: true}}
	shown := func(when string, m *Machine) {
		if count, last := m.Unreadable(); count != 2 || !slices.Equal(last, want) {
			t.Errorf("%s: %d were passed over: %+v", when, count, last)
		}
	}
	shown("at once", r.m)
	if err := r.m.Close(); err != nil {
		t.Fatal(err)
	}
	r.m = openMachine(t, fs)
	shown("after a restart", r.m)
	r.tenant("globex")
}

// TestApply_AnOperatorSkipsAnEntry: an operator can skip an entry that would crash every node.
func TestApply_AnOperatorSkipsAnEntry(t *testing.T) {
	r := newRig(t)
	r.tenant("acme")
	poison := &hraft.Log{Index: uint64(len(r.log) + 1), Term: r.term, Type: hraft.LogCommand, Data: []byte("?")}
	m, err := openLoaded(Config{Dir: "/node", SkipEntries: []uint64{poison.Index}, Store: store.Options{}.WithFS(vfs.NewMem())})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	m.ApplyBatch(append(slices.Clone(r.log), poison))
	if count, last := m.Unreadable(); count != 1 || last[0] != (Unreadable{Index: poison.Index, Whole: true, Skipped: true}) || m.Applied() != poison.Index {
		t.Errorf("%d were passed over: %+v; applied %d", count, last, m.Applied())
	}
	if len(m.Registry().Tenants()) != 1 {
		t.Error("what came before it is not there")
	}
}

// TestEncode_KeepsToTheClustersLevel: at the first feature level, only commands that the first release can apply are
// encoded.
func TestEncode_KeepsToTheClustersLevel(t *testing.T) {
	r := &rig{t: t, m: openMachine(t, vfs.NewMem()), term: 1, timeMs: testTimeMs}
	defer r.m.Close()
	r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	r.must(&command.ClusterInit{Header: r.header(), ClusterID: testCluster, OperatorKey: operatorKey(), FeatureLevel: 1})
	id := r.tenant("acme")
	name := "other"
	change := &command.ChangeTenant{Header: r.header(), Tenant: id, Name: &name}
	var level *LevelError
	if _, err := r.m.Encode(change); !errors.As(err, &level) || level.Needs != 2 || level.Has != 1 {
		t.Errorf("below its level: %v", err)
	}
	base, err := r.m.Graph(id, 0)
	if err != nil {
		t.Fatal(err)
	}
	write, built := r.writeOn(base, id, 0, create(1, 0))
	write.Size = nil
	if _, err := r.m.DryRun(write, base, built); err != nil || write.Size != nil {
		t.Errorf("a write says its size below the level that has words for it: %v", err)
	}
	r.must(&command.RaiseFeatureLevel{Header: r.header(), Level: 2})
	if _, err := r.m.Encode(change); err != nil {
		t.Errorf("at its level: %v", err)
	}
	if _, err := r.m.DryRun(write, base, built); err != nil || write.Size == nil || write.Size.Nodes != 1 {
		t.Errorf("a write does not say its size: %v", err)
	}
}

// TestMachine_SearchNeedsItsLevel: search indexes are rejected below their feature level, with an error that says how
// to raise it.
func TestMachine_SearchNeedsItsLevel(t *testing.T) {
	r := newRigAt(t, vfs.NewMem(), command.LevelBoltRows)
	var level *LevelError
	if err := r.m.Features().CheckSearch(); !errors.As(err, &level) || level.Needs != command.LevelSearch || !strings.Contains(err.Error(), "nexus upgrade finalize") {
		t.Errorf("below its level: %v", err)
	}
	r.must(&command.RaiseFeatureLevel{Header: r.header(), Level: command.LevelSearch})
	if err := r.m.Features().CheckSearch(); err != nil {
		t.Errorf("at its level: %v", err)
	}
}
