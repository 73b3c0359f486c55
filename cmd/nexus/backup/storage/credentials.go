package storage

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

const (
	// roleTimeout bounds a request for a role's credentials.
	roleTimeout = 10 * time.Second
	// metadataTimeout is shorter, because outside of EC2 nothing answers at that address.
	metadataTimeout = time.Second
)

// errCredentials is wrapped by all errors of chain.
var errCredentials = errors.New("no S3 credentials")

// chain finds credentials in the order of the AWS SDKs. The library's own chain drops all errors and then sends anonymous
// requests, and it ignores AWS_EC2_METADATA_DISABLED. The library serializes the calls.
type chain struct {
	region    string
	transport *http.Transport
	current   credentials.Provider // nil until one has succeeded
}

func (c *chain) IsExpired() bool { return c.current == nil || c.current.IsExpired() }

func (c *chain) Retrieve() (credentials.Value, error) { return c.RetrieveWithCredContext(nil) }

func (c *chain) RetrieveWithCredContext(cc *credentials.CredContext) (credentials.Value, error) {
	c.current = nil
	value, err := c.find(cc)
	if err != nil {
		return value, fmt.Errorf("%w: %v", errCredentials, err) // not %w: a missing token file is not a missing object
	}
	return value, nil
}

// find takes the first source that is configured. If that fails it tries no other, which would be another identity.
func (c *chain) find(cc *credentials.CredContext) (credentials.Value, error) {
	const advice = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or run with a role"
	from := func(source string, provider credentials.Provider) (credentials.Value, error) {
		value, err := provider.RetrieveWithCredContext(cc)
		if err == nil && (value.AccessKeyID == "" || value.SecretAccessKey == "") {
			err = errNoKeys
		}
		if err != nil {
			return value, fmt.Errorf("%s: %w", source, err)
		}
		c.current = provider
		return value, nil
	}
	profile := os.Getenv("AWS_PROFILE")
	switch {
	case os.Getenv("AWS_ACCESS_KEY_ID")+os.Getenv("AWS_SECRET_ACCESS_KEY") != "":
		return from("AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", &credentials.EnvAWS{})
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		return from("web identity", &credentials.IAM{Region: c.region, Client: &http.Client{Transport: c.transport, Timeout: roleTimeout},
			Endpoint: cmp.Or(os.Getenv("AWS_ENDPOINT_URL_STS"), os.Getenv("AWS_ENDPOINT_URL"))})
	}
	value, err := from("profile "+cmp.Or(profile, "default"), &credentials.FileAWSCredentials{})
	switch {
	case err == nil:
		return value, nil
	case errors.Is(err, errNoKeys) && profile != "":
		return value, fmt.Errorf("%w (profiles with role_arn are not supported)", err)
	case profile != "" || !profileIsAbsent(err):
		return value, withoutFileContent(err)
	case os.Getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")+os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != "":
		return from("the container's role", &credentials.IAM{Client: directClient(roleTimeout)})
	case strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true"):
		return value, errors.New(advice)
	}
	return from(advice+"; the instance's role", &credentials.IAM{
		Client: directClient(metadataTimeout), Endpoint: strings.TrimSuffix(os.Getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT"), "/"),
	})
}

var errNoKeys = errors.New("the access key or its secret is missing")

// profileIsAbsent tells a missing profile from a broken one. A service may have no home directory, or no access to it. The
// library has no error values for a missing section or home.
func profileIsAbsent(err error) bool {
	return errors.Is(err, errNoKeys) || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) ||
		strings.HasSuffix(err.Error(), "does not exist") || strings.HasSuffix(err.Error(), "is not defined")
}

// withoutFileContent cuts an error after its first cause, because the parser of the shared files goes on to quote the line.
func withoutFileContent(err error) error {
	if errors.As(err, new(*fs.PathError)) {
		return err
	}
	parts := strings.SplitN(err.Error(), ": ", 3)
	return errors.New(strings.Join(parts[:min(2, len(parts))], ": "))
}

// directClient is for link-local addresses, which no proxy can reach.
func directClient(timeout time.Duration) *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: timeout}
}
