package raft

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/proposer"
	"github.com/hivellm/nexus/tenancy"
)

const testTimeMs = 1_800_000_000_000

// onRealMachine makes a node use the real state machine, stored in the node's data directory.
func (c *harness) onRealMachine(node *testNode) *fsm.StateMachine {
	c.t.Helper()
	machine, err := fsm.Open(fsm.Config{Dir: filepath.Join(node.config.DataDir, "machine"), ClusterID: testCluster})
	if err != nil {
		c.t.Fatal(err)
	}
	go machine.Load()
	c.t.Cleanup(func() {
		if err := machine.Close(); err != nil {
			c.t.Error(err)
		}
	})
	encode := func(cmd command.Command) []byte {
		encoded, err := command.Encode(cmd)
		if err != nil {
			panic(err)
		}
		return encoded
	}
	header := func(term uint64) command.Header { return command.Header{Term: term, TimeMs: testTimeMs} }
	node.config.Snapshots, node.config.BeforeStart, node.config.Pack = machine.Snapshots(), machine.BeforeStart, command.Pack
	node.config.TermStart = func(term uint64) []byte {
		return encode(&command.TermStart{Header: header(term), NodeID: node.config.NodeID})
	}
	node.config.ClusterInit = func(term uint64, level uint32) []byte {
		operator := tenancy.KeyRecord{ID: "00000000000000op", Kind: tenancy.KeyOperator, Role: tenancy.RoleOperator,
			Name: "operator", AuthVersion: 1, CreatedAtMs: testTimeMs, SecretSHA256: tenancy.SecretHash{1}}
		return encode(&command.ClusterInit{Header: header(term), ClusterID: testCluster, OperatorKey: operator, FeatureLevel: level})
	}
	c.startOn(node, machine)
	return machine
}

// createTenant proposes a tenant until it is applied.
func (c *harness) createTenant(name string) uint64 {
	c.t.Helper()
	var index uint64
	wait(c.t, "a tenant to be made", func() bool {
		leader := c.leader()
		term, _ := leader.Leadership()
		plan, limits, err := tenancy.ResolveLimits("free", tenancy.Limits{})
		if err != nil {
			c.t.Fatal(err)
		}
		encoded, err := command.Encode(&command.CreateTenant{Header: command.Header{Term: term, TimeMs: testTimeMs}, Name: name, Plan: plan, Limits: limits})
		if err != nil {
			c.t.Fatal(err)
		}
		outcome := leader.Propose(testContext(c.t), encoded, term).Wait(testContext(c.t))
		if outcome.Kind != proposer.Applied {
			return false
		}
		if result := outcome.Result.(fsm.Result); result.Err != nil && !errors.Is(result.Err, fsm.ErrTenantExists) {
			c.t.Fatalf("tenant %s: %v", name, result.Err)
		}
		index = outcome.Index
		return true
	})
	return index
}

// TestMachine_OnThreeNodes runs the real state machine on a cluster: a term begins, commands are applied, a node that
// was down gets a snapshot, and a node restarts.
func TestMachine_OnThreeNodes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	machines := map[*testNode]*fsm.StateMachine{}
	for _, node := range c.nodes {
		machines[node] = c.onRealMachine(node)
	}
	c.createTenant("first")
	away := c.follower()
	c.links.isolate(away.config.NodeID)
	var missed uint64
	for i := range 20 {
		missed = c.createTenant(fmt.Sprintf("while away %d", i))
	}
	for _, node := range c.nodes { // both compact their logs, since either may lead when the third returns
		if node == away {
			continue
		}
		settings := node.engine.Raft().ReloadableConfig()
		settings.TrailingLogs = 1
		if err := errors.Join(node.WaitApplied(testContext(t), missed), node.engine.Raft().ReloadConfig(settings)); err != nil {
			t.Fatal(err)
		}
		if err := node.engine.Raft().Snapshot().Error(); err != nil {
			t.Fatal(err)
		}
	}
	c.links.heal(away.config.NodeID)
	last := c.createTenant("last")
	if err := away.WaitApplied(testContext(t), last); err != nil {
		t.Fatal(err)
	}
	if list, err := away.config.Snapshots.List(); err != nil || len(list) == 0 {
		t.Fatalf("the node that was down caught up without a snapshot: %v, %v", list, err)
	}
	c.sameTenants(machines, last, 22)
	restarted := c.follower()
	if err := restarted.Close(); err != nil {
		t.Fatal(err)
	}
	c.startOn(restarted, machines[restarted])
	c.sameTenants(machines, c.createTenant("after a restart"), 23)
}

// sameTenants checks that all machines have the same tenants at an index.
func (c *harness) sameTenants(machines map[*testNode]*fsm.StateMachine, index uint64, count int) {
	c.t.Helper()
	var want []tenancy.Account
	for node, machine := range machines {
		if err := node.WaitApplied(testContext(c.t), index); err != nil {
			c.t.Fatal(err)
		}
		machine.AwaitLoad()
		got := machine.Registry().Tenants()
		if len(got) != count || (want != nil && !reflect.DeepEqual(got, want)) {
			c.t.Fatalf("node %s has %d tenants, want the same %d as the other nodes", node.config.NodeID, len(got), count)
		}
		want = got
	}
}

// startOn starts a node on a machine.
func (c *harness) startOn(node *testNode, machine Machine) {
	c.t.Helper()
	started, err := Open(context.Background(), node.config, machine)
	if err != nil {
		c.t.Fatal(err)
	}
	c.started(node, started)
}

// started records a node that was started, and closes it at the end of the test.
func (c *harness) started(node *testNode, started *Node) {
	node.Node = started
	c.links.mu.Lock()
	c.links.nodes[node.config.NodeID] = started
	c.links.mu.Unlock()
	c.t.Cleanup(func() {
		if err := started.Close(); err != nil {
			c.t.Errorf("close %s: %v", node.config.NodeID, err)
		}
	})
}
