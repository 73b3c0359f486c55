package peer

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

// sanScheme is the scheme of the URI SAN that names a node: nexus://<cluster id>/<node id>.
const sanScheme = "nexus"

// Identity is a node's certificate and key, and the authority to check others with. The key is a secret. Copies share what
// [Identity.Replace] changes.
type Identity struct {
	ClusterID string
	NodeID    string
	current   *atomic.Pointer[credentials]
}

// credentials are what a handshake uses. Immutable.
type credentials struct {
	certificate tls.Certificate
	roots       *x509.CertPool
	authority   *x509.Certificate // the root that signed the certificate
}

// Expiry returns when the certificates of the node and of its authority end; zero times for an identity without them.
func (i Identity) Expiry() (node, authority time.Time) {
	if i.current == nil {
		return node, authority
	}
	c := i.current.Load()
	return c.certificate.Leaf.NotAfter, c.authority.NotAfter
}

// CertificatePEM returns the node's certificate.
func (i Identity) CertificatePEM() []byte {
	return encodePEM("CERTIFICATE", i.current.Load().certificate.Leaf.Raw)
}

// Replace makes new connections use the certificates of another identity of the same node.
func (i Identity) Replace(by Identity) error {
	if by.String() != i.String() {
		return fmt.Errorf("the certificate belongs to %s, but this is %s", by, i)
	}
	i.current.Store(by.current.Load())
	return nil
}

// CheckRenewal returns an error unless the certificates are valid now and are for the same keys and the same node as the
// identity's. Only the holder of the authority's key can make such certificates.
func (i Identity) CheckRenewal(certificatePEM, authorityPEM []byte) error {
	held := i.current.Load()
	roots := x509.NewCertPool()
	for _, pair := range []struct {
		old *x509.Certificate
		pem []byte
	}{{held.authority, authorityPEM}, {held.certificate.Leaf, certificatePEM}} {
		renewed, err := parseCertificate(pair.pem)
		if err != nil {
			return err
		}
		if !bytes.Equal(renewed.RawSubjectPublicKeyInfo, pair.old.RawSubjectPublicKeyInfo) || !bytes.Equal(renewed.RawSubject, pair.old.RawSubject) ||
			renewed.CheckSignatureFrom(held.authority) != nil {
			return fmt.Errorf("the certificate is not a renewal of %q by this cluster's authority", pair.old.Subject.CommonName)
		}
		if renewed.IsCA {
			roots.AddCert(renewed)
		} else if _, err := verifyChain(renewed, roots); err != nil {
			return err
		}
	}
	return nil
}

// parseCertificate reads PEM that holds exactly one certificate.
func parseCertificate(text []byte) (*x509.Certificate, error) {
	block, rest := pem.Decode(text)
	if block == nil || block.Type != "CERTIFICATE" || len(block.Headers) > 0 || len(bytes.TrimSpace(rest)) > 0 {
		return nil, errors.New("expected one certificate in PEM")
	}
	return x509.ParseCertificate(block.Bytes)
}

// String shows the cluster and node, never the key.
func (i Identity) String() string { return sanOf(i.ClusterID, i.NodeID).String() }

// LoadIdentity reads the three PEM files written by "cluster init".
func LoadIdentity(certificateFile, keyFile, authorityFile string) (Identity, error) {
	var parts [3][]byte
	for n, path := range []string{certificateFile, keyFile, authorityFile} {
		content, err := os.ReadFile(path)
		if err != nil {
			return Identity{}, fmt.Errorf("read peer identity: %w", err)
		}
		parts[n] = content
	}
	return NewIdentity(parts[0], parts[1], parts[2])
}

// NewIdentity creates an identity from PEM: the node's certificate, its key, and the authority's certificate.
func NewIdentity(certificatePEM, keyPEM, authorityPEM []byte) (Identity, error) {
	pair, err := tls.X509KeyPair(certificatePEM, keyPEM)
	if err != nil {
		return Identity{}, fmt.Errorf("peer certificate and key: %w", err)
	}
	leaf, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return Identity{}, fmt.Errorf("peer certificate: %w", err)
	}
	pair.Leaf = leaf
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authorityPEM) {
		return Identity{}, errors.New("peer authority file contains no certificate")
	}
	authority, err := verifyChain(leaf, roots)
	if err != nil {
		return Identity{}, err
	}
	cluster, node, err := nameOf(leaf)
	if err != nil {
		return Identity{}, err
	}
	identity := Identity{ClusterID: cluster, NodeID: node, current: new(atomic.Pointer[credentials])}
	identity.current.Store(&credentials{certificate: pair, roots: roots, authority: authority})
	return identity, nil
}

// verifyChain returns the one of roots that signed leaf, if both are within their validity.
func verifyChain(leaf *x509.Certificate, roots *x509.CertPool) (*x509.Certificate, error) {
	chains, err := leaf.Verify(x509.VerifyOptions{Roots: roots, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	if invalid := (x509.CertificateInvalidError{}); errors.As(err, &invalid) && invalid.Reason == x509.Expired {
		return nil, fmt.Errorf("%s: %w: check the clock, or run \"nexus cluster renew --offline --authority\"", invalid.Cert.Subject.CommonName, err)
	}
	if err != nil {
		return nil, fmt.Errorf("peer certificate was not signed by this cluster's authority: %w", err)
	}
	return chains[0][len(chains[0])-1], nil
}

// sanOf returns the URI SAN of a node.
func sanOf(clusterID, nodeID string) *url.URL {
	return &url.URL{Scheme: sanScheme, Host: clusterID, Path: "/" + nodeID}
}

// nameOf returns the cluster and node id from a certificate's only URI SAN.
func nameOf(leaf *x509.Certificate) (clusterID, nodeID string, err error) {
	if len(leaf.URIs) != 1 || leaf.URIs[0].Scheme != sanScheme {
		return "", "", errors.New("peer certificate must have exactly one URI SAN, nexus://<cluster id>/<node id>")
	}
	node := strings.TrimPrefix(leaf.URIs[0].Path, "/")
	if leaf.URIs[0].Host == "" || node == "" || strings.Contains(node, "/") {
		return "", "", fmt.Errorf("peer certificate has a malformed SAN %q", leaf.URIs[0])
	}
	return leaf.URIs[0].Host, node, nil
}

// encodePEM wraps DER bytes.
func encodePEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}
