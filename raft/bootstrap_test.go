package raft

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/membership"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// refusal waits until a node says why it does not create a cluster.
func refusal(t *testing.T, node *testNode, want string) {
	t.Helper()
	wait(t, "a refusal that says "+want, func() bool {
		reason := node.BootstrapRefusal()
		return reason != nil && strings.Contains(reason.Error(), want)
	})
	if len(node.engine.Servers()) != 0 {
		t.Fatalf("node %s created a cluster; want none", node.config.NodeID)
	}
}

func TestBootstrap_RefusedWithAnotherSecret(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.nodes[2].config.ClusterSecret = []byte("another secret")
	for _, node := range c.nodes {
		c.start(node)
	}
	for _, node := range c.nodes {
		refusal(t, node, "does not hold this cluster's secret")
	}
}

func TestBootstrap_WaitsForAMissingPeer(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.start(c.nodes[0])
	c.start(c.nodes[1])
	refusal(t, c.nodes[0], "bootstrap is waiting for")
	c.start(c.nodes[2])
	c.leader()
	wait(t, "the refusal to be gone", func() bool { return c.nodes[2].BootstrapRefusal() == nil })
}

func TestBootstrap_RefusedWithANodeThatIsNotEmpty(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	c.nodes[1].machine.state.Applied = 7
	c.start(c.nodes[0])
	c.start(c.nodes[1])
	refusal(t, c.nodes[0], "already has data")
}

func TestOpen_RefusesForeignFiles(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	node := c.nodes[0]
	for name, change := range map[string]struct {
		change func(*Config)
		want   string
	}{
		"certificate of another node": {func(cfg *Config) { cfg.TLS = identity(t, c.authority, "other") }, "peer certificate belongs to"},
		"another cluster id":          {func(cfg *Config) { cfg.ClusterID = "foreign" }, "peer certificate belongs to"},
		"no secret":                   {func(cfg *Config) { cfg.ClusterSecret = nil }, "cluster secret"},
		"no gossip key":               {func(cfg *Config) { cfg.GossipKey = nil }, "gossip"},
		"wild factor":                 {func(cfg *Config) { cfg.TimeoutFactor = -1 }, "timeout_factor"},
		"peers without a port":        {func(cfg *Config) { cfg.PeerListen = "" }, "need a peer port"},
	} {
		t.Run(name, func(t *testing.T) {
			config := node.config
			change.change(&config)
			opened, err := Open(context.Background(), config, node.machine)
			if err == nil {
				_ = opened.Close()
			}
			if err == nil || !strings.Contains(err.Error(), change.want) {
				t.Fatalf("error %v, want %q", err, change.want)
			}
		})
	}
	node.machine.state.Cluster = "another cluster"
	if _, err := Open(context.Background(), node.config, node.machine); err == nil || !strings.Contains(err.Error(), "belongs to cluster") {
		t.Fatalf("open with a machine of another cluster: error %v, want one that names the cluster", err)
	}
}

func TestPeer_RefusesRemovedAndUnknownNodes(t *testing.T) {
	t.Parallel()
	c := startAll(t, 3)
	leader := c.leader()
	stranger := c.client("stranger", leader.config.PeerListen)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if _, err := stranger.Call(ctx, leader.config.NodeID, peer.Control, protocol.MethodTerm, nil); peer.CodeOf(err) != peer.CodeNotMember {
		t.Fatalf("a call by a node that is not a member: error %v, want code %q", err, peer.CodeNotMember)
	}
	if _, err := stranger.Call(ctx, leader.config.NodeID, peer.Control, protocol.MethodProbe, make([]byte, membership.NonceBytes)); err != nil {
		t.Fatalf("a probe by a node that is not a member: error %v, want none", err)
	}
	leader.machine.mu.Lock()
	leader.machine.removed["stranger"] = true
	leader.machine.mu.Unlock()
	removed := c.client("stranger", leader.config.PeerListen)
	wait(t, "a probe by a removed node to be rejected as removed", func() bool {
		// The leader periodically closes the connections of removed nodes, which can interrupt an attempt.
		_, err := removed.Call(testContext(t), leader.config.NodeID, peer.Control, protocol.MethodProbe, make([]byte, membership.NonceBytes))
		if err == nil {
			t.Fatal("a probe by a removed node succeeded")
		}
		return peer.CodeOf(err) == peer.CodeRemoved
	})
	for _, method := range leader.Methods() {
		want := "peer certificate of a member"
		if method.Name == protocol.MethodProbe || method.Name == protocol.MethodJoin || method.Name == protocol.MethodGreet ||
			method.Name == protocol.MethodRoom {
			want = "peer certificate"
		}
		if method.Admission.String() != want {
			t.Errorf("method %s has admission %q, want %q", method.Name, method.Admission, want)
		}
	}
}

// client is a peer client of a node that is not part of the cluster.
func (c *harness) client(id, address string) *peer.Client {
	client := peer.NewClient(peer.ClientConfig{Identity: identity(c.t, c.authority, id),
		Address: func(string) (string, bool) { return address, true }})
	c.t.Cleanup(client.Close)
	return client
}

// With this factor a heartbeat timeout is longer than the test waits for a leader.
func TestStart_ASoleVoterDoesNotWaitForALeader(t *testing.T) {
	t.Parallel()
	for _, standalone := range []bool{false, true} {
		c := newCluster(t, 1)
		node := c.nodes[0]
		if node.config.TimeoutFactor = 100; standalone {
			node.config.PeerListen, node.config.GossipListen, node.config.Peers = "", "", nil
		}
		for range 2 {
			c.start(node)
			if err := c.leader().Close(); err != nil {
				t.Fatal(err)
			}
			node.machine = newListMachine()
		}
	}
}
