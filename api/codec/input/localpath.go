package input

import (
	"fmt"
	"regexp"
)

// This file tells local paths from URLs. To the operating system s3://bucket/x is a valid relative path, so without
// this check a backup to it would silently stay on this machine.

// scheme matches the start of a URL, also once a script has cleaned its two slashes into one.
var scheme = regexp.MustCompile(`^\s*([A-Za-z][A-Za-z0-9+.-]*):/`)

// CheckLocalPath returns an error if path is a URL. The error leaves out all but the scheme, since a URL may contain a password.
func CheckLocalPath(path string) error {
	found := scheme.FindStringSubmatch(path)
	if found == nil {
		return nil
	}
	return fmt.Errorf("URLs (%s://) are not supported: name a local path, such as that of a mounted volume; write ./ before a local name that looks like a URL", found[1])
}
