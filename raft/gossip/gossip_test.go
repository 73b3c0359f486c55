package gossip

import (
	"net"
	"net/netip"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/leaks"
)

func TestMain(m *testing.M) { leaks.Main(m) }

func start(t *testing.T, id, cluster, key string) *Gossip {
	t.Helper()
	g, err := Start(Config{NodeID: id, ClusterID: cluster, Listen: "127.0.0.1:0", Key: []byte(key),
		Meta: Meta{Name: "name of " + id, Peer: id + ":1", HTTP: id + ":2", Version: "v"}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = g.Close() })
	return g
}

const key = "0123456789abcdef"

func TestGossip_SpreadsDescriptions(t *testing.T) {
	a, b, c := start(t, "a", "home", key), start(t, "b", "home", key), start(t, "c", "home", key)
	for _, g := range []*Gossip{b, c} {
		if err := g.Join([]string{a.Address()}); err != nil {
			t.Fatal(err)
		}
	}
	deadline := time.After(10 * time.Second)
	for len(b.Nodes()) < 3 || len(c.Nodes()) < 3 {
		select {
		case <-deadline:
			t.Fatalf("timed out: b knows %v, c knows %v; want all three nodes", b.Nodes(), c.Nodes())
		case <-time.After(5 * time.Millisecond):
		}
	}
	node, known := b.Node("c")
	if !known || !node.Alive || node.Meta != (Meta{Name: "name of c", Peer: "c:1", HTTP: "c:2", Version: "v"}) {
		t.Errorf("b sees c as %+v, want it alive with its description", node)
	}
}

func TestGossip_DropsOtherClustersAndKeys(t *testing.T) {
	a := start(t, "a", "home", key)
	for _, stranger := range []*Gossip{start(t, "b", "elsewhere", key), start(t, "c", "home", "fedcba9876543210")} {
		if err := stranger.Join([]string{a.Address()}); err == nil {
			t.Error("a stranger joined")
		}
	}
	if nodes := a.Nodes(); len(nodes) != 1 {
		t.Errorf("a knows %v, want only itself", nodes)
	}
}

func TestStart_ListensOnlyOnTheHostsAddress(t *testing.T) {
	g, err := Start(Config{NodeID: "a", ClusterID: "home", Listen: "localhost:0", Key: []byte(key)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	bound, err := netip.ParseAddr(g.list.LocalNode().Addr.String())
	if err != nil || !bound.IsLoopback() {
		t.Errorf("the advertised address is %s, want a loopback address", g.list.LocalNode().Address())
	}
	if runtime.GOOS != "linux" {
		t.Skip("the rest needs Linux, where 127.0.0.2 is a loopback address")
	}
	// A listener on every interface would occupy the port on each loopback address.
	port := netip.MustParseAddrPort(g.Address()).Port()
	other, err := net.Listen("tcp4", netip.AddrPortFrom(netip.MustParseAddr("127.0.0.2"), port).String())
	if err != nil {
		t.Fatalf("gossip on localhost occupies the port on other addresses too: %v", err)
	}
	_ = other.Close()
}

func TestSettings_NamesAnUnresolvableHost(t *testing.T) {
	if _, err := settings(Config{Listen: "no name at all:7946"}, nil); err == nil || !strings.Contains(err.Error(), "gossip.listen no name at all:7946") {
		t.Errorf("error %v, want one that names gossip.listen and the host", err)
	}
}

func TestMeta_RoundTripsAndBounds(t *testing.T) {
	meta := Meta{Name: "n", Peer: "p", HTTP: "", Version: strings.Repeat("v", maxFieldBytes), Bolt: "b"}
	encoded, err := meta.encode()
	if err != nil {
		t.Fatal(err)
	}
	if again, err := decodeMeta(encoded); err != nil || again != meta {
		t.Errorf("decoded %+v, %v; want %+v", again, err, meta)
	}
	first := len(encoded) - 2 // the previous release sends no more
	if again, err := decodeMeta(encoded[:first]); err != nil || again.Version != meta.Version || again.Bolt != "" {
		t.Errorf("without Bolt: decoded %+v, %v", again, err)
	}
	for cut := range encoded {
		if _, err := decodeMeta(encoded[:cut]); err == nil && cut != first {
			t.Errorf("the first %d of %d bytes were accepted", cut, len(encoded))
		}
	}
	meta.Name = strings.Repeat("n", maxFieldBytes+1)
	if _, err := meta.encode(); err == nil {
		t.Error("a name that is too long was accepted")
	}
}

func FuzzMeta(f *testing.F) {
	encoded, err := Meta{Name: "n", Peer: "p"}.encode()
	if err != nil {
		f.Fatal(err)
	}
	f.Add(encoded)
	f.Fuzz(func(t *testing.T, data []byte) { _, _ = decodeMeta(data) })
}
