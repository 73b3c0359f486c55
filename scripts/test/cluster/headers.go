package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// rateHeadersFile sets the rate limit headers of a response under rateHeadersCondition, after the limits are checked.
const (
	rateHeadersFile      = "api/rest/limits.go"
	rateHeadersCondition = "if standing.Terms != nil {"
)

// overlayRateHeaders adds to an overlay a copy of rateHeadersFile in which the condition never holds.
func overlayRateHeaders(root, dir string, replace map[string]string) error {
	source := filepath.Join(root, rateHeadersFile)
	current, patched := replace[source]
	if !patched {
		current = source
	}
	content, err := os.ReadFile(current)
	if err != nil {
		return fmt.Errorf("omit the rate limit headers: %w", err)
	}
	if found := strings.Count(string(content), rateHeadersCondition); found != 1 {
		return fmt.Errorf("omit the rate limit headers: %s has %q %d times, not once", rateHeadersFile, rateHeadersCondition, found)
	}
	replace[source] = filepath.Join(dir, "no_rate_headers.go")
	return os.WriteFile(replace[source], []byte(strings.Replace(string(content), rateHeadersCondition, "if false {", 1)), 0o600)
}
