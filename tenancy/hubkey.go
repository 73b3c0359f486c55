package tenancy

import (
	"crypto/sha256"
	"strings"
)

// The length of the text of a key that HiveHub generates, in bytes. HiveHub does not publish a format.
const minHubKey, maxHubKey = 16, 512

// ParseHubKey returns the id and the hash under which a key that HiveHub generated is stored. Both are derived from the
// text, so that a request finds the record without a search. It returns false if the text is not 16 to 512 visible ASCII
// characters, or if it begins like a key of Nexus.
func ParseHubKey(text string) (ParsedKey, bool) {
	_, _, own := cutKind(text)
	invisible := func(r rune) bool { return r <= ' ' || r > '~' }
	if own || len(text) < minHubKey || len(text) > maxHubKey || strings.ContainsFunc(text, invisible) {
		return ParsedKey{}, false
	}
	var id [KeyIDLength]byte
	idHash := sha256.Sum256([]byte("nexus hub key id\x00" + text))
	writeBase62(id[:], words(idHash[:KeyIDBytes]))
	return ParsedKey{Kind: KeyLive, ID: string(id[:]), SecretHash: sha256.Sum256([]byte("nexus hub key secret\x00" + text))}, true
}
