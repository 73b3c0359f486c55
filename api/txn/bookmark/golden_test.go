package bookmark

import (
	"bufio"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// TestSealer_OpensGoldenTexts: bookmarks of earlier versions stay valid, and the same nonce gives the same bookmark.
// Lines: tenant epoch index text.
func TestSealer_OpensGoldenTexts(t *testing.T) {
	file, err := os.Open("testdata/golden.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	defer func(random io.Reader) { rand.Reader = random }(rand.Reader)
	s, lines := sealer(t, "golden secret", "0b0e7a52-4d0e-4d0b-9f5e-000000000001"), 0
	for scanner := bufio.NewScanner(file); scanner.Scan(); {
		if strings.HasPrefix(scanner.Text(), "#") {
			continue
		}
		var (
			tenant uint64
			want   Position
			text   string
		)
		if _, err := fmt.Sscan(scanner.Text(), &tenant, &want.Epoch, &want.Index, &text); err != nil {
			t.Fatal(err)
		}
		got, err := s.Open(tenancy.IDFromNumber(tenant), text)
		if err != nil || got != want {
			t.Errorf("%s: got %v, %v; want %v", text, got, err, want)
		}
		rand.Reader = base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(text[len(prefix):]))
		if again := s.Seal(tenancy.IDFromNumber(tenant), want); again != text {
			t.Errorf("sealed %s, want %s", again, text)
		}
		lines++
	}
	if lines == 0 {
		t.Fatal("no golden texts")
	}
}
