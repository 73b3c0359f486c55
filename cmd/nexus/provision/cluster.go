package provision

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// MaxNodes bounds the nodes of a cluster.
const MaxNodes = 99

// MadeNode is a node whose folder was created.
type MadeNode struct {
	NodeSpec
	ID, Dir string
}

// Made describes the created files.
type Made struct {
	ClusterID string
	Nodes     []MadeNode
}

// ErrExists means that a folder already contains a cluster.
var ErrExists = errors.New("the directory already contains a cluster")

// Exists reports whether dir contains the files of a cluster.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, FileAuthorityKey))
	return err == nil
}

// Init creates the files of a new cluster in dir. Errors: ErrExists, invalid nodes, or the folder's.
func Init(dir string, nodes []NodeSpec) (Made, error) {
	if Exists(dir) {
		return Made{}, fmt.Errorf("%w: %s; use --add to add nodes", ErrExists, dir)
	}
	if err := checkNodes(nodes); err != nil {
		return Made{}, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return Made{}, fmt.Errorf("create the directory: %w", err)
	}
	authority, err := peer.NewAuthority(newUUID())
	if err != nil {
		return Made{}, err
	}
	if err := writeClusterFiles(dir, authority); err != nil {
		return Made{}, err
	}
	peers := make([]string, 0, len(nodes))
	for _, spec := range nodes {
		peers = append(peers, spec.Peer())
	}
	made := Made{ClusterID: authority.ClusterID()}
	for _, spec := range nodes {
		node, err := writeNode(dir, authority, spec, true, peers)
		if err != nil {
			return Made{}, err
		}
		made.Nodes = append(made.Nodes, node)
	}
	// The CA key is written last: Exists takes it as the sign of a complete cluster.
	return made, writeNew(filepath.Join(dir, FileAuthorityKey), authority.KeyPEM())
}

// Add creates the folder of another node with the certificate authority in dir. The node joins through the given peer
// addresses.
func Add(dir string, node NodeSpec, join []string) (Made, error) {
	authority, err := LoadAuthority(dir)
	if err != nil {
		return Made{}, err
	}
	if _, err := os.Stat(filepath.Join(dir, node.Name)); err == nil {
		return Made{}, fmt.Errorf("%w with a node %[2]s. To use the name again, remove that node (nexus cluster remove %[2]s), "+
			"delete the directory %[3]s, and repeat this command", ErrExists, node.Name, filepath.Join(dir, node.Name))
	}
	added, err := writeNode(dir, authority, node, false, join)
	if err != nil {
		return Made{}, err
	}
	return Made{ClusterID: authority.ClusterID(), Nodes: []MadeNode{added}}, nil
}

// LoadAuthority reads the certificate authority in the folder of "cluster init".
func LoadAuthority(dir string) (*peer.Authority, error) {
	certificate, err := os.ReadFile(filepath.Join(dir, FileAuthority))
	if err != nil {
		return nil, fmt.Errorf("read the cluster's certificate authority: %w", err)
	}
	key, err := os.ReadFile(filepath.Join(dir, FileAuthorityKey))
	if err != nil {
		return nil, fmt.Errorf("read the cluster's certificate authority: %w", err)
	}
	return peer.LoadAuthority(certificate, key)
}

func checkNodes(nodes []NodeSpec) error {
	if len(nodes) == 0 || len(nodes) > MaxNodes {
		return fmt.Errorf("a cluster has 1 to %d nodes, not %d", MaxNodes, len(nodes))
	}
	var names, taken []string
	for _, n := range nodes {
		if slices.Contains(names, n.Name) {
			return fmt.Errorf("duplicate node name %s", n.Name)
		}
		names = append(names, n.Name)
		for _, address := range []string{n.HTTP(), n.Peer(), n.Gossip()} {
			if slices.Contains(taken, address) {
				return fmt.Errorf("node %s needs %s, which another node uses: a node with peer port P also uses ports P-2 and P+1", n.Name, address)
			}
			taken = append(taken, address)
		}
	}
	return nil
}

// writeClusterFiles writes the files of the whole cluster except the CA key.
func writeClusterFiles(dir string, authority *peer.Authority) error {
	key, part, err := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
	if err != nil {
		return err
	}
	for _, file := range []struct {
		name    string
		content []byte
	}{
		{FileAuthority, authority.CertificatePEM()},
		{FileSecret, newSecretLine()},
		{FileGossipKey, newSecretLine()},
		{FileOperatorHash, fmt.Appendf(nil, "%s  %s\n", part.SecretHash, part.ID)},
		{FileOperatorKey, []byte(key.Reveal() + "\n")},
	} {
		if err := writeNew(filepath.Join(dir, file.name), file.content); err != nil {
			return err
		}
	}
	return nil
}

// nodeCopies are the cluster's files that each node's folder has a copy of.
var nodeCopies = []string{FileAuthority, FileSecret, FileGossipKey, FileOperatorHash}

func writeNode(dir string, authority *peer.Authority, spec NodeSpec, bootstrap bool, peers []string) (MadeNode, error) {
	node := MadeNode{NodeSpec: spec, ID: newUUID(), Dir: filepath.Join(dir, spec.Name)}
	if err := os.Mkdir(node.Dir, 0o700); err != nil {
		return MadeNode{}, fmt.Errorf("create the directory of node %s: %w", spec.Name, err)
	}
	contents, err := filesOf(dir, authority, node, bootstrap, peers)
	if err != nil {
		return MadeNode{}, err
	}
	for _, name := range nodeFiles {
		if err := writeNew(filepath.Join(node.Dir, name), contents[name]); err != nil {
			return MadeNode{}, err
		}
	}
	return node, nil
}

// nodeFiles are all files of a new node. The id is last: it marks a folder as complete.
var nodeFiles = slices.Concat(nodeCopies, []string{FileCertificate, FileKey, FileConfig, FileNodeID})

// filesOf returns the contents of a new node's files, by name.
func filesOf(dir string, authority *peer.Authority, node MadeNode, bootstrap bool, peers []string) (contents map[string][]byte, err error) {
	contents = map[string][]byte{FileNodeID: []byte(node.ID + "\n")}
	if contents[FileCertificate], contents[FileKey], err = authority.Issue(node.ID, []string{node.Host}); err != nil {
		return nil, err
	}
	if contents[FileConfig], err = configOf(node.NodeSpec, bootstrap, peers); err != nil {
		return nil, err
	}
	for _, name := range nodeCopies {
		if contents[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("read %s: %w", name, err)
		}
	}
	return contents, nil
}

// ReadKey reads an API key from a text file.
func ReadKey(path string) (tenancy.Secret, error) {
	content, err := os.ReadFile(path)
	if err == nil {
		content, err = input.Decode(content)
	}
	if err != nil {
		return tenancy.Secret{}, fmt.Errorf("read the key file: %w", err)
	}
	text := strings.TrimSpace(string(content))
	if text == "" {
		return tenancy.Secret{}, fmt.Errorf("the key file %s is empty", path)
	}
	return tenancy.NewSecret(text), nil
}
