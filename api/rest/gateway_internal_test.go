package rest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// signCertificate returns a certificate from a template; without an issuer it is an authority.
func signCertificate(t *testing.T, template x509.Certificate, issuer *tls.Certificate) *tls.Certificate {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if template.NotAfter.IsZero() {
		template.NotAfter = time.Now().Add(time.Hour)
	}
	if issuer == nil {
		template.IsCA, template.BasicConstraintsValid, template.Subject = true, true, pkix.Name{CommonName: "authority"}
		issuer = &tls.Certificate{Leaf: &template, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, &template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

func TestGateway_OnlyItsOwnCertificateProvesIt(t *testing.T) {
	authority, foreign := signCertificate(t, x509.Certificate{}, nil), signCertificate(t, x509.Certificate{}, nil)
	gateway, err := NewGateway(tenancy.Secret{}, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: authority.Leaf.Raw}), "gateway.hub.test")
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !gateway.sent(r) {
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	server.TLS = &tls.Config{}
	gateway.askForCertificate(server.TLS)
	server.StartTLS()
	defer server.Close()
	named := []string{"gateway.hub.test"}
	for name, shown := range map[string]*tls.Certificate{
		"its own":           signCertificate(t, x509.Certificate{DNSNames: named}, authority),
		"none":              {},
		"another authority": signCertificate(t, x509.Certificate{DNSNames: named}, foreign),
		"another name":      signCertificate(t, x509.Certificate{DNSNames: []string{"other.hub.test"}}, authority),
		"a wildcard":        signCertificate(t, x509.Certificate{DNSNames: []string{"*.hub.test"}}, authority),
		"expired":           signCertificate(t, x509.Certificate{DNSNames: named, NotAfter: time.Now().Add(-time.Hour)}, authority),
		"a server's":        signCertificate(t, x509.Certificate{DNSNames: named, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}, authority),
	} {
		transport := server.Client().Transport.(*http.Transport).Clone()
		transport.TLSClientConfig.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return shown, nil }
		for range 2 { // the second time from memory
			answer, err := (&http.Client{Transport: transport}).Get(server.URL)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if answer.Body.Close(); (answer.StatusCode == http.StatusOK) != (name == "its own") {
				t.Errorf("%s: got status %d", name, answer.StatusCode)
			}
		}
		transport.CloseIdleConnections()
	}
}
