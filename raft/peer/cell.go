package peer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"time"
)

// protocolCell is for the nodes of other clusters that are cells of the same service. Both sides show their certificates.
// Which authorities count is in the replicated state, so the user of the connection checks that with [Foreigner.Verify].
const protocolCell = "nexus-cell/1"

// Foreigner is the other end of a connection between cells, as its certificate describes it. Nothing of it can be trusted before
// Verify.
type Foreigner struct {
	ClusterID, NodeID string
	leaf              *x509.Certificate
}

// Verify checks that the certificate is valid now, and was signed by the authority with a public key.
func (f Foreigner) Verify(authority []byte) error {
	key, err := x509.ParsePKIXPublicKey(authority)
	if err != nil {
		return fmt.Errorf("read the public key of an authority: %w", err)
	}
	if now := time.Now(); now.Before(f.leaf.NotBefore) || now.After(f.leaf.NotAfter) {
		return fmt.Errorf("the certificate of node %s is not valid at this time", f.NodeID)
	}
	if err := (&x509.Certificate{PublicKey: key}).CheckSignature(f.leaf.SignatureAlgorithm, f.leaf.RawTBSCertificate, f.leaf.Signature); err != nil {
		return fmt.Errorf("the certificate of node %s is not from the authority of its cell: %w", f.NodeID, err)
	}
	return nil
}

// Authority returns the public key of the cluster's authority in DER, which a renewal keeps.
func (i Identity) Authority() []byte { return i.current.Load().authority.RawSubjectPublicKeyInfo }

func foreignerOf(state tls.ConnectionState) (f Foreigner, err error) {
	if len(state.PeerCertificates) == 0 || state.NegotiatedProtocol != protocolCell {
		return f, errors.New("the other side sent no certificate, or is not a cell")
	}
	f.leaf = state.PeerCertificates[0]
	f.ClusterID, f.NodeID, err = nameOf(f.leaf)
	return f, err
}

func cellConfig(identity Identity) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, NextProtos: []string{protocolCell}, SessionTicketsDisabled: true, DynamicRecordSizingDisabled: true,
		Certificates: []tls.Certificate{identity.current.Load().certificate},
		ClientAuth:   tls.RequireAnyClientCert, InsecureSkipVerify: true, // see Foreigner.Verify
	}
}

// Cells takes the connections from other cells.
type Cells interface {
	// Open reports whether the cluster is a cell. Otherwise the port does not speak their protocol.
	Open() bool
	// Accept owns the connection from then on. It counts as a handshake until Accept returns, which must be soon.
	Accept(net.Conn, Foreigner)
}

// ServeCells passes connections from other cells on.
func (l *Listener) ServeCells(cells Cells) { l.cells.Store(&cells) }

// acceptCell hands a connection over. It no longer counts for the port, so that clients' sessions cannot crowd out Raft.
func (l *Listener) acceptCell(raw net.Conn, secured *tls.Conn) error {
	from, err := foreignerOf(secured.ConnectionState())
	if err != nil {
		return err
	}
	(*l.cells.Load()).Accept(secured, from)
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.accepted, raw)
	return nil
}

// DialCell connects to the peer port of another cell's node. verify decides whether that is the right one, before this node shows
// its certificate.
func (c *Client) DialCell(ctx context.Context, address string, verify func(Foreigner) error) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	raw, err := c.config.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	config := cellConfig(c.config.Identity)
	config.VerifyConnection = func(state tls.ConnectionState) error {
		to, err := foreignerOf(state)
		if err != nil {
			return err
		}
		return verify(to)
	}
	secured := tls.Client(raw, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, errors.Join(err, raw.Close())
	}
	return secured, nil
}
