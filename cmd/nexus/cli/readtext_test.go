package cli

import (
	"strings"
	"testing"
)

func TestReadText_RefusesWhatItWouldCutOff(t *testing.T) {
	const most = 1 << 20
	full := strings.Repeat("a", most)
	if text, err := readText(strings.NewReader("\xef\xbb\xbf"+full), "q", most); err != nil || string(text) != full {
		t.Errorf("at the limit: got %d bytes and %v", len(text), err)
	}
	if _, err := readText(strings.NewReader(full+"a"), "q", most); err == nil || err.Error() != "q has more than 1 MiB" {
		t.Errorf("beyond the limit: got %v", err)
	}
}
