package membership

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

const (
	// ProbeTimeout bounds one probe, including its connection.
	ProbeTimeout = 2 * time.Second
	// NonceBytes is the length of a probe's challenge.
	NonceBytes = 32
)

// probeAnswer is the response of protocol.MethodProbe. Any caller with a certificate of the cluster can get it.
type probeAnswer struct {
	Node   string `msgpack:"node"`
	Name   string `msgpack:"name"`
	Peer   string `msgpack:"peer"`
	Gossip string `msgpack:"gossip"`
	Empty  bool   `msgpack:"empty"` // no log, no configuration, nothing applied
	Seen   bool   `msgpack:"seen"`  // the caller held data before
	Proof  []byte `msgpack:"proof"` // HMAC under the cluster secret: see proof
}

// probed is the outcome of one probe.
type probed struct {
	address string
	answer  probeAnswer
	err     error
}

func (p probed) hasData() bool { return p.err == nil && !p.answer.Empty }

// probeAll probes all addresses concurrently.
func (a *Discovery) probeAll(addresses []string) []probed {
	results := make([]probed, len(addresses))
	var probing sync.WaitGroup
	for i, address := range addresses {
		probing.Go(func() {
			answer, err := a.probe(address)
			results[i] = probed{address, answer, err}
		})
	}
	probing.Wait()
	return results
}

func (a *Discovery) probe(address string) (probeAnswer, error) {
	answer, err := a.config.probe(a.life.Context(), a.peers.Client(), address)
	a.peers.ObserveError(err)
	return answer, err
}

// Superseded reports whether an empty node with another id advertises a member's peer address. That node replaces the member,
// and cannot join while the member has the address.
func (a *Discovery) Superseded(ctx context.Context, nodeID, address string) bool {
	if a.peers.Client() == nil {
		return false
	}
	answer, err := a.config.probe(ctx, a.peers.Client(), address)
	return err == nil && answer.Empty && answer.Node != nodeID && answer.Peer == address
}

// ClusterExists probes the addresses for a node that is not running. It returns true if one of them has data, false if all are
// empty, and otherwise the error of one that did not answer. Of config it needs ClusterID and ClusterSecret.
func ClusterExists(ctx context.Context, config DiscoveryConfig, client *peer.Client, addresses []string) (exists bool, silent error) {
	for _, address := range addresses {
		switch answer, err := config.probe(ctx, client, address); {
		case err != nil:
			silent = err
		case !answer.Empty:
			return true, nil
		}
	}
	return false, silent
}

// probe asks one address and verifies the proof.
func (c DiscoveryConfig) probe(ctx context.Context, client *peer.Client, address string) (probeAnswer, error) {
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	nonce := make([]byte, NonceBytes)
	if _, err := rand.Read(nonce); err != nil {
		return probeAnswer{}, fmt.Errorf("generate a nonce: %w", err)
	}
	node, encoded, err := client.CallAddress(ctx, address, protocol.MethodProbe, nonce)
	if err != nil {
		return probeAnswer{}, err
	}
	var answer probeAnswer
	if err := msgpack.Unmarshal(encoded, &answer); err != nil {
		return probeAnswer{}, fmt.Errorf("probe of %s: %w", address, err)
	}
	if answer.Node != node || !hmac.Equal(answer.Proof, c.proof(answer, nonce)) {
		return probeAnswer{}, fmt.Errorf("node %s at %s does not hold this cluster's secret", node, address)
	}
	return answer, nil
}

// ServeProbe handles protocol.MethodProbe.
func (a *Discovery) ServeProbe(_ context.Context, from string, nonce []byte) ([]byte, error) {
	if len(nonce) != NonceBytes {
		return nil, peer.Refuse(protocol.CodeBadRequest, "the nonce of a probe must have %d bytes", NonceBytes)
	}
	answer := probeAnswer{Node: a.config.NodeID, Name: a.config.Name, Peer: a.peers.Advertise(), Empty: a.empty(), Seen: a.holders.Has(from)}
	if gossiping := a.peers.Gossip(); gossiping != nil {
		answer.Gossip = gossiping.Address()
	}
	answer.Proof = a.config.proof(answer, nonce)
	return msgpack.Marshal(answer)
}

// proof returns an HMAC-SHA256, keyed by the cluster secret, of the challenge and of the fields that decide a bootstrap.
func (c DiscoveryConfig) proof(answer probeAnswer, nonce []byte) []byte {
	mac := hmac.New(sha256.New, c.ClusterSecret)
	fmt.Fprintf(mac, "nexus probe 1\x00%s\x00%s\x00%s\x00%t\x00%t\x00",
		c.ClusterID, answer.Node, answer.Peer, answer.Empty, answer.Seen)
	mac.Write(nonce)
	return mac.Sum(nil)
}

// empty reports whether this node has no state that could conflict with a new cluster.
func (a *Discovery) empty() bool {
	return a.engine.Raft().LastIndex() == 0 && len(a.engine.Servers()) == 0 && a.machine.Applied() == 0 && a.machine.ClusterID() == ""
}
