//go:build system

package chaos

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/cluster/hosts"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const (
	faultWriters = 4
	// faultsPerTenant is after how many faults the writes are counted and deleted, so that starts do not get slower.
	faultsPerTenant = 25
	// faultTimeout bounds one fault with its recovery.
	faultTimeout = 2 * time.Minute
)

// hostFault is a kind of fault. inject ends it too; the variable says how often it happens.
type hostFault struct {
	name, variable string
	byDefault      int
	inject         func(*faulted, *cluster.Node)
}

var hostFaults = []hostFault{
	{"kills of all nodes", "NEXUS_KILLS_ALL", 2, func(f *faulted, _ *cluster.Node) { f.kill(f.c.Nodes...) }},
	{"kills of one node", "NEXUS_KILLS_ONE", 6, func(f *faulted, n *cluster.Node) { f.kill(n) }},
	{"full disks", "NEXUS_FULL_DISKS", 2, (*faulted).fillDisk},
	{"one-way cuts", "NEXUS_CUTS", 4, (*faulted).cut},
	{"delays", "NEXUS_DELAYS", 1, (*faulted).delay},
	{"damaged disks", "NEXUS_DAMAGED_DISKS", 1, (*faulted).damage},
	{"folders put back", "NEXUS_OLD_FOLDERS", 1, (*faulted).putBack},
}

// faulted is a cluster under writers.
type faulted struct {
	*recorder
	t      *testing.T
	ctx    context.Context // of the current fault
	random *mathrand.Rand
	took   map[string]time.Duration // by kind
	total  int64                    // acknowledged writes that were found once on every node
}

// TestHosts_Faults injects faults in random order, half of them into the leader, and looks for every write on every node.
func TestHosts_Faults(t *testing.T) {
	cluster.OnHosts(t, cluster.Options{}, func(c *cluster.Cluster) {
		f := newFaulted(t, c)
		var plan []hostFault
		for _, kind := range hostFaults {
			plan = append(plan, slices.Repeat([]hostFault{kind}, kind.count(t))...)
		}
		f.random.Shuffle(len(plan), func(i, j int) { plan[i], plan[j] = plan[j], plan[i] })
		done := 0
		for part := range slices.Chunk(plan, faultsPerTenant) {
			f.underWriters(part...)
			done += len(part)
			t.Logf("%d of %d faults: %d acknowledged writes, none lost or doubled", done, len(plan), f.total)
		}
		for _, kind := range hostFaults {
			t.Logf("| %s | %d | %.1f s each |", kind.name, kind.count(t), f.took[kind.name].Seconds()/float64(max(1, kind.count(t))))
		}
	})
}

func (h hostFault) count(t *testing.T) int {
	text := os.Getenv(h.variable)
	if text == "" {
		return h.byDefault
	}
	count, err := strconv.ParseUint(text, 10, 20)
	if err != nil {
		t.Fatalf("%s: %v", h.variable, err)
	}
	return int(count)
}

func newFaulted(t *testing.T, c *cluster.Cluster) *faulted {
	return &faulted{recorder: &recorder{c: c}, t: t, ctx: cluster.Within(t, faultTimeout), random: seed.Rand(t), took: map[string]time.Duration{}}
}

func (f *faulted) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// underWriters injects faults while a new tenant is written, and fails the test with the counts of lost and doubled writes.
func (f *faulted) underWriters(faults ...hostFault) {
	owner := tenant(f.t, f.ctx, f.c, rand.Text())
	f.recorder = newRecorder(f.c, owner.Client, func(writer int) bool { return writer%2 == 0 })
	f.rewrite()
	finish := f.start(f.t.Context(), faultWriters)
	for _, fault := range faults {
		began := time.Now()
		f.ctx = cluster.Within(f.t, faultTimeout)
		fault.inject(f, victim(f.t, f.ctx, f.c, f.random.IntN(2) == 0))
		f.must(f.c.Ready(f.ctx))
		f.must(f.flows(f.ctx))
		f.took[fault.name] += time.Since(began)
	}
	f.must(finish())
	f.must(f.verify(f.ctx))
	agree(f.t, f.c, owner.ID)
	f.total += f.acknowledged.Load()
	f.must(f.c.Client(f.c.Operator).Call(f.ctx, http.MethodDelete, f.c.Nodes[0], "/admin/tenants/"+owner.ID, nil, nil))
}

// await waits until the leader's status fulfils a condition.
func (f *faulted) await(what string, holds func(cluster.Status) bool) {
	f.t.Helper()
	f.must(cluster.Until(f.ctx, what, func() (bool, error) {
		leader, err := f.c.Leader(f.ctx)
		if err != nil {
			return false, err
		}
		status, err := f.c.Status(f.ctx, leader)
		return err == nil && holds(status), f.c.Died()
	}))
}

func (f *faulted) awaitHealth() {
	f.t.Helper()
	f.await("a healthy cluster", func(s cluster.Status) bool { return s.Condition == "healthy" })
}

func (f *faulted) kill(victims ...*cluster.Node) {
	f.must(parallel(f.ctx, len(victims), func(_ context.Context, i int) error { return victims[i].Kill() }))
	for _, n := range victims {
		f.must(n.Start())
	}
}

