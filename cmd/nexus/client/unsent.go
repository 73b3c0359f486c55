package client

import (
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
)

// unsent is the error of a request that never had a connection: the dial or the TLS handshake failed.
type unsent struct{ cause error }

// Error implements error.
func (u *unsent) Error() string {
	advice := ""
	switch {
	case errors.As(u.cause, new(x509.UnknownAuthorityError)):
		advice = ": pass the cluster's ca.crt with --ca-file, or name it in NEXUS_CA_FILE"
	case errors.As(u.cause, new(x509.HostnameError)):
		advice = ": use a host in --addr that the certificate names"
	}
	return fmt.Sprintf("%v; nothing was sent%s", u.cause, advice)
}

// Unwrap returns the cause.
func (u *unsent) Unwrap() error { return u.cause }

// neverSent reports whether a request certainly did not reach a node.
func neverSent(err error) bool { return errors.As(err, new(*unsent)) }

// markingTransport marks the errors of requests that were not sent.
type markingTransport struct{ *http.Transport }

// RoundTrip implements http.RoundTripper.
func (t markingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(false) }, // the transport begins anew only where that is safe
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	}
	response, err := t.Transport.RoundTrip(request.WithContext(httptrace.WithClientTrace(request.Context(), trace)))
	if err != nil && !connected.Load() {
		return nil, &unsent{err}
	}
	return response, err
}
