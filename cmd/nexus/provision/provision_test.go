package provision

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

func threeNodes(t *testing.T) []NodeSpec {
	t.Helper()
	var nodes []NodeSpec
	for _, text := range []string{"n1=127.0.0.1:15476", "n2=127.0.0.1:15486", "n3=127.0.0.1:15496"} {
		node, err := ParseNode(text)
		if err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, node)
	}
	return nodes
}

func TestInit_WritesReadyFolders(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "c")
	made, err := Init(dir, threeNodes(t))
	if err != nil {
		t.Fatal(err)
	}
	key, err := ReadKey(filepath.Join(dir, FileOperatorKey))
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := tenancy.ParseKey(key.Reveal())
	if err != nil || parsed.Kind != tenancy.KeyOperator {
		t.Fatalf("operator.key: got a key of kind %v, %v; want %v", parsed.Kind, err, tenancy.KeyOperator)
	}
	for _, node := range made.Nodes {
		c, err := config.Load(filepath.Join(node.Dir, FileConfig), func(string) (string, bool) { return "", false }, nil)
		if err != nil {
			t.Fatal(err)
		}
		identity, err := peer.LoadIdentity(c.Peer.CertFile, c.Peer.KeyFile, c.Peer.CAFile)
		if err != nil || identity.ClusterID != made.ClusterID || identity.NodeID != node.ID {
			t.Errorf("got identity %s, %v; want node %s of cluster %s", identity, err, node.ID, made.ClusterID)
		}
		if id, err := ReadNodeID(node.Dir); err != nil || id != node.ID {
			t.Errorf("got node id %q, %v; want %q", id, err, node.ID)
		}
		keyID, hash, err := readOperatorHash(filepath.Join(node.Dir, FileOperatorHash))
		if err != nil || keyID != parsed.ID || !hash.Equal(parsed.SecretHash) {
			t.Errorf("operator.sha256 does not match operator.key: %v", err)
		}
		if secret, err := ReadSecret(c.Cluster.SecretFile); err != nil || len(secret) != 32 {
			t.Errorf("got a secret of %d bytes, %v; want 32", len(secret), err)
		}
		if c.HTTP.Listen != node.HTTP() || c.Gossip.Listen != node.Gossip() || len(c.Cluster.Peers) != 3 || !c.Cluster.Bootstrap {
			t.Errorf("got %+v, want the addresses of %+v, 3 peers and bootstrap", c, node)
		}
		for _, secret := range []string{FileAuthorityKey, FileOperatorKey} {
			if _, err := os.Stat(filepath.Join(node.Dir, secret)); err == nil {
				t.Errorf("the folder of node %s contains %s", node.Name, secret)
			}
		}
	}
	checkModes(t, dir)
}

func checkModes(t *testing.T, dir string) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() && info.Mode().Perm() != 0o600 {
			t.Errorf("%s has mode %v, want 0600", path, info.Mode())
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func TestInit_NeverTwice(t *testing.T) {
	dir := t.TempDir()
	if _, err := Init(dir, threeNodes(t)); err != nil {
		t.Fatal(err)
	}
	if _, err := Init(dir, threeNodes(t)); !errors.Is(err, ErrExists) {
		t.Errorf("second Init: got %v, want %v", err, ErrExists)
	}
}

func TestAdd_IssuesFromTheSameAuthority(t *testing.T) {
	dir := t.TempDir()
	made, err := Init(dir, threeNodes(t))
	if err != nil {
		t.Fatal(err)
	}
	node, _ := ParseNode("n4=10.0.0.4:15476")
	added, err := Add(dir, node, []string{"127.0.0.1:15476"})
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(filepath.Join(dir, "n4", FileConfig))
	if err != nil || added.ClusterID != made.ClusterID {
		t.Fatalf("got cluster id %s, %v; want %s", added.ClusterID, err, made.ClusterID)
	}
	for _, want := range []string{"bootstrap = false", `join = ["127.0.0.1:15476"]`, `tls_cert_file = "node.crt"`} {
		if !strings.Contains(string(content), want) {
			t.Errorf("nexus.toml has no %s:\n%s", want, content)
		}
	}
	if _, err := Add(dir, node, nil); !errors.Is(err, ErrExists) {
		t.Errorf("second Add: got %v, want %v", err, ErrExists)
	}
}

func TestInit_RefusesClashes(t *testing.T) {
	a, _ := ParseNode("a=h:100")
	b, _ := ParseNode("b=h:101")
	for _, nodes := range [][]NodeSpec{{a, a}, {a, b}, {}} {
		if _, err := Init(t.TempDir(), nodes); err == nil {
			t.Errorf("Init accepted the nodes %v", nodes)
		}
	}
	for _, text := range []string{"", "a", "a=", "a=h", "a=h:0", "a=h:2", "a=h:65535", "A=h:10", "../x=h:10", "=h:10"} {
		if node, err := ParseNode(text); err == nil {
			t.Errorf("ParseNode(%q) = %+v, want an error", text, node)
		}
	}
}

// PowerShell's > writes UTF-16 with a byte order mark.
func TestReadKey_WindowsEncodings(t *testing.T) {
	file := filepath.Join(t.TempDir(), "key")
	for _, content := range []string{"nx\n", "\ufeffnx\r\n", "\xff\xfen\x00x\x00\r\x00\n\x00"} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if key, err := ReadKey(file); err != nil || key.Reveal() != "nx" {
			t.Errorf("%q: got %q, %v; want \"nx\"", content, key.Reveal(), err)
		}
	}
}

func TestRead_TornFilesSayWhat(t *testing.T) {
	file := filepath.Join(t.TempDir(), "x")
	if err := os.WriteFile(file, []byte("abc"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := ReadSecret(file); err == nil || !strings.Contains(err.Error(), "is damaged") {
		t.Errorf("ReadSecret: got %v, want an error that the file is damaged", err)
	}
	if _, _, err := readOperatorHash(file); err == nil || !strings.Contains(err.Error(), "is damaged") {
		t.Errorf("ReadOperatorHash: got %v, want an error that the file is damaged", err)
	}
}

func TestInit_WritesTheExpectedConfiguration(t *testing.T) {
	dir := t.TempDir()
	if _, err := Init(dir, threeNodes(t)); err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile(filepath.Join("testdata", "nexus.toml"))
	if err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(filepath.Join(dir, "n1", FileConfig))
	if err != nil || string(got) != string(want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
