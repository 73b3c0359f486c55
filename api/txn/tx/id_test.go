package tx

import (
	"crypto/rand"
	"io"
	"strings"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// TestSealer_KeepsGoldenIDs checks that nodes of different releases open each other's ids. The ids are never rewritten.
func TestSealer_KeepsGoldenIDs(t *testing.T) {
	defer func(random io.Reader) { rand.Reader = random }(rand.Reader)
	s, _ := NewSealer([]byte("golden secret"), "golden cluster")
	account := &tenancy.Account{ID: tenancy.IDFromNumber(258), Status: tenancy.StatusActive}
	for want, databases := range map[ID][]string{
		{"nxt_YSBub25jZSBvZiBqdXN0IDI0IGJ5dGVz__ocLU5v40Bs784VVQ9xICs0prmXWPpN28XGMVsZxEeQzRw", "n1", 7, 12345, false}:  nil,
		{"nxt_YSBub25jZSBvZiBqdXN0IDI0IGJ5dGVz_PocLE5v40Br784VVQ9xEBM0peVnSMSj_SHdau9oAdSz7Z4", "n2", 1 << 40, 1, true}: {"b", "a"},
	} {
		binding, _ := tenancy.NewBinding(databases, "")
		caller, _ := tenancy.PrincipalOf(&tenancy.KeyRecord{Role: tenancy.RoleTenant, Tenant: account.ID, Narrowing: tenancy.Narrowing{Binding: binding}}, account, 0)
		rand.Reader = strings.NewReader("a nonce of just 24 bytes")
		if got, err := s.SealFor(caller, want); err != nil || got != want {
			t.Errorf("sealed %v, %v; want %v", got, err, want)
		}
		if got, err := s.OpenFor(caller, want.Text); err != nil || got != want {
			t.Errorf("opened %v, %v; want %v", got, err, want)
		}
	}
}
