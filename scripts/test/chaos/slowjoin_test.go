//go:build system

package chaos

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/rafttest"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const documentBytes = 1_000_000

// TestJoin_TakesOneSnapshotOverASlowLink: a node joins a store of 2 GB while a client writes. Its link gets two bytes of credit for
// each byte written, so the result does not depend on the machine's speed. TestCatchUp_* in package virtual is the small form.
func TestJoin_TakesOneSnapshotOverASlowLink(t *testing.T) {
	if !cluster.Full() {
		t.Skip("SKIPPED: takes minutes and 16 GB of disk; make chaos runs it")
	}
	const tenants, documents = 64, 32
	c := cluster.New(t, cluster.Options{Nodes: 2, Spare: 1, Env: []string{"NEXUS_MEMORY_BUDGET=256MiB", "NEXUS_RAFT_TIMEOUT_FACTOR=4"}})
	ctx := cluster.Within(t, 30*time.Minute)
	var writer *cluster.Tenant
	for i := range tenants {
		writer = tenant(t, ctx, c, fmt.Sprint("tenant", i))
		for range documents {
			writeDocument(t, ctx, c, writer, "CREATE (:Document {text: $text})")
		}
	}
	link := startCreditLink(t)
	joined, err := c.Add(ctx, "NEXUS_PEER_LISTEN="+link.to, "NEXUS_PEER_ADVERTISE="+link.from, "NEXUS_LOG_LEVEL=debug")
	if err != nil {
		t.Fatal(err)
	}
	installs := func() int {
		log, _ := os.ReadFile(filepath.Join(c.Dir, joined.Name+".log")) // without it the count is wrong
		return strings.Count(string(log), "Installed remote snapshot")
	}
	began, written := time.Now(), 0
	for votes := false; !votes && installs() < 2; {
		for range 20 {
			writeDocument(t, ctx, c, writer, "MERGE (s:State) SET s.text = $text")
			link.grant(ctx, 2*documentBytes)
			written++
		}
		if status, err := c.Status(ctx, c.Nodes[0]); err == nil && len(status.Nodes) == len(c.Nodes) {
			m := status.Nodes[len(c.Nodes)-1]
			if votes = m.Role == "voter" && m.State == "alive" && m.Behind < 20; written%200 == 0 {
				t.Logf("%v, %d MB written: %s %s", time.Since(began).Round(time.Second), written, m.Name, m.Note)
			}
		}
	}
	t.Logf("%d snapshots in %v; %d MB written, %d MB carried", installs(), time.Since(began).Round(time.Second), written, link.carried.Load()/1e6)
	if installs() != 1 || link.carried.Load() < tenants*documents*documentBytes {
		t.Fatal("want one snapshot, over the link")
	}
	link.credit.Store(unlimitedCredit)
	if _, err := c.Agree(ctx); err != nil {
		t.Fatal(err)
	}
}

// writeDocument runs a query with a string that does not compress, until it succeeds.
func writeDocument(t *testing.T, ctx context.Context, c *cluster.Cluster, writer *cluster.Tenant, query string) {
	random := make([]byte, documentBytes/4*3)
	rand.Read(random)
	q := cluster.Query{Text: query, Parameters: map[string]any{"text": base64.StdEncoding.EncodeToString(random)}}
	err := cluster.Until(ctx, "a write", func() (bool, error) {
		_, outcome, _ := writer.Client.Cypher(ctx, c.Nodes[0], q)
		return outcome == cluster.Done, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

const (
	// maxCredit is what an idle link may save up.
	maxCredit       = 8 * documentBytes
	unlimitedCredit = 1 << 60
)

// creditLink relays connections from one address to another. In that direction it carries only as much as it was granted.
type creditLink struct {
	from, to        string
	credit, carried atomic.Int64
}

func startCreditLink(t *testing.T) *creditLink {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := &creditLink{from: listener.Addr().String(), to: rafttest.ReservePorts(t)}
	var running sync.WaitGroup
	t.Cleanup(func() {
		_ = listener.Close()
		running.Wait()
	})
	running.Go(func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			running.Go(func() { l.relay(t.Context(), near) })
		}
	})
	return l
}

// grant adds credit, and gives the link a moment to use it.
func (l *creditLink) grant(ctx context.Context, sizeBytes int64) {
	if l.credit.Load() < maxCredit {
		l.credit.Add(sizeBytes)
	}
	ctx, cancel := context.WithTimeout(ctx, 250*time.Millisecond)
	defer cancel()
	_ = cluster.Until(ctx, "a busy link", func() (bool, error) { return l.credit.Load() < maxCredit, nil })
}

func (l *creditLink) relay(ctx context.Context, near net.Conn) {
	defer near.Close()
	far, err := net.Dial("tcp", l.to)
	if err != nil {
		return
	}
	var back sync.WaitGroup
	defer back.Wait()
	defer far.Close()
	defer context.AfterFunc(ctx, func() { _ = far.Close() })()
	back.Go(func() {
		_, _ = io.Copy(near, far)
		_ = near.Close()
	})
	for buffer := make([]byte, 256<<10); err == nil; {
		var n int
		if n, err = near.Read(buffer); n > 4<<10 { // heartbeats do not wait
			err = cluster.Until(ctx, "credit", func() (bool, error) { return l.credit.Load() > 0, nil })
		}
		l.credit.Add(-int64(n))
		l.carried.Add(int64(n))
		if err == nil {
			_, err = far.Write(buffer[:n])
		}
	}
}
