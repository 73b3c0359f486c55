package activity

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func TestFingerprint_DependsOnSecretTenantAndText(t *testing.T) {
	one, other := &Monitor{fingerprintKey: fingerprintKey([]byte("one"))}, &Monitor{fingerprintKey: fingerprintKey([]byte("other"))}
	ann, bob := tenancy.IDFromNumber(1), tenancy.IDFromNumber(2)
	want := one.Fingerprint(ann, "RETURN 1")
	if got := one.Fingerprint(ann, "RETURN 1"); got != want {
		t.Errorf("the same input gives %s and %s", got, want)
	}
	for name, got := range map[string]string{
		"secret": other.Fingerprint(ann, "RETURN 1"), "tenant": one.Fingerprint(bob, "RETURN 1"), "text": one.Fingerprint(ann, "RETURN 2"),
	} {
		if got == want {
			t.Errorf("the fingerprint does not depend on the %s", name)
		}
	}
}

func TestTruncate_CutsBetweenCharacters(t *testing.T) {
	for limit, want := range map[int]string{0: "…", 1: "a…", 2: "aé…", 4: "aéb"} {
		if got := truncate("aéb", limit); got != want {
			t.Errorf("limit %d: got %q, want %q", limit, got, want)
		}
	}
}
