package tenancy

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/vmihailenco/msgpack/v5"
)

// A key's text is nx_<kind>_<id>_<secret><checksum>, without a separator before the checksum.
const (
	keyPrefix = "nx_"
	// KeyIDLength is the length of a key's id in characters of base 62.
	KeyIDLength = 16
	// KeySecretLength is the length of a key's secret in characters: 32 bytes in base 62, left-padded.
	KeySecretLength   = 43
	keyChecksumLength = 6
	keyTailLength     = KeyIDLength + 1 + KeySecretLength + keyChecksumLength

	// KeyIDBytes is the number of random bytes for a key's id, which is their value modulo 62^16.
	KeyIDBytes = 16
	// KeySecretBytes is the number of random bytes for a key's secret.
	KeySecretBytes = 32
)

// KeyKind is the kind of a key, as its text states it.
type KeyKind string

// The kinds of keys. Live and test keys belong to a tenant and differ only in name; op keys belong to operators.
const (
	KeyLive     KeyKind = "live"
	KeyTest     KeyKind = "test"
	KeyOperator KeyKind = "op"
)

// Known reports whether the kind is one of the three.
func (k KeyKind) Known() bool { return k == KeyLive || k == KeyTest || k == KeyOperator }

// SecretHash is the SHA-256 of a key's secret, over its 43 ASCII characters. It is stored instead of the secret.
type SecretHash [sha256.Size]byte

// hashSecret returns the hash under which a secret of 43 characters is stored.
func hashSecret(secret string) SecretHash {
	var ascii [KeySecretLength]byte
	n := copy(ascii[:], secret)
	return sha256.Sum256(ascii[:n])
}

// String returns the hash in lower-case hexadecimal, as in secret_sha256.
func (h SecretHash) String() string { return hex.EncodeToString(h[:]) }

// Equal compares two hashes in constant time.
func (h SecretHash) Equal(other SecretHash) bool {
	return subtle.ConstantTimeCompare(h[:], other[:]) == 1
}

// ParseSecretHash parses 64 lower-case hexadecimal digits.
func ParseSecretHash(text string) (SecretHash, error) {
	var hash SecretHash
	if len(text) != 2*len(hash) {
		return SecretHash{}, fmt.Errorf("secret_sha256: expected %d hexadecimal digits, not %d characters", 2*len(hash), len(text))
	}
	for i := range len(text) {
		if c := text[i]; !isDigit(c) && (c < 'a' || c > 'f') {
			return SecretHash{}, fmt.Errorf("secret_sha256: character %d is not a lower-case hexadecimal digit", i+1)
		}
	}
	_, _ = hex.Decode(hash[:], []byte(text)) // cannot fail after these checks
	return hash, nil
}

// MarshalText encodes the hash as String does.
func (h SecretHash) MarshalText() ([]byte, error) { return []byte(h.String()), nil }

// UnmarshalText decodes what MarshalText returned.
func (h *SecretHash) UnmarshalText(text []byte) error {
	hash, err := ParseSecretHash(string(text))
	if err != nil {
		return err
	}
	*h = hash
	return nil
}

// EncodeMsgpack encodes the hash as 32 bytes.
func (h SecretHash) EncodeMsgpack(encoder *msgpack.Encoder) error { return encoder.EncodeBytes(h[:]) }

// DecodeMsgpack decodes what EncodeMsgpack wrote.
func (h *SecretHash) DecodeMsgpack(decoder *msgpack.Decoder) error {
	length, err := decoder.DecodeBytesLen()
	if err != nil {
		return err
	}
	if length != len(h) {
		return fmt.Errorf("secret hash: %d bytes instead of %d", length, len(h))
	}
	return decoder.ReadFull(h[:])
}

// KeyText is a complete key. It is shown to its owner once and never stored.
type KeyText = Secret

// KeyRecordPart is the part of a new key that is stored.
type KeyRecordPart struct {
	// ID is the key's public id, KeyIDLength characters of base 62.
	ID string
	// SecretHash replaces the secret.
	SecretHash SecretHash
}

// NewKeySecret returns the key for a kind and KeyIDBytes and KeySecretBytes random bytes. It is deterministic.
func NewKeySecret(kind KeyKind, idRandom, secretRandom []byte) (KeyText, KeyRecordPart, error) {
	return newKey(kind, "", idRandom, secretRandom)
}

