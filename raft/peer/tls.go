package peer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"time"
)

// The two protocols on the peer port.
const (
	ProtocolRaft = "nexus-raft/1"
	ProtocolPeer = "nexus-peer/2"
)

// handshakeTimeout bounds a TLS handshake on either side.
const handshakeTimeout = 5 * time.Second

// Gate returns an error if a node of this cluster may not take part, because it was removed. It is called in the
// handshake of Raft streams and of every dial. Other callers pass the handshake and are checked before each call, so
// that they learn the reason.
type Gate func(nodeID string) error

// Dial opens plain connections. Tests replace it to break and slow down links.
type Dial func(ctx context.Context, network, address string) (net.Conn, error)

// Open listens for plain connections on the same network as Dial.
type Open func(network, address string) (net.Listener, error)

// serverConfig returns the TLS configuration of the listening side.
func serverConfig(identity Identity, gate Gate) *tls.Config {
	config := baseConfig(identity, "", func(state tls.ConnectionState, node string) error {
		if gate == nil || state.NegotiatedProtocol != ProtocolRaft {
			return nil
		}
		return gate(node)
	})
	config.ClientAuth = tls.RequireAnyClientCert // the chain is checked by verifyConnection
	config.NextProtos = []string{ProtocolRaft, ProtocolPeer}
	return config
}

// clientConfig returns the TLS configuration of the dialling side. An empty wantNode accepts any node of the cluster.
func clientConfig(identity Identity, wantNode, protocol string, gate Gate) *tls.Config {
	config := baseConfig(identity, wantNode, func(_ tls.ConnectionState, node string) error {
		if gate == nil {
			return nil
		}
		return gate(node)
	})
	config.InsecureSkipVerify = true // verifyConnection checks the chain and the SAN instead of host names
	config.NextProtos = []string{protocol}
	return config
}

// admission is the last check of a connection with a valid certificate.
type admission func(state tls.ConnectionState, node string) error

func baseConfig(identity Identity, wantNode string, admit admission) *tls.Config {
	return &tls.Config{
		MinVersion:                  tls.VersionTLS13,
		Certificates:                []tls.Certificate{identity.current.Load().certificate},
		SessionTicketsDisabled:      true,
		DynamicRecordSizingDisabled: true, // sends a batch of frames as one record from the start
		VerifyConnection: func(state tls.ConnectionState) error {
			return verifyConnection(state, identity, wantNode, admit)
		},
	}
}

// verifyConnection decides who may connect to the port (R32).
func verifyConnection(state tls.ConnectionState, identity Identity, wantNode string, admit admission) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("peer sent no certificate")
	}
	leaf := state.PeerCertificates[0]
	if _, err := verifyChain(leaf, identity.current.Load().roots); err != nil {
		return err
	}
	cluster, node, err := nameOf(leaf)
	switch {
	case err != nil:
		return err
	case cluster != identity.ClusterID:
		return fmt.Errorf("peer belongs to cluster %q, not %q", cluster, identity.ClusterID)
	case wantNode != "" && node != wantNode:
		return fmt.Errorf("peer is node %q, not %q", node, wantNode)
	case state.NegotiatedProtocol != ProtocolRaft && state.NegotiatedProtocol != ProtocolPeer:
		return fmt.Errorf("peer speaks neither %s nor %s", ProtocolRaft, ProtocolPeer)
	}
	return admit(state, node)
}

// nodeOf returns the verified node id of an established connection.
func nodeOf(connection *tls.Conn) string {
	_, node, err := nameOf(connection.ConnectionState().PeerCertificates[0])
	if err != nil {
		return "" // unreachable: verifyConnection passed
	}
	return node
}
