package simulation_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/simulation"
)

func TestAllowances_AreGrantedByTheManual(t *testing.T) {
	for _, a := range simulation.Allowances {
		page, err := os.ReadFile(filepath.Join("../../../docs", a.Page))
		if check(t, err); !strings.Contains(strings.Join(strings.Fields(string(page)), " "), a.Sentence) {
			t.Errorf("%s does not say %q", a.Page, a.Sentence)
		}
	}
}
