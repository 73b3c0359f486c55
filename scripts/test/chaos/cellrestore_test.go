//go:build system

package chaos

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// operator runs commands against cells of one node.
type operator struct {
	t    *testing.T
	ctx  context.Context
	home *cluster.Cluster
}

// try runs a command at a node with the home's key, and returns what it prints.
func (o *operator) try(n *cluster.Node, input string, arguments ...string) (string, error) {
	command := exec.CommandContext(o.ctx, o.home.Binary(), append(arguments, "--addr", n.HTTP)...)
	var notes strings.Builder
	command.Env, command.Stdin, command.Stderr = []string{"NEXUS_API_KEY=" + o.home.Operator}, strings.NewReader(input), &notes
	out, err := command.Output()
	if err != nil {
		return string(out), fmt.Errorf("nexus %s: %w: %s", strings.Join(arguments, " "), err, &notes)
	}
	return string(out) + notes.String(), nil
}

func (o *operator) run(n *cluster.Node, arguments ...string) string {
	o.t.Helper()
	out, err := o.try(n, "", arguments...)
	must(o.t, err)
	return out
}

// restore replaces a cell's node by one from a backup, on the next ports.
func (o *operator) restore(cell *cluster.Cluster, backup string) *cluster.Node {
	o.t.Helper()
	must(o.t, cell.Nodes[0].Kill())
	dir := filepath.Join(o.t.TempDir(), "restored")
	out := o.run(cell.Nodes[0], "backup", "restore", backup, "--data", dir, "--node", "n2="+cell.PeerAddress(2))
	if !strings.Contains(out, "nexus cell add") {
		o.t.Errorf("the restore does not say how a cell joins again: %s", out)
	}
	cell.Nodes[0] = cell.NodeIn(filepath.Join(dir, "n2"), 2)
	must(o.t, cell.Nodes[0].Start())
	must(o.t, cluster.Until(o.ctx, "a leader", func() (bool, error) { // it is not ready before it has joined
		_, err := o.try(cell.Nodes[0], "", "cluster", "limits")
		return err == nil, nil
	}))
	return cell.Nodes[0]
}

func (o *operator) rejoin(name string, cell *cluster.Node) {
	o.t.Helper()
	token, _, _ := strings.Cut(o.run(o.home.Nodes[0], "cell", "add", name, "--replace"), "\n")
	_, err := o.try(cell, token+"\n", "cell", "join")
	must(o.t, err)
}

// count waits until a tenant is served through a node, and returns its nodes.
func (o *operator) count(k *cluster.Client, n *cluster.Node) int64 {
	o.t.Helper()
	var answer *cluster.Answer
	var last error
	if err := cluster.Until(o.ctx, "an answer", func() (bool, error) {
		answer, last = runQuery(o.ctx, k, n, cluster.Query{Text: "MATCH (n) RETURN count(n)"})
		return last == nil, nil
	}); err != nil {
		o.t.Fatal(err, last)
	}
	count, err := answer.Int()
	must(o.t, err)
	return count
}

// TestCells_Restore uses the commands. A cell, and then the home, is restored from a backup that has a tenant which has moved away
// and was written to since.
func TestCells_Restore(t *testing.T) {
	home := cluster.New(t, cluster.Options{Nodes: 1, Spare: 1})
	ctx := cluster.Within(t, 2*time.Minute)
	o := &operator{t, ctx, home}
	stays, leaves := tenant(t, ctx, home, "stays"), tenant(t, ctx, home, "leaves")
	east, err := home.AddCell(ctx, "east")
	must(t, err)
	write := func(via *cluster.Node) { cluster.Ask(t, ctx, leaves.Client, via, cluster.Query{Text: "CREATE ()"}) }
	for _, name := range []string{"stays", "leaves"} {
		o.run(east.Nodes[0], "tenant", "move", name, "--to", "east")
	}
	write(home.Nodes[0])
	backups := t.TempDir()
	o.run(home.Nodes[0], "backup", "create", filepath.Join(backups, "east.nxb"), "--cell", "east")
	o.run(home.Nodes[0], "tenant", "move", "leaves")
	write(east.Nodes[0])

	restored := o.restore(east, filepath.Join(backups, "east.nxb"))
	if answer, outcome, _ := leaves.Cypher(ctx, restored, cluster.Query{Text: "MATCH (n) RETURN count(n)"}); outcome != cluster.Refused {
		t.Errorf("the restored cell serves before it has joined: %s", answer.Body)
	}
	o.rejoin("east", restored)
	if got := o.count(leaves.Client, restored); got != 2 || o.count(stays.Client, home.Nodes[0]) != 0 {
		t.Errorf("got %d nodes through the restored cell, want 2", got)
	}
	if list := o.run(restored, "tenant", "ls", "-o", "table"); strings.Count(list, "leaves") != 1 || strings.Count(list, "east\n") != 1 {
		t.Errorf("got the tenants\n%s", list)
	}

	o.run(restored, "backup", "create", filepath.Join(backups, "home.nxb"), "--cell", "home")
	o.run(restored, "tenant", "move", "leaves", "--to", "east")
	o.run(restored, "tenant", "create", "later", "--cell", "east")
	write(restored)
	o.restore(home, filepath.Join(backups, "home.nxb"))
	write(restored)
	o.rejoin("east", restored)
	if got := o.count(leaves.Client, home.Nodes[0]); got != 4 {
		t.Errorf("got %d nodes through the restored home, want 4", got)
	}
	if out := o.run(home.Nodes[0], "tenant", "create", "newest"); !regexp.MustCompile(`"id": "t\d{13}"`).MatchString(out) || !strings.Contains(o.run(home.Nodes[0], "tenant", "show", "later"), `"t3"`) {
		t.Errorf("after t3, which the backup lacks, came %s", out)
	}

	o.run(home.Nodes[0], "cell", "drain", "east", "--wait")
	o.run(home.Nodes[0], "cell", "remove", "east")
	o.run(home.Nodes[0], "cell", "leave")
	if must(t, restored.Kill()); o.count(leaves.Client, home.Nodes[0]) != 4 || strings.Count(o.run(home.Nodes[0], "tenant", "ls"), `"id"`) != 4 {
		t.Error("the single cluster lacks a tenant")
	}
}
