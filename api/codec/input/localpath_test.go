package input

import (
	"strings"
	"testing"
)

func TestCheck_RefusesOnlyURLs(t *testing.T) {
	for _, url := range []string{"s3://bucket/x/", "S3://b", "s3:/bucket", " gs://b", "file:///var/x", "git+ssh://h/x", "https://user:secret@host/x"} {
		if err := CheckLocalPath(url); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %v, want a refusal without the password", url, err)
		}
	}
	for _, path := range []string{"", "-", "backups/", "./s3://bucket", "/mnt/s3://x", "a/b://c", "monday-12:00.nxb", "2027-01-31T12:/x"} {
		if err := CheckLocalPath(path); err != nil {
			t.Errorf("%q: %v", path, err)
		}
	}
}
