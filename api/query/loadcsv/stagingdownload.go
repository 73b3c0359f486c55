package loadcsv

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/netip"
	"net/url"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

const (
	maxRedirects = 10
	// maxAddresses is how many addresses of a name are tried.
	maxAddresses   = 8
	maxHeaderBytes = 64 << 10
	headerTimeout  = time.Minute
)

// download begins to read a URL.
func (s *Staging) download(ctx context.Context, u *url.URL) (io.ReadCloser, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, stagingFailure(u.String(), "it is not a URL", "")
	}
	request.Header.Set("User-Agent", "nexus-load-csv")
	jar, _ := cookiejar.New(nil) // never fails. Some hosts redirect to a URL that expects their cookie
	response, err := (&http.Client{Transport: guard{s, u}, Jar: jar, CheckRedirect: checkRedirect}).Do(request)
	if refused, ok := errors.AsType[*apierror.Error](err); ok {
		return nil, refused
	}
	switch {
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return nil, stagingFailure(u.String(), "the host's certificate is not valid", "")
	case err != nil: // its text would tell the addresses of the node's network
		return nil, stagingFailure(u.String(), "the host cannot be reached, or does not answer in HTTP", "")
	}
	reason := fmt.Sprintf("the host answers with status %d", response.StatusCode)
	if response.StatusCode == http.StatusOK {
		encoding := response.Header.Get("Content-Encoding")
		if encoding == "" || encoding == "identity" || encoding == "gzip" { // gzip is recognised by its content
			return response.Body, nil
		}
		reason = fmt.Sprintf("the content encoding %.20q is not supported", encoding)
	}
	response.Body.Close()
	return nil, stagingFailure(u.String(), reason, "")
}

func checkRedirect(next *http.Request, before []*http.Request) error {
	next.Header.Del("Referer") // it would pass a signed URL on
	switch {
	case len(before) > maxRedirects:
		return stagingFailure(before[0].URL.String(), fmt.Sprintf("it redirects more than %d times", maxRedirects), "")
	case before[len(before)-1].URL.Scheme == "https" && next.URL.Scheme != "https":
		return stagingFailure(before[0].URL.String(), "it redirects from https to another scheme", "")
	}
	return nil
}

// guard checks each request of a download: the first one, and those after redirects.
type guard struct {
	store *Staging
	first *url.URL
}

// RoundTrip implements http.RoundTripper. Each request has a transport of its own, without a proxy, so that no connection
// serves a host for which it was not checked.
func (g guard) RoundTrip(request *http.Request) (*http.Response, error) {
	h := hostOf(request.URL)
	if !g.store.lists(h) {
		reason := "this node does not download from %.200s"
		if request.Response != nil {
			reason = "it redirects to %.200s, from which this node does not download"
		}
		return nil, stagingFailure(g.first.String(), fmt.Sprintf(reason, h.scheme+"://"+request.URL.Host), hintClient+"; or ask the operator to add the host to load_csv.hosts")
	}
	transport := &http.Transport{
		DialContext:       func(context.Context, string, string) (net.Conn, error) { return g.connect(request.Context(), h) },
		DisableKeepAlives: true, DisableCompression: true,
		TLSHandshakeTimeout: dialTimeout, ResponseHeaderTimeout: headerTimeout, MaxResponseHeaderBytes: maxHeaderBytes,
	}
	return transport.RoundTrip(request)
}

// connect resolves a name once, and dials only addresses that it has checked.
func (g guard) connect(ctx context.Context, h host) (conn net.Conn, err error) {
	literal, notLiteral := netip.ParseAddr(h.name)
	addresses := []netip.Addr{literal}
	if notLiteral != nil {
		if addresses, err = g.store.resolve(ctx, "ip", h.name); err != nil {
			return nil, err
		}
	}
	err = stagingFailure(g.first.String(), fmt.Sprintf("%.200s has no public address", h.name), hintClient+"; or ask the operator to add its network to load_csv.private_networks")
	for _, address := range addresses[:min(len(addresses), maxAddresses)] {
		if !g.store.mayDial(h, address) {
			continue
		}
		if conn, err = g.store.dial(ctx, "tcp", net.JoinHostPort(address.Unmap().String(), h.port)); err == nil {
			break
		}
	}
	return conn, err
}
