package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	hraft "github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// hurtNode is the disk of a stopped node, for tests to corrupt: a snapshot, a store that is ahead of it, and the log.
type hurtNode struct {
	*pair
	disk *vfs.MemFS
	// first is the first index in the log. Earlier entries exist only in the snapshot.
	first uint64
}

func newHurtNode(t *testing.T, voters int) *hurtNode {
	t.Helper()
	n := &hurtNode{pair: newPair(t), disk: vfs.NewMem()}
	m := openMachine(t, n.disk)
	m.ApplyBatch(n.log)
	servers := hraft.Configuration{}
	for i := range voters {
		servers.Servers = append(servers.Servers, hraft.Server{ID: hraft.ServerID(fmt.Sprint("n", i+1))})
	}
	begun, err := m.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	index, term := m.store.Applied()
	sink, err := m.Snapshots().Create(1, index, term, servers, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(begun.Persist(sink), sink.Close()); err != nil {
		t.Fatal(err)
	}
	n.first = index + 1
	for i := range 3 {
		n.apply(n.write(n.other, 0, create(30, int64(i))))
		m.Apply(n.log[len(n.log)-1])
	}
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	return n
}

// files lists all files below a directory.
func (n *hurtNode) files(dir string) (list []string) {
	n.t.Helper()
	files := store.Options{}.WithFS(n.disk).Files()
	names, err := files.List(dir)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, name := range names {
		if at := path.Join(dir, name); files.IsDir(at) {
			list = append(list, n.files(at)...)
		} else {
			list = append(list, at)
		}
	}
	return list
}

func readOn(t rapid.TB, fs vfs.FS, at string) []byte {
	t.Helper()
	file, err := fs.Open(at)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := io.ReadAll(file)
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
	return raw
}

// allFlipped returns a copy of the disk with one byte changed in the first block of every table, which makes the system
// space unreadable.
func (n *hurtNode) allFlipped() vfs.FS {
	n.t.Helper()
	fs := vfs.NewMem()
	if _, err := vfs.Clone(n.disk, fs, "/", "/"); err != nil {
		n.t.Fatal(err)
	}
	for _, at := range n.files("/") {
		if raw := readOn(n.t, fs, at); store.IsTable(at) {
			raw[10] ^= 0x20
			writeOn(n.t, fs, at, raw)
		}
	}
	return fs
}

func writeOn(t rapid.TB, fs vfs.FS, at string, raw []byte) {
	t.Helper()
	file, err := store.Options{}.WithFS(fs).Files().Create(at)
	if err != nil {
		t.Fatal(err)
	}
	_, err = file.Write(raw)
	if err := errors.Join(err, file.Close()); err != nil {
		t.Fatal(err)
	}
}

// flipped is a copy of the disk with one byte changed, in every file that is a link to the same bytes.
func (n *hurtNode) flipped(at string, offset int) vfs.FS {
	n.t.Helper()
	fs := vfs.NewMem()
	if _, err := vfs.Clone(n.disk, fs, "/", "/"); err != nil {
		n.t.Fatal(err)
	}
	whole := readOn(n.t, fs, at)
	changed := bytes.Clone(whole)
	changed[offset] ^= 0x20
	for _, other := range n.files("/") {
		if other != at && (path.Base(other) != path.Base(at) || !store.IsTable(at) || !bytes.Equal(readOn(n.t, fs, other), whole)) {
			continue
		}
		writeOn(n.t, fs, other, changed)
	}
	return fs
}

// start follows a node's startup sequence: it opens and loads the machine, then replays the log from the newest
// snapshot.
func (n *hurtNode) start(fs vfs.FS) (m *StateMachine, err error) {
	defer func() {
		if p := recover(); p != nil {
			fatal, ok := p.(*fatalError)
			if !ok {
				panic(p)
			}
			err = fatal
		}
	}()
	m, err = Open(Config{Dir: "/node", Store: store.Options{CacheBytes: 1 << 20, MemTableBytes: 1 << 20}.WithFS(fs)})
	if err != nil {
		return nil, err
	}
	m.Load()
	if err := m.BeforeStart(n.first, uint64(len(n.log)), m.Snapshots()); err != nil {
		return m, err
	}
	list, err := m.Snapshots().List()
	var from uint64
	if len(list) > 0 {
		from = list[0].Index
	}
	if err != nil || from+1 < n.first {
		return m, errors.Join(err, errors.New("the log was cut off, and no snapshot is listed"))
	}
	m.ApplyBatch(n.log[from:])
	return m, nil
}

// offsetsOf returns the offsets at which a file is corrupted: both ends, and some in between.
func offsetsOf(size int) (list []int) {
	for part := range 7 {
		list = append(list, part*size/7)
	}
	return append(list, size-1, size-min(size, 30))
}

// TestScenario_AFlippedByteAnywhere corrupts one byte in each of a node's files in turn. The node must start, return
// correct data or an error, report the damage, and be intact after it adopts another node's store.
func TestScenario_AFlippedByteAnywhere(t *testing.T) {
	n := newHurtNode(t, 3)
	outcomes := map[string]int{}
	for _, at := range n.files("/node") {
		size := len(readOn(t, n.disk, at))
		if size == 0 {
			continue
		}
		for _, offset := range offsetsOf(size) {
			t.Run(fmt.Sprintf("%s/%d", strings.ReplaceAll(at[1:], "/", ":"), offset), func(t *testing.T) {
				m, err := n.start(n.flipped(at, offset))
				if err != nil {
					t.Fatalf("it does not start: %v", err)
				}
				defer m.Close()
				outcomes[n.look(t, m)]++
			})
		}
	}
	t.Logf("%v", outcomes)
	if outcomes["whole"] == 0 || outcomes["damaged"]+outcomes["blind"] == 0 {
		t.Errorf("some bytes must count, and some not: %v", outcomes)
	}
}

// look reads all data from a machine with a corrupt file, repairs the machine if it reports damage, and compares it
// with a healthy one.
func (n *hurtNode) look(t *testing.T, m *StateMachine) string {
	t.Helper()
	if m.Applied() != n.m.Applied() {
		t.Fatalf("it is at %d of %d", m.Applied(), n.m.Applied())
	}
	outcome := "whole"
	for _, tenant := range m.Registry().Tenants() {
		g, err := m.Graph(tenant.ID, 0)
		want, wanted := n.m.Graph(tenant.ID, 0)
		switch {
		case wanted != nil:
			t.Fatal(wanted)
		case errors.Is(err, ErrDamaged):
			outcome = "damaged"
		case err != nil:
			t.Errorf("tenant %s: %v", tenant.ID, err)
		case g.Meta().Digest != want.Meta().Digest:
			t.Errorf("tenant %s: other data than was written", tenant.ID)
		}
	}
	switch why := m.Recovery().StoreDamage(); {
	case why == nil && outcome != "whole":
		t.Error("a database is damaged, and no file is")
	case why == nil:
		same(t, n.m, m)
		return outcome
	}
	if m.StoreUnreadable() != nil {
		outcome = "blind"
		if m.Registry().ClusterReady() || m.AppliedTerm() != 0 {
			t.Error("a blind machine lets somebody in, or leads")
		}
	}
	select {
	case <-m.Integrity().Damaged():
	default:
		t.Error("nobody is told")
	}
	if err := m.Recovery().Adopt(t.Context(), bytes.NewReader(n.snapshotBytes()), nil, n.entries); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(m.StoreUnreadable(), m.Recovery().StoreDamage()); err != nil {
		t.Errorf("after it has another store: %v", err)
	}
	same(t, n.m, m)
	return outcome
}

// TestScenario_NothingIsLeftOfTheStore: both the store and the snapshot are unreadable. In a cluster the node starts
// and skips entries, even if it is killed again before it has a replacement store. A single node reports the damage and
// preserves the files.
func TestScenario_NothingIsLeftOfTheStore(t *testing.T) {
	n := newHurtNode(t, 3)
	disk := n.allFlipped()
	for range 3 {
		m, err := n.start(disk)
		if err != nil {
			t.Fatal(err)
		}
		if m.StoreUnreadable() == nil || m.Applied() != n.m.Applied() {
			t.Fatalf("it holds something at %d: %v", m.Applied(), m.StoreUnreadable())
		}
		if _, err := m.Recovery().Stream(); err == nil {
			t.Fatal("a blind machine streams its store")
		}
		begun, err := m.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		sink, err := m.Snapshots().Create(1, m.Applied(), 1, hraft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := begun.Persist(sink); err == nil {
			t.Fatal("a blind machine makes a snapshot")
		}
		if err := errors.Join(sink.Cancel(), m.Close()); err != nil {
			t.Fatal(err)
		}
	}
	m, err := n.start(disk)
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	if got := n.look(t, m); got != "blind" {
		t.Errorf("it was %s", got)
	}
	take(t, m)
	if aside, err := m.live.Aside(); err != nil || aside != "" {
		t.Errorf("the damaged store is still there when another one is whole: %s, %v", aside, err)
	}
}

// TestScenario_NothingIsLeftOfTheOnlyStore: the store is rebuilt from the log if that was never truncated. Otherwise
// the node reports the damage and preserves the files.
func TestScenario_NothingIsLeftOfTheOnlyStore(t *testing.T) {
	single := newHurtNode(t, 1)
	disk := single.allFlipped()
	for range 2 {
		m, err := single.start(disk)
		if err == nil || !strings.Contains(err.Error(), "nexus backup restore") || !strings.Contains(err.Error(), ".sst") {
			t.Fatalf("a node alone: %v", err)
		}
		if aside, err := m.live.Aside(); err != nil || aside == "" {
			t.Errorf("the damaged store is gone: %v", err)
		}
		if err := m.Close(); err != nil {
			t.Fatal(err)
		}
	}
	single.first = 1
	m, err := single.start(disk)
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	same(t, single.m, m)
	take(t, m)
	names, err := store.Options{}.WithFS(disk).Files().List("/node/snapshots")
	if err != nil || len(names) != 1 || strings.HasPrefix(names[0], "damaged-") {
		t.Errorf("when another snapshot is made there are %v (%v)", names, err)
	}
}

// TestScenario_ApplyMeetsADamagedSystemSpace: an idempotency record is unreadable when its request is retried. This
// node cannot apply the entry as the others do, but must keep running.
func TestScenario_ApplyMeetsADamagedSystemSpace(t *testing.T) {
	n := newHurtNode(t, 3)
	noise := rand.NewChaCha8([32]byte{1}) // each record gets its own block in the store
	for i := range 60 {
		c := n.keptWrite(n.other, fmt.Sprint("request-", i), 1)
		c.Rows = make([]byte, 4000)
		if _, err := noise.Read(c.Rows); err != nil {
			t.Fatal(err)
		}
		n.must(c)
	}
	m := openMachine(t, n.disk)
	m.ApplyBatch(n.log)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	n.apply(n.keptWrite(n.other, "request-30", 1))
	again := n.log[len(n.log)-1]
	n.damageUntilMet(t, "Apply", again.Index-1, func(m *StateMachine) { m.Apply(again) })
	n.damageUntilMet(t, "a look-up", again.Index-1, func(m *StateMachine) {
		if _, found := m.IdempotencyRecord(n.other, "request-30"); !found {
			t.Error("a record that cannot be read looks like an unused key")
		}
		if m.StoreUnreadable() != nil {
			m.Apply(again)
		}
	})
}

// damageUntilMet flips one byte of the store after the other, until a machine at an index finds it unreadable in use.
func (n *hurtNode) damageUntilMet(t *testing.T, what string, index uint64, use func(*StateMachine)) {
	met := false
	for _, at := range n.files("/node/store-1") {
		size := len(readOn(t, n.disk, at))
		for offset := 0; store.IsTable(at) && offset < size && !met; offset += 1000 {
			m, err := openLoaded(Config{Dir: "/node", Store: store.Options{}.WithFS(n.flipped(at, offset))})
			if err != nil {
				t.Fatal(err)
			}
			if m.Applied() == index && m.StoreUnreadable() == nil {
				use(m)
				if met = m.StoreUnreadable() != nil; met {
					n.look(t, m)
				}
			}
			if err := m.Close(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if !met {
		t.Errorf("%s has met no damaged byte", what)
	}
}

// TestSnapshot_ADamagedOneGoesToNobody: a corrupt snapshot is detected before it is sent to a follower, and the machine
// checks whether its live store has the same corruption.
func TestSnapshot_ADamagedOneGoesToNobody(t *testing.T) {
	n := newHurtNode(t, 3)
	list, err := store.Options{}.WithFS(n.disk).Files().List("/node/snapshots")
	if err != nil || len(list) != 1 {
		t.Fatalf("%v, %v", list, err)
	}
	for _, at := range n.files("/node/snapshots/" + list[0] + "/store") {
		raw := readOn(t, n.disk, at)
		if len(raw) == 0 {
			continue
		}
		for _, linked := range []bool{false, true} {
			fs := n.flipped(at, len(raw)*2/3)
			if !linked {
				for _, other := range n.files("/node/store-1") {
					writeOn(t, fs, other, readOn(t, n.disk, other))
				}
			}
			m := openMachine(t, fs)
			for m.SnapshotDamaged() {
				t.Error("it is known before anybody looked")
			}
			_, source, err := m.Snapshots().Open(list[0])
			if err != nil {
				t.Fatal(err)
			}
			_, err = io.Copy(io.Discard, source)
			if !errors.Is(err, snapshot.ErrCorrupt) || !m.SnapshotDamaged() {
				t.Errorf("%s was streamed: %v", at, err)
			}
			own := path.Join("/node/store-1", path.Base(at))
			shared := linked && store.IsTable(at) && slices.Contains(n.files("/node/store-1"), own)
			replaced := shared && !(store.Options{}).WithFS(fs).Files().Exists(own) // by a compaction that has not needed the damaged block
			if damage := m.Recovery().StoreDamage(); (damage != nil) != shared && !replaced {
				t.Errorf("%s, linked %v: the store's damage is %v", at, linked, damage)
			}
			if err := errors.Join(source.Close(), m.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestBeforeStart_WithoutItsSnapshotALogThatWasCutOffIsRefused: a truncated log without its snapshot gives an error,
// because hashicorp/raft would panic on it.
func TestBeforeStart_WithoutItsSnapshotALogThatWasCutOffIsRefused(t *testing.T) {
	r := newRig(t)
	if err := r.m.BeforeStart(2, r.m.Applied(), r.m.Snapshots()); err == nil || !strings.Contains(err.Error(), "nexus cluster remove") {
		t.Errorf("%v", err)
	}
}

// TestScenario_ACompactionMeetsDamage: corruption found by a compaction cannot be attributed to a database. Databases
// in memory keep serving reads and writes, and the whole store is replaced.
func TestScenario_ACompactionMeetsDamage(t *testing.T) {
	n := newHurtNode(t, 3)
	m, err := n.start(n.flippedIn(n.other, n.tenant))
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	for m.Recovery().StoreDamage() == nil { // a compaction may be under way already
		n.must(n.write(n.tenant, 0, create(3, 0)))
		m.Apply(n.log[len(n.log)-1])
		if err := m.store.Flush(); err != nil {
			t.Fatal(err)
		}
	}
	if m.StoreUnreadable() != nil || m.Lost() {
		t.Fatalf("%v", m.StoreUnreadable())
	}
	n.must(n.write(n.tenant, 0, create(3, 0)))
	m.Apply(n.log[len(n.log)-1])
	if got := n.look(t, m); got == "blind" {
		t.Error("it was blind")
	}
}

// flippedIn is a copy of the disk on which one tenant's records are damaged, and another's are not.
func (n *hurtNode) flippedIn(hurt, whole tenancy.ID) vfs.FS {
	n.t.Helper()
	for _, at := range n.files("/node/store-1") {
		for offset := 0; store.IsTable(at) && offset < len(readOn(n.t, n.disk, at)); offset += 200 {
			m, err := n.start(n.flipped(at, offset))
			if err != nil {
				n.t.Fatal(err)
			}
			_, first := m.Graph(hurt, 0)
			_, second := m.Graph(whole, 0)
			if err := m.Close(); err != nil {
				n.t.Fatal(err)
			}
			if errors.Is(first, ErrDamaged) && second == nil {
				return n.flipped(at, offset)
			}
		}
	}
	n.t.Fatal("no byte damages that database alone")
	return nil
}
