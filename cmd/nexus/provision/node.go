package provision

import (
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
)

// Offsets of a node's other ports from its peer port (docs/CLUSTER.md).
const (
	httpOffset   = -2
	gossipOffset = 1
)

// NodeSpec is a node as given on the command line: NAME=HOST:PEERPORT.
type NodeSpec struct {
	Name, Host string
	PeerPort   int
}

// namePattern matches valid node names, which are also folder names.
var namePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9_.-]{0,62}$`)

// ParseNode parses NAME=HOST:PEERPORT.
func ParseNode(text string) (NodeSpec, error) {
	name, address, ok := strings.Cut(text, "=")
	if !ok || !namePattern.MatchString(name) {
		return NodeSpec{}, fmt.Errorf("invalid node %q: use NAME=HOST:PEERPORT, with a name of lower-case letters, digits, \"_\", \".\" and \"-\"", text)
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" {
		return NodeSpec{}, fmt.Errorf("invalid address %q: use HOST:PEERPORT", address)
	}
	number, err := strconv.Atoi(port)
	if err != nil || number+httpOffset < 1 || number+gossipOffset > 65535 {
		return NodeSpec{}, fmt.Errorf("invalid port in %q: use 3 to 65534", address)
	}
	return NodeSpec{Name: name, Host: host, PeerPort: number}, nil
}

// HTTP returns the address for clients.
func (n NodeSpec) HTTP() string { return n.address(httpOffset) }

// Peer returns the address for other nodes.
func (n NodeSpec) Peer() string { return n.address(0) }

// Gossip returns the address for gossip.
func (n NodeSpec) Gossip() string { return n.address(gossipOffset) }

func (n NodeSpec) address(offset int) string {
	return net.JoinHostPort(n.Host, strconv.Itoa(n.PeerPort+offset))
}

// loopback reports whether only the node's own machine can reach it.
func (n NodeSpec) loopback() bool {
	ip := net.ParseIP(n.Host)
	return n.Host == "localhost" || ip != nil && ip.IsLoopback()
}

// configText is the format of a node's nexus.toml. With text/template, the linker would have to keep every exported method of the binary.
const configText = `mode = "cluster"
data_dir = "."
[node]
name = %q
[http]
listen = %q
%s
[peer]
listen = %q
cert_file = "node.crt"
key_file = "node.key"
ca_file = "ca.crt"
[gossip]
listen = %q
key_file = "gossip.key"
[cluster]
bootstrap = %t
%s = [%s]
secret_file = "cluster.secret"
`

// configOf returns a node's nexus.toml. peers are all nodes of a new cluster, or those to join.
func configOf(n NodeSpec, bootstrap bool, peers []string) []byte {
	tls := `tls_cert_file = "node.crt"     # signed by ca.crt; replace both by your own if clients know another authority
tls_key_file = "node.key"`
	if n.loopback() {
		tls = "# Plain HTTP, on loopback only. For another address set tls_cert_file and tls_key_file."
	}
	peersSetting := "join"
	if bootstrap {
		peersSetting = "peers"
	}
	var quoted []string
	for _, address := range peers {
		quoted = append(quoted, strconv.Quote(address))
	}
	return fmt.Appendf(nil, configText, n.Name, n.HTTP(), tls, n.Peer(), n.Gossip(), bootstrap, peersSetting, strings.Join(quoted, ", "))
}
