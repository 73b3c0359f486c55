package sdk

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// idKinds are the prefixes of external ids, and what may follow each.
var idKinds = map[string]struct {
	valid func(string) bool
	needs string
}{
	"sha256": {matches(`x{64}`), "64 hexadecimal digits"},
	"blake3": {matches(`x{64}`), "64 hexadecimal digits"},
	"sha512": {matches(`x{128}`), "128 hexadecimal digits"},
	"bytes":  {matches(`(xx){1,64}`), "1 to 64 bytes in hexadecimal"},
	"uuid":   {matches(`x{8}(-x{4}){3}-x{12}`), "a UUID with its hyphens"},
	"str":    {func(text string) bool { return text != "" && len(text) <= 256 }, "1 to 256 bytes of text"},
}

// matches returns a test for a pattern in which x is a hexadecimal digit.
func matches(pattern string) func(string) bool {
	return regexp.MustCompile("^" + strings.ReplaceAll(pattern, "x", "[[:xdigit:]]") + "$").MatchString
}

// canonicalID checks an external id, and returns it with hexadecimal digits in lower case.
func canonicalID(id string) (string, error) {
	prefix, rest, _ := strings.Cut(id, ":")
	switch kind, known := idKinds[prefix]; {
	case !known:
		return "", errors.New("an external id must begin with uuid:, str:, bytes:, sha256:, sha512: or blake3: and its value")
	case !kind.valid(rest):
		return "", fmt.Errorf("an external id that begins with %s: needs %s", prefix, kind.needs)
	case prefix == "str":
		return id, nil
	}
	return strings.ToLower(id), nil
}
