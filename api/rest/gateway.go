package rest

import (
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// MinGatewaySecret is the minimum length of the gateway's secret, in bytes.
	MinGatewaySecret = 32
	// maxGatewayCertificates bounds the certificates whose verification is remembered, for at most gatewayVerifiedFor.
	maxGatewayCertificates = 64
	gatewayVerifiedFor     = time.Minute
)

// Gateway recognizes the requests of HiveHub's gateway. Either proof suffices, and neither counts without TLS. Safe for
// concurrent use.
type Gateway struct {
	secretHash *[sha256.Size]byte // nil without a secret
	roots      *x509.CertPool     // nil without certificates
	name       string

	mu       sync.Mutex
	verified map[[sha256.Size]byte]time.Time // guarded by mu; until when, by the hash of a certificate
}

// NewGateway returns a gateway that proves itself by a secret, or by a client certificate for the DNS name that one of the
// authorities in authorityPEM has issued. Either may be empty.
func NewGateway(secret tenancy.Secret, authorityPEM []byte, name string) (*Gateway, error) {
	g := &Gateway{name: name, verified: map[[sha256.Size]byte]time.Time{}}
	if !secret.IsZero() {
		if len(secret.Reveal()) < MinGatewaySecret {
			return nil, fmt.Errorf("hivehub.gateway_secret_file must have at least %d bytes", MinGatewaySecret)
		}
		g.secretHash = new(sha256.Sum256([]byte(secret.Reveal())))
	}
	if len(authorityPEM) > 0 {
		g.roots = x509.NewCertPool()
		if !g.roots.AppendCertsFromPEM(authorityPEM) || name == "" {
			return nil, errors.New("hivehub.gateway_ca_file must have a PEM certificate, and hivehub.gateway_name must be set")
		}
	}
	return g, nil
}

// askForCertificate lets clients show a certificate. One that is not the gateway's has no effect, so it ends no handshake.
func (g *Gateway) askForCertificate(config *tls.Config) {
	if g != nil && g.roots != nil && config != nil {
		config.ClientAuth = tls.RequestClientCert
		config.ClientCAs = g.roots
	}
}

// sent reports whether a request proves that it comes from the gateway. A nil Gateway has sent none.
func (g *Gateway) sent(r *http.Request) bool {
	if g == nil || r.TLS == nil {
		return false
	}
	return g.hasSecret(r.Header) || g.hasCertificate(r.TLS.PeerCertificates)
}

// hasSecret compares hashes, so that the time does not even tell the secret's length.
func (g *Gateway) hasSecret(header http.Header) bool {
	given := header[hivehub.HeaderGatewaySecret]
	if g.secretHash == nil || len(given) != 1 {
		return false
	}
	hash := sha256.Sum256([]byte(given[0]))
	return subtle.ConstantTimeCompare(hash[:], g.secretHash[:]) == 1
}

// hasCertificate verifies a chain. The handshake has shown that the client holds the key of its first certificate.
func (g *Gateway) hasCertificate(chain []*x509.Certificate) bool {
	// Without wildcards: a certificate for a whole domain does not make its holder the gateway.
	if g.roots == nil || len(chain) == 0 || !slices.ContainsFunc(chain[0].DNSNames, func(name string) bool { return strings.EqualFold(name, g.name) }) {
		return false
	}
	leaf := sha256.Sum256(chain[0].Raw)
	now := time.Now()
	g.mu.Lock()
	until := g.verified[leaf]
	g.mu.Unlock()
	if now.Before(until) {
		return true
	}
	options := x509.VerifyOptions{Roots: g.roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	for _, intermediate := range chain[1:] {
		options.Intermediates.AddCert(intermediate)
	}
	if _, err := chain[0].Verify(options); err != nil {
		return false
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.verified) >= maxGatewayCertificates {
		clear(g.verified)
	}
	g.verified[leaf] = now.Add(min(gatewayVerifiedFor, chain[0].NotAfter.Sub(now)))
	return true
}

// authenticateGateway identifies the user of a request that the gateway has sent. A key in it is never looked at, so that
// nothing that passes the gateway has an operator's permissions.
func (s *Server) authenticateGateway(request *lifecycle.Request, header http.Header) (tenancy.Principal, error) {
	users, keyIDs := header[hivehub.HeaderUserID], header[hivehub.HeaderAccessKeyID]
	if len(users) != 1 || len(keyIDs) > 1 || slices.Contains(keyIDs, "") {
		return tenancy.Principal{}, apierror.New(apierror.AuthenticationRequired, "A request of HiveHub's gateway must have one %s and at most one %s, which must not be empty",
			hivehub.HeaderUserID, hivehub.HeaderAccessKeyID)
	}
	keyID := header.Get(hivehub.HeaderAccessKeyID)
	request.KeyID = control.GatewayKeyID(tenancy.ID{}, keyID) // for the record of a refusal
	return s.service.AuthenticateGateway(users[0], keyID)
}
