package rest

import (
	"crypto/tls"
	"fmt"
)

// LoadCertificate reads the TLS files, if there are any, for all connections from now on. After an error the certificate in
// use stays.
func (s *Server) LoadCertificate() error {
	if s.config.TLSCertFile == "" && s.config.TLSKeyFile == "" {
		return nil
	}
	pair, err := tls.LoadX509KeyPair(s.config.TLSCertFile, s.config.TLSKeyFile)
	if err != nil {
		return fmt.Errorf("read http.tls_cert_file and http.tls_key_file: %w", err)
	}
	s.certificate.Store(&pair)
	return nil
}

// TLSConfig returns, after Listen, a configuration that follows LoadCertificate, for other frontends too; nil without TLS.
func (s *Server) TLSConfig() *tls.Config {
	if s.certificate.Load() == nil {
		return nil
	}
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return s.certificate.Load(), nil },
	}
}
