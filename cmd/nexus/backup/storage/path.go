package storage

import (
	"errors"
	"net/http"
	"regexp"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/s3utils"
	"github.com/minio/minio-go/v7/pkg/signer"
)

// belowPath sends requests to an endpoint with a path, which the library does not take. As with AWS's SDKs, the signature covers
// that path, so each request is signed again.
type belowPath struct {
	path string
	keys *credentials.Credentials
	next http.RoundTripper
}

var signedRegion = regexp.MustCompile(`/\d{8}/([^/]*)/s3/aws4_request`)

// RoundTrip implements http.RoundTripper.
func (b belowPath) RoundTrip(original *http.Request) (*http.Response, error) {
	r := original.Clone(original.Context())
	r.URL.Path = b.path + r.URL.Path
	r.URL.RawPath = s3utils.EncodePath(r.URL.Path)
	scope := signedRegion.FindStringSubmatch(r.Header.Get("Authorization"))
	if scope == nil {
		return b.next.RoundTrip(r)
	}
	keys, err := b.keys.GetWithContext(nil)
	if err != nil {
		if r.Body != nil {
			err = errors.Join(err, r.Body.Close())
		}
		return nil, err
	}
	return b.next.RoundTrip(signer.SignV4(*r, keys.AccessKeyID, keys.SecretAccessKey, keys.SessionToken, scope[1]))
}
