package config

import (
	"strings"
	"testing"
)

func TestPaths_RefuseURLs(t *testing.T) {
	for _, s := range settings {
		text := "s3://bucket/x"
		if s.key == "mcp.embedders" {
			text = "local http://127.0.0.1:1/v1/embeddings model " + text
		} else if !strings.HasSuffix(s.key, "_dir") && !strings.HasSuffix(s.key, "_file") {
			continue
		}
		if err := s.set(defaults(), text); err == nil || !strings.Contains(err.Error(), "URLs (s3://) are not supported") {
			t.Errorf("%s: got %v, want the URL refused", s.key, err)
		}
	}
}
