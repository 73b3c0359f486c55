package bookmark

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"

	"golang.org/x/crypto/chacha20poly1305"
)

// This file encrypts the tokens that a client holds and only its cluster reads: bookmarks and transaction ids.
//
// A token is a prefix, then the base64url form of a random nonce and the payload under XChaCha20-Poly1305. The key is derived
// by HKDF from the cluster's secret and id, and the owner is associated data. So a token of another owner, cluster or
// purpose is as invalid as a token that was changed.

const (
	nonceBytes = chacha20poly1305.NonceSizeX
	overhead   = nonceBytes + chacha20poly1305.Overhead
)

// SealFormat describes a kind of token.
type SealFormat struct {
	Prefix, Purpose      string // Purpose is HKDF's info
	MinPayload, MaxToken int    // in bytes
}

// Decode returns a token's nonce and ciphertext, or false if no cluster can have made the token.
func (f SealFormat) Decode(token string) ([]byte, bool) {
	body, ok := strings.CutPrefix(token, f.Prefix)
	if !ok || len(token) > f.MaxToken {
		return nil, false
	}
	sealed, err := base64.RawURLEncoding.Strict().DecodeString(body)
	return sealed, err == nil && len(sealed) >= overhead+f.MinPayload
}

// SealKey seals and opens one cluster's tokens of one format. It is safe for concurrent use.
type SealKey struct {
	format SealFormat
	aead   cipher.AEAD
}

// NewKey derives a cluster's key.
func (f SealFormat) NewKey(clusterSecret []byte, clusterID string) (*SealKey, error) {
	var aead cipher.AEAD
	key, err := hkdf.Key(sha256.New, clusterSecret, []byte(clusterID), f.Purpose, chacha20poly1305.KeySize)
	if err == nil {
		aead, err = chacha20poly1305.NewX(key)
	}
	if err != nil {
		return nil, fmt.Errorf("derive the key for %q: %w", f.Purpose, err)
	}
	return &SealKey{f, aead}, nil
}

// Seal returns a new token.
func (k *SealKey) Seal(owner, payload []byte) string {
	// The cipher's arguments escape to the heap. Copies share one allocation, since every read makes a bookmark.
	size := overhead + len(payload)
	buffer := append(make([]byte, size, size+len(owner)), owner...)
	nonce := buffer[:nonceBytes]
	rand.Read(nonce) // never fails
	sealed := k.aead.Seal(nonce, nonce, append(nonce, payload...)[nonceBytes:], buffer[size:])
	return string(base64.RawURLEncoding.AppendEncode(append(make([]byte, 0, 256), k.format.Prefix...), sealed))
}

// Open returns a payload of at least MinPayload bytes, or false unless this key sealed the token for this owner.
func (k *SealKey) Open(owner []byte, token string) ([]byte, bool) {
	sealed, ok := k.format.Decode(token)
	if !ok {
		return nil, false
	}
	payload, err := k.aead.Open(nil, sealed[:nonceBytes], sealed[nonceBytes:], owner)
	return payload, err == nil
}
