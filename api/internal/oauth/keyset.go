package oauth

import (
	"context"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"

	"github.com/go-jose/go-jose/v4"
	"github.com/modelcontextprotocol/go-sdk/auth"
)

const (
	maxKeySetBytes = 1 << 20
	maxKeys        = 100
	maxRedirects   = 5
	// minRSABits is the least that RFC 7518 allows.
	minRSABits = 2048
	// maxVerified bounds the tokens whose signatures need no second check.
	maxVerified = 16_384
)

// algorithms are those with a public key. With a shared secret, whoever can check a token could also make one.
var algorithms = []jose.SignatureAlgorithm{
	jose.RS256, jose.RS384, jose.RS512, jose.PS256, jose.PS384, jose.PS512, jose.ES256, jose.ES384, jose.ES512, jose.EdDSA,
}

// keySet is one version of the issuer's signing keys, with the tokens that they have verified. A withdrawn key thus takes its
// tokens with it. It is safe for concurrent use.
type keySet struct {
	keys   []jose.JSONWebKey
	digest [sha256.Size]byte // of the document

	mu       sync.RWMutex
	verified map[[sha256.Size]byte]Grant // by the hash of the token; guarded by mu
}

// parseKeySet skips keys that are not for signatures or cannot be used, as RFC 7517 asks in section 5.
func parseKeySet(document []byte) (*keySet, error) {
	var listed struct{ Keys []json.RawMessage }
	if err := json.Unmarshal(document, &listed); err != nil || listed.Keys == nil {
		return nil, errors.New("the response is not a JSON Web Key Set")
	}
	if len(listed.Keys) > maxKeys {
		return nil, fmt.Errorf("the set has more than %d keys", maxKeys)
	}
	set := &keySet{digest: sha256.Sum256(document), verified: map[[sha256.Size]byte]Grant{}}
	for _, encoded := range listed.Keys {
		var key jose.JSONWebKey
		if key.UnmarshalJSON(encoded) != nil || !key.IsPublic() || key.Use != "" && key.Use != "sig" {
			continue
		}
		if public, ok := key.Key.(*rsa.PublicKey); !ok || public.N.BitLen() >= minRSABits {
			set.keys = append(set.keys, key)
		}
	}
	return set, nil
}

var (
	errUnknownKey = errors.New("it is not signed by any key that the issuer publishes")
	errSignature  = errors.New("its signature is wrong")
)

// check returns errUnknownKey if a newer set might verify the signature, and errSignature if none would.
func (s *keySet) check(signed *jose.JSONWebSignature) error {
	header, err := signed.Signatures[0].Header, errUnknownKey
	for _, key := range s.keys {
		if header.KeyID != "" && key.KeyID != header.KeyID {
			continue
		}
		if key.Algorithm == "" || key.Algorithm == header.Algorithm {
			if _, wrong := signed.Verify(key); wrong == nil {
				return nil
			}
		}
		if header.KeyID != "" {
			err = errSignature
		}
	}
	return err
}

func (s *keySet) recall(token [sha256.Size]byte) (Grant, bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	grant, ok := s.verified[token]
	return grant, ok
}

func (s *keySet) remember(token [sha256.Size]byte, grant Grant) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.verified) >= maxVerified {
		for random := range s.verified {
			delete(s.verified, random)
			break
		}
	}
	s.verified[token] = grant
}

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

// keysURL asks the issuer's metadata for the address of its keys, unless the settings have it.
func (s Settings) keysURL(ctx context.Context, client *http.Client) (string, error) {
	if s.KeysURL != "" {
		return s.KeysURL, nil
	}
	metadata, err := auth.GetAuthServerMetadata(ctx, strings.TrimSuffix(s.Issuer, "/"), client)
	if err == nil && metadata == nil {
		err = errors.New("none of the well-known paths has it")
	}
	if err == nil {
		err = checkURL(metadata.JWKSURI)
	}
	if err != nil {
		return "", fmt.Errorf("find jwks_uri in the issuer's metadata (oauth.jwks_url can name it instead): %w", err)
	}
	return metadata.JWKSURI, nil
}

func (s Settings) fetchKeySet(ctx context.Context, client *http.Client) (*keySet, error) {
	address, err := s.keysURL(ctx, client)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	document, err := io.ReadAll(io.LimitReader(response.Body, maxKeySetBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", address, err)
	case response.StatusCode != http.StatusOK:
		return nil, fmt.Errorf("%s answers with status %d", address, response.StatusCode)
	case len(document) > maxKeySetBytes:
		return nil, fmt.Errorf("%s answers with more than %d bytes", address, maxKeySetBytes)
	}
	return parseKeySet(document)
}
