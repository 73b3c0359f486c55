package tenancy

import (
	"crypto/sha256"
	"io"
)

// The keys that one parent derives are a family: their ids share a prefix, which is a hash of the parent's id. The directory of
// cells needs one route for all of them.
const familyLength = 9

// KeyFamily returns the part of a key's id that it would share with its family.
func KeyFamily(id string) string { return id[:min(len(id), familyLength)] }

func familyOfParent(id string) string {
	var family [familyLength]byte
	hash := sha256.Sum256([]byte(id))
	writeBase62(family[:], words(hash[:KeyIDBytes]))
	return string(family[:])
}

// Generate gives the record a new id and secret, and returns the key. The id of a derived key is in its parent's family.
// HiveHub does not know the new key, even if it generated the one that the record was copied from.
func (r *KeyRecord) Generate(random io.Reader) (KeyText, error) {
	family := ""
	if r.Narrowing.Parent != "" {
		family = familyOfParent(r.Narrowing.Parent)
	}
	key, part, err := generateKey(r.Kind, family, random)
	r.ID = part.ID
	r.SecretSHA256 = part.SecretHash
	r.Narrowing.HubID = ""
	return key, err
}
