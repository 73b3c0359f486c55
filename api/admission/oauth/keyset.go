package oauth

import (
	"crypto/rsa"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/go-jose/go-jose/v4"
)

const (
	maxKeys = 100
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
