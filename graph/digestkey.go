package graph

import (
	"encoding"
	"hash"

	"golang.org/x/crypto/blake2b"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// digestKey is public and never changes: the digest detects divergence, not forgery (docs/specs/digest.md).
const digestKey = "nexus graph digest, key number 1"

// resumableHash is a hash whose state can be saved and restored.
type resumableHash interface {
	hash.Hash
	encoding.BinaryMarshaler
	encoding.BinaryUnmarshaler
}

// keyedStates has for each kind of record the state of the hash after the key and that kind. The key fills a block of its own,
// which would be half of the work for a small record.
var keyedStates = [...][]byte{
	recordkey.Node: keyedState(recordkey.Node), recordkey.Relationship: keyedState(recordkey.Relationship), recordkey.Schema: keyedState(recordkey.Schema),
	recordkey.State: keyedState(recordkey.State),
}

func newHash() resumableHash {
	h, err := blake2b.New(len(Digest{}), nil)
	mustHash(err)
	return h.(resumableHash)
}

// keyedState keys a hash as RFC 7693, section 3.3, says: the key's length goes into the first word of the state, and the padded
// key is the first block. The library does not save the state of a hash that it has keyed itself, as most keys are secret.
func keyedState(kind recordkey.Kind) []byte {
	const keyLengthAt = len("b2b") + 6 // the second lowest byte of the first word, in a saved state
	h := newHash()
	state, err := h.MarshalBinary()
	mustHash(err)
	state[keyLengthAt] ^= byte(len(digestKey))
	mustHash(h.UnmarshalBinary(state))
	var block [blake2b.BlockSize]byte
	copy(block[:], digestKey)
	h.Write(append(block[:], byte(kind)))
	state, err = h.MarshalBinary()
	mustHash(err)
	return state
}

func mustHash(err error) {
	if err != nil {
		panic("graph: " + err.Error())
	}
}
