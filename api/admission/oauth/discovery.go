package oauth

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

const (
	maxDocumentBytes = 1 << 20
	maxRedirects     = 5
)

// newClient returns a client that also reaches private addresses: the operator names the issuer, and no caller can.
func newClient() *http.Client {
	return &http.Client{
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true},
		CheckRedirect: func(next *http.Request, earlier []*http.Request) error {
			if len(earlier) > maxRedirects {
				return errors.New("too many redirects")
			}
			return checkURL(next.URL.String())
		},
	}
}

func (s Settings) fetchKeySet(ctx context.Context, client *http.Client) (*keySet, error) {
	address, err := s.keysURL(ctx, client)
	if err != nil {
		return nil, err
	}
	document, err := download(ctx, client, address)
	if err != nil {
		return nil, err
	}
	return parseKeySet(document)
}

// keysURL asks the issuer's metadata for the address of its keys, unless the settings have it. It tries the locations of RFC 8414
// and of OpenID Connect. Providers answer those that they lack with any status, or with a login page.
func (s Settings) keysURL(ctx context.Context, client *http.Client) (string, error) {
	if s.KeysURL != "" {
		return s.KeysURL, nil
	}
	issuer, err := url.Parse(strings.TrimSuffix(s.Issuer, "/"))
	if err != nil {
		return "", err
	}
	const oauthPath, openIDPath = "/.well-known/oauth-authorization-server", "/.well-known/openid-configuration"
	origin, path := issuer.Scheme+"://"+issuer.Host, issuer.EscapedPath()
	var reasons []string
	for _, location := range slices.Compact([]string{oauthPath + path, openIDPath + path, path + openIDPath}) {
		address, err := s.readMetadata(ctx, client, origin+location)
		if err == nil {
			return address, nil
		}
		reasons = append(reasons, err.Error())
	}
	return "", fmt.Errorf("find jwks_uri in the issuer's metadata (oauth.jwks_url can name it instead): %s", strings.Join(reasons, "; "))
}

// readMetadata returns the jwks_uri of a document. The other fields, such as those about PKCE, concern only clients.
func (s Settings) readMetadata(ctx context.Context, client *http.Client, address string) (string, error) {
	document, err := download(ctx, client, address)
	if err != nil {
		return "", err
	}
	var metadata struct {
		Issuer  string `json:"issuer"`
		KeysURL string `json:"jwks_uri"`
	}
	if json.Unmarshal(document, &metadata) != nil {
		return "", fmt.Errorf("%s is not a metadata document", address)
	}
	if strings.TrimSuffix(metadata.Issuer, "/") != strings.TrimSuffix(s.Issuer, "/") {
		return "", fmt.Errorf("%s describes the issuer %.200q", address, metadata.Issuer)
	}
	if err := checkURL(metadata.KeysURL); err != nil {
		return "", fmt.Errorf("jwks_uri of %s: %w", address, err)
	}
	return metadata.KeysURL, nil
}

func download(ctx context.Context, client *http.Client, address string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	document, err := io.ReadAll(io.LimitReader(response.Body, maxDocumentBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", address, err)
	case response.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("%s answers with status %d", address, response.StatusCode)
	case len(document) > maxDocumentBytes:
		return nil, fmt.Errorf("%s answers with more than %d bytes", address, maxDocumentBytes)
	}
	return document, nil
}