// rewrite replaces a text by another of the same size: no growth, but more log than a full disk has room for.
func (f *faulted) rewrite() {
	_, err := persist(f.ctx, f.c, f.k, cluster.Query{Text: "MERGE (p:Pad) SET p.text = $text", Key: rand.Text(), TimeoutMs: writeTimeoutMs,
		Parameters: map[string]any{"text": strings.Repeat(rand.Text(), 12_000)}}, 0)
	f.must(err)
}

// fillDisk takes all room, the reserve too. The node must be named, and go on without a restart.
func (f *faulted) fillDisk(n *cluster.Node) {
	// A new operator's key makes the store write within a second. Without it, only the log meets the full disk.
	_ = f.c.Client(f.c.Operator).Call(f.ctx, http.MethodPost, n, "/admin/keys", map[string]string{"role": "operator", "name": "flush"}, nil)
	f.await("the full disk of "+n.Name+" in the status", func(s cluster.Status) bool {
		f.must(n.Disk.Fill())
		return s.Tolerated == 0 && strings.Contains(s.Next, n.Name+" has a full disk")
	})
	f.rewrite()
	f.must(cluster.Until(f.ctx, "growth to be refused by name", func() (bool, error) {
		answer, _, err := f.k.Cypher(f.ctx, victim(f.t, f.ctx, f.c, true), cluster.Query{Text: "CREATE (:Growth)", TimeoutMs: writeTimeoutMs})
		return err == nil && answer.Problem != nil && strings.HasPrefix(answer.Problem.Detail, "disk: node "+n.Name), n.Disk.Fill()
	}))
	f.must(n.Disk.Free())
	f.awaitHealth()
}

// cut drops what a node sends or what it receives, or only the connections that others open to it, until the status
// shows it and the others have taken a write.
func (f *faulted) cut(n *cluster.Node) {
	way := f.random.IntN(3)
	for _, other := range f.c.Nodes {
		if way == 0 {
			f.c.Network.Break(n.Host, other.Host, hosts.Fault{Drop: true})
		} else {
			f.c.Network.Break(other.Host, n.Host, hosts.Fault{Drop: way == 1, DropPort: cluster.PeerPort})
		}
	}
	f.must(cluster.Until(f.ctx, "the cut of "+n.Name+" in the status", func() (bool, error) {
		other := f.c.Nodes[(slices.Index(f.c.Nodes, n)+1)%len(f.c.Nodes)]
		status, err := f.c.Status(f.ctx, other)
		return err == nil && status.Condition == "degraded" && status.Tolerated == 0, f.c.Died()
	}))
	f.must(cluster.Until(f.ctx, "a write during the cut", func() (bool, error) {
		w := written{faultWriters, f.random.Int()}
		q := cluster.Query{Text: fmt.Sprintf("CREATE (:Written {writer: %d, sequence: %d})", w.writer, w.sequence), TimeoutMs: writeTimeoutMs}
		known, err := once(f.ctx, f.c, f.k, q, slices.Index(f.c.Nodes, victim(f.t, f.ctx, f.c, true)))
		f.note(w, known, 0)
		return known.outcome == cluster.Done, err
	}))
	f.c.Network.Heal()
	f.awaitHealth()
}

// delay holds back what a node sends, at times for longer than a leader's lease.
func (f *faulted) delay(n *cluster.Node) {
	for _, other := range f.c.Nodes {
		f.c.Network.Break(n.Host, other.Host, hosts.Fault{Delay: time.Duration(20+f.random.IntN(380)) * time.Millisecond})
	}
	f.must(f.flows(f.ctx))
	f.c.Network.Heal()
}

// damage changes a byte in every table of a node's store, and waits until the node has a sound one again.
func (f *faulted) damage(n *cluster.Node) {
	f.must(n.Stop(f.ctx))
	changeFiles(f.t, filesOf(f.t, n, "", ".sst"), f.random.Float64())
	f.must(errors.Join(n.Start(), f.c.Ready(f.ctx)))
	f.awaitOutput(`ok +recount +`+n.Name, "doctor")
}

// putBack starts a node on an older copy of its folder, which must be refused, and then on the right one.
func (f *faulted) putBack(n *cluster.Node) {
	older, newer := f.t.TempDir(), f.t.TempDir()
	f.must(errors.Join(n.Stop(f.ctx), replaceFolder(older, n.Dir)))
	f.must(errors.Join(n.Start(), f.c.Ready(f.ctx), f.flows(f.ctx)))
	f.must(errors.Join(n.Stop(f.ctx), replaceFolder(newer, n.Dir)))
	f.must(errors.Join(replaceFolder(n.Dir, older), n.Start()))
	code, err := n.AwaitEnd(f.ctx)
	f.must(err)
	if told, err := n.Logged("is an older copy"); code == 0 || !told {
		f.t.Fatalf("%s ended with %d, and did not refuse the older copy (%v)", n.Name, code, err)
	}
	f.must(errors.Join(replaceFolder(n.Dir, newer), n.Start()))
}

// replaceFolder gives a folder, which may be a disk's, the content of another.
func replaceFolder(dir, from string) error {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
	}
	return errors.Join(err, os.CopyFS(dir, os.DirFS(from)))
}