func newKey(kind KeyKind, idPrefix string, idRandom, secretRandom []byte) (KeyText, KeyRecordPart, error) {
	if !kind.Known() {
		return KeyText{}, KeyRecordPart{}, fmt.Errorf("unknown key kind %q", clip(string(kind)))
	}
	if len(idRandom) != KeyIDBytes || len(secretRandom) != KeySecretBytes {
		return KeyText{}, KeyRecordPart{}, fmt.Errorf("got %d and %d random bytes for a key instead of %d and %d",
			len(idRandom), len(secretRandom), KeyIDBytes, KeySecretBytes)
	}
	var id [KeyIDLength]byte
	var secret [KeySecretLength]byte
	writeBase62(id[:], words(idRandom))
	copy(id[:], idPrefix)
	writeBase62(secret[:], words(secretRandom))

	text := keyPrefix + string(kind) + "_" + string(id[:]) + "_" + string(secret[:])
	sum := checksumDigits(checksum(text))
	part := KeyRecordPart{ID: string(id[:]), SecretHash: sha256.Sum256(secret[:])}
	return NewSecret(text + string(sum[:])), part, nil
}

// GenerateKey creates a key from the randomness that it reads.
func GenerateKey(kind KeyKind, random io.Reader) (KeyText, KeyRecordPart, error) {
	return generateKey(kind, "", random)
}

func generateKey(kind KeyKind, idPrefix string, random io.Reader) (KeyText, KeyRecordPart, error) {
	var bytes [KeyIDBytes + KeySecretBytes]byte
	if _, err := io.ReadFull(random, bytes[:]); err != nil {
		return KeyText{}, KeyRecordPart{}, fmt.Errorf("read randomness for a key: %w", err)
	}
	return newKey(kind, idPrefix, bytes[:KeyIDBytes], bytes[KeyIDBytes:])
}

// ErrKeySyntax means that a string is not a key: its shape, a character or its checksum is wrong. It never contains the
// string.
var ErrKeySyntax = errors.New("not a key: wrong shape or checksum")

// ParsedKey is the content of a key's text. It has not been checked against a record.
type ParsedKey struct {
	Kind KeyKind
	// ID is a substring of the parsed text and keeps that in memory. For longer use, take the ID of the record.
	ID         string
	SecretHash SecretHash
}

// ParseKey parses a key and checks its shape and checksum. The error is ErrKeySyntax. It does not allocate.
func ParseKey(text string) (ParsedKey, error) {
	kind, rest, ok := cutKind(text)
	if !ok || len(rest) != keyTailLength || rest[KeyIDLength] != '_' {
		return ParsedKey{}, ErrKeySyntax
	}
	id := rest[:KeyIDLength]
	secret := rest[KeyIDLength+1 : KeyIDLength+1+KeySecretLength]
	sum := checksumDigits(checksum(text[:len(text)-keyChecksumLength]))
	if text[len(text)-keyChecksumLength:] != string(sum[:]) || !allAlphabet(id) || !allAlphabet(secret) {
		return ParsedKey{}, ErrKeySyntax
	}
	return ParsedKey{Kind: kind, ID: id, SecretHash: hashSecret(secret)}, nil
}

// cutKind removes "nx_<kind>_" from a key's text.
func cutKind(text string) (KeyKind, string, bool) {
	if len(text) < len(keyPrefix) || text[:len(keyPrefix)] != keyPrefix {
		return "", "", false
	}
	rest := text[len(keyPrefix):]
	for _, kind := range [...]KeyKind{KeyLive, KeyTest, KeyOperator} {
		if n := len(kind); len(rest) > n && rest[:n] == string(kind) && rest[n] == '_' {
			return kind, rest[n+1:], true
		}
	}
	return "", "", false
}

// CheckKeyID returns an error if the string cannot be a key's id.
func CheckKeyID(id string) error {
	if len(id) != KeyIDLength || !allAlphabet(id) {
		return fmt.Errorf("%q is not a valid key id: expected %d letters or digits", clip(id), KeyIDLength)
	}
	return nil
}
