package fsm

import (
	"errors"
	"slices"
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
	shown := func(when string, m *StateMachine) {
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
