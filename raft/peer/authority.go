package peer

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"net"
	"net/url"
	"time"
)

// CertificateLife is the validity of the certificates of authorities and nodes.
const CertificateLife = 10 * 365 * 24 * time.Hour

// backdate allows for small differences between the clocks of the issuer and the nodes.
const backdate = 10 * time.Minute

// Authority signs the certificates of one cluster. Only nodes that issue their own certificates have its key.
type Authority struct {
	clusterID      string
	certificate    *x509.Certificate
	key            crypto.Signer
	certificatePEM []byte
	keyPEM         []byte
}

// NewAuthority creates an authority (ECDSA P-256, ten years) for a cluster id.
func NewAuthority(clusterID string) (*Authority, error) {
	if clusterID == "" {
		return nil, errors.New("new authority: empty cluster id")
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make authority key: %w", err)
	}
	template, err := template("nexus cluster "+clusterID, &url.URL{Scheme: sanScheme, Host: clusterID})
	if err != nil {
		return nil, err
	}
	template.IsCA = true
	template.BasicConstraintsValid = true
	template.MaxPathLenZero = true
	template.KeyUsage = x509.KeyUsageCertSign
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return nil, fmt.Errorf("sign authority certificate: %w", err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, fmt.Errorf("encode authority key: %w", err)
	}
	return LoadAuthority(encodePEM("CERTIFICATE", der), encodePEM("PRIVATE KEY", keyDER))
}

// LoadAuthority reads an authority that NewAuthority created, from PEM.
func LoadAuthority(certificatePEM, keyPEM []byte) (*Authority, error) {
	a, err := AdoptAuthority(certificatePEM, keyPEM)
	if err == nil && !namesCluster(a.certificate) {
		return nil, errors.New("these are not the authority files of a nexus cluster")
	}
	return a, err
}

// AdoptAuthority is LoadAuthority for any CA, such as one from Helm or OpenSSL. If its certificate names no cluster, the cluster
// id is derived from its public key, which a renewal keeps.
func AdoptAuthority(certificatePEM, keyPEM []byte) (*Authority, error) {
	pair, err := tls.X509KeyPair(certificatePEM, keyPEM)
	if err != nil {
		return nil, fmt.Errorf("authority certificate and key: %w", err)
	}
	certificate, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil {
		return nil, fmt.Errorf("authority certificate: %w", err)
	}
	key, ok := pair.PrivateKey.(crypto.Signer)
	if !ok || !certificate.IsCA {
		return nil, errors.New("these are not the authority files of a nexus cluster: the certificate is not a CA's")
	}
	sum := sha256.Sum256(certificate.RawSubjectPublicKeyInfo)
	clusterID := fmt.Sprintf("%x-%x-%x-%x-%x", sum[:4], sum[4:6], sum[6:8], sum[8:10], sum[10:16])
	if namesCluster(certificate) {
		clusterID = certificate.URIs[0].Host
	}
	return &Authority{clusterID: clusterID, certificate: certificate, key: key, certificatePEM: certificatePEM, keyPEM: keyPEM}, nil
}

func namesCluster(authority *x509.Certificate) bool {
	return len(authority.URIs) == 1 && authority.URIs[0].Scheme == sanScheme
}

// Signed reports whether the authority signed a certificate, expired or not.
func (a *Authority) Signed(certificatePEM []byte) bool {
	certificate, err := parseCertificate(certificatePEM)
	return err == nil && certificate.CheckSignatureFrom(a.certificate) == nil
}

// ClusterID is the id of the cluster that the authority signs for.
func (a *Authority) ClusterID() string { return a.clusterID }

// CertificatePEM is the authority's certificate, which every node has.
func (a *Authority) CertificatePEM() []byte { return a.certificatePEM }

// KeyPEM is the authority's private key.
func (a *Authority) KeyPEM() []byte { return a.keyPEM }

// Issue creates a node's certificate and key as PEM. hosts (names or IP addresses) are informational: nodes check the
// URI SAN, not the host.
func (a *Authority) Issue(nodeID string, hosts []string) (certificatePEM, keyPEM []byte, err error) {
	if nodeID == "" {
		return nil, nil, errors.New("issue certificate: empty node id")
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("make node key: %w", err)
	}
	template, err := template("nexus node "+nodeID, sanOf(a.clusterID, nodeID))
	if err != nil {
		return nil, nil, err
	}
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else if host != "" {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.certificate, key.Public(), a.key)
	if err != nil {
		return nil, nil, fmt.Errorf("sign certificate of node %s: %w", nodeID, err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, nil, fmt.Errorf("encode key of node %s: %w", nodeID, err)
	}
	return encodePEM("CERTIFICATE", der), encodePEM("PRIVATE KEY", keyDER), nil
}

// Renew returns a certificate that the authority signed, its own too, with a validity that begins now. Names and keys stay,
// so old and new certificates accept each other.
func (a *Authority) Renew(certificatePEM []byte, life time.Duration) ([]byte, error) {
	old, err := parseCertificate(certificatePEM)
	if err != nil {
		return nil, err
	}
	if err := old.CheckSignatureFrom(a.certificate); err != nil {
		return nil, fmt.Errorf("%q was not signed by the authority of cluster %s", old.Subject.CommonName, a.clusterID)
	}
	renewed := *old
	renewed.SerialNumber = nil // a random one
	renewed.NotBefore, renewed.NotAfter = time.Now().Add(-backdate), time.Now().Add(life)
	der, err := x509.CreateCertificate(rand.Reader, &renewed, a.certificate, old.PublicKey, a.key)
	if err != nil {
		return nil, fmt.Errorf("sign %q: %w", old.Subject.CommonName, err)
	}
	return encodePEM("CERTIFICATE", der), nil
}

// Expiry returns when the authority's certificate ends.
func (a *Authority) Expiry() time.Time { return a.certificate.NotAfter }

func template(commonName string, san *url.URL) (*x509.Certificate, error) {
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 120))
	if err != nil {
		return nil, fmt.Errorf("make serial number: %w", err)
	}
	now := time.Now()
	return &x509.Certificate{
		SerialNumber: serial,
		Subject:      pkix.Name{CommonName: commonName},
		NotBefore:    now.Add(-backdate),
		NotAfter:     now.Add(CertificateLife),
		URIs:         []*url.URL{san},
	}, nil
}
