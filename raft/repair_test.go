package raft

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/peer"
)

// damage flips a byte of every copy of a text in a node's log.
func (n *testNode) damage(t *testing.T, text string) {
	t.Helper()
	paths, _ := filepath.Glob(filepath.Join(n.config.DataDir, logstore.SegmentsName, "*.wal"))
	found := 0
	for _, path := range append(paths, filepath.Join(n.config.DataDir, logstore.FileName)) {
		found += damageFile(t, path, text)
	}
	if found == 0 {
		t.Fatalf("%q is not in the log", text)
	}
}

func damageFile(t *testing.T, path, text string) int {
	t.Helper()
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	content, err := os.ReadFile(file.Name())
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for at := 0; ; found++ {
		next := bytes.Index(content[at:], []byte(text))
		if next < 0 {
			break
		}
		at += next + 1
		if _, err := file.WriteAt([]byte{'#'}, int64(at)); err != nil {
			t.Fatal(err)
		}
	}
	return found
}

func TestLog_ADamagedEntryComesFromAnotherNode(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	var index uint64
	for i := range 20 {
		outcome := c.write(fmt.Sprintf("command number %d", i))
		if i == 7 {
			index = outcome.Index
		}
	}
	last := c.write("last")
	broken := c.follower()
	if err := broken.WaitApplied(testContext(t), last.Index); err != nil {
		t.Fatal(err)
	}

	// While the node runs, every reader gets the right entry.
	broken.damage(t, "command number 7")
	var entry hraft.Log
	if err := broken.store.GetLog(index, &entry); err != nil || !bytes.Contains(entry.Data, []byte("command number 7")) {
		t.Fatalf("entry %d: %q, %v; want command number 7", index, entry.Data, err)
	}

	// After a restart, its machine is rebuilt from the whole log.
	if err := broken.Close(); err != nil {
		t.Fatal(err)
	}
	broken.damage(t, "command number 7")
	broken.damage(t, "command number 8")
	broken.machine = newListMachine()
	c.start(broken)
	if err := broken.WaitApplied(testContext(t), last.Index); err != nil {
		t.Fatal(err)
	}
	if got, want := broken.machine.copyState().Commands, c.leader().machine.copyState().Commands; !slices.Equal(got, want) {
		t.Fatalf("applied commands %q, want %q", got, want)
	}
}

// TestLog_AsksAStartingNodeAgain asks a node whose port is open but which does not serve anything yet: it must
// be asked again. A node that answers that it has no copy must not.
func TestLog_AsksAStartingNodeAgain(t *testing.T) {
	t.Parallel()
	c := startAll(t, 2)
	asking, other := c.nodes[0], c.nodes[1]
	outcome := c.write("held by both")
	if err := other.WaitApplied(testContext(t), outcome.Index); err != nil {
		t.Fatal(err)
	}
	starting, err := peer.Listen(peer.ListenerConfig{Address: "127.0.0.1:0", Identity: identity(t, c.authority, "node-3")})
	if err != nil {
		t.Fatal(err)
	}
	defer starting.Close()
	addresses := []string{starting.Addr().String(), other.config.PeerListen}
	held, err := other.store.Entry(outcome.Index)
	if err != nil {
		t.Fatal(err)
	}
	term := held.Term
	if entry, silent := asking.repairer.Ask(testContext(t), logstore.Damage{Index: outcome.Index, Term: term + 1}, addresses); entry != nil || !slices.Equal(silent, addresses[:1]) {
		t.Fatalf("asked for an entry of another term: got %v, to ask again %v; want none, and %v", entry, silent, addresses[:1])
	}
	if entry, _ := asking.repairer.Ask(testContext(t), logstore.Damage{Index: outcome.Index, Term: term}, addresses); entry == nil || entry.Index != outcome.Index {
		t.Fatalf("got entry %v, want entry %d", entry, outcome.Index)
	}
}

func TestLog_ADamagedEntryThatNobodyElseHasStopsTheNode(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	node := c.nodes[0]
	outcome := c.write("the only copy")
	c.write("after it")
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	node.Node = nil
	node.damage(t, "the only copy")
	again, err := Open(context.Background(), node.config, newListMachine())
	if err == nil {
		_ = again.Close()
	}
	if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("entry %d of the raft log", outcome.Index)) || !strings.Contains(err.Error(), "nexus cluster remove node-1") {
		t.Fatalf("start with a damaged entry that nobody else has: error %v, want one that names the entry and the remedy", err)
	}

}

func TestLog_ADamagedEntryBehindASnapshotIsDropped(t *testing.T) {
	t.Parallel()
	c := startAll(t, 1)
	node := c.nodes[0]
	c.write("in the snapshot")
	c.write("too")
	if err := node.Compactor().Compact(); err != nil {
		t.Fatal(err)
	}
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	node.damage(t, "in the snapshot")
	c.start(node)
	c.write("after it")
	if commands := node.machine.copyState().Commands; !slices.Equal(commands, []string{"in the snapshot", "too", "after it"}) {
		t.Fatalf("applied commands %q, want those of the snapshot and the one after it", commands)
	}
}
