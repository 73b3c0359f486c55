package storage

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

const (
	dialTimeout = 5 * time.Second
	// stallTimeout ends a connection on which nothing moves. Unlike a limit for a whole request it suits any bandwidth.
	stallTimeout = 30 * time.Second
	// attempts is how often the library sends a request that fails with a network error, 408, 429, 500 or 502 to 504. It waits
	// up to 0.2, 0.4, 0.8 and 1 s after them.
	attempts = 4
)

// CheckEndpoint returns an error unless text is "" or the URL of a server. The error does not repeat it.
func CheckEndpoint(text string) error {
	if text == "" {
		return nil
	}
	_, err := parseEndpoint(text)
	return err
}

func parseEndpoint(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || u.RawQuery+u.Fragment != "" {
		return nil, errors.New("the S3 endpoint must be https://HOST[:PORT][/PATH] or the same with http, without credentials or parameters")
	}
	return u, nil
}

func openBucket(location string, options Options) (*bucket, error) {
	endpoint, err := parseEndpoint(cmp.Or(options.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), "https://s3.amazonaws.com"))
	if err != nil {
		return nil, err
	}
	lookup, badAddressing := options.lookup()
	encryption, badEncryption := options.serverSide()
	if err := errors.Join(badAddressing, badEncryption); err != nil {
		return nil, err
	}
	if lookup == minio.BucketLookupDNS && net.ParseIP(endpoint.Hostname()) != nil {
		return nil, errors.New("virtual addressing needs an S3 endpoint with a host name")
	}
	secure := endpoint.Scheme == "https"
	transport, err := newTransport(secure)
	if err != nil {
		return nil, err
	}
	region := cmp.Or(options.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")) // without one, the library asks the bucket
	keys := credentials.New(&chain{region: region, transport: transport})
	path := strings.TrimRight(endpoint.Path, "/")
	var sender http.RoundTripper = transport
	if path != "" {
		sender = belowPath{path, keys, transport}
	}
	core, err := minio.NewCore(endpoint.Host, &minio.Options{
		Creds: keys, Secure: secure, Transport: sender, Region: region, MaxRetries: attempts, BucketLookup: lookup,
	})
	if err != nil {
		return nil, fmt.Errorf("the S3 endpoint %s: %w", endpoint.Host, err)
	}
	b := &bucket{core: core, endpoint: endpoint.Scheme + "://" + endpoint.Host + path}
	b.putOptions = minio.PutObjectOptions{ContentType: "application/octet-stream", DisableContentSha256: true, ServerSideEncryption: encryption}
	b.equalParts = strings.HasSuffix(strings.ToLower(endpoint.Hostname()), ".r2.cloudflarestorage.com")
	b.name, b.prefix = splitURL(location)
	if b.prefix != "" {
		b.prefix += "/"
	}
	return b, nil
}

func newTransport(secure bool) (*http.Transport, error) {
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, DialContext: dial, TLSHandshakeTimeout: 2 * dialTimeout,
		MaxIdleConnsPerHost: 16, IdleConnTimeout: stallTimeout / 2, DisableCompression: true,
	}
	if file := os.Getenv("AWS_CA_BUNDLE"); file != "" && secure {
		certificates, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read AWS_CA_BUNDLE: %w", err)
		}
		transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
		if !transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(certificates) {
			return nil, fmt.Errorf("read AWS_CA_BUNDLE: %s holds no certificate", file)
		}
	}
	return transport, nil
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return stallConn{conn}, nil
}

// stallConn moves both deadlines at each call, so that the wait for a response lasts while its request is being sent.
type stallConn struct{ net.Conn }

func (c stallConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout)) // fails only on a closed connection, as the read will
	return c.Conn.Read(p)
}

func (c stallConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout)) // as in Read
	return c.Conn.Write(p)
}
