package socket

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// Responses are delayed after FreeFailures guesses, counted by address and by key id, until the client pauses.
func TestDamping_SlowsGuessersOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := NewDamping()
		secret, _, err := tenancy.NewKeySecret("live", make([]byte, tenancy.KeyIDBytes), make([]byte, tenancy.KeySecretBytes))
		if err != nil {
			t.Fatal(err)
		}
		key := secret.Reveal()
		for i := range FreeFailures {
			if d.Failed(time.Now(), "10.0.0.1", "not a key") {
				t.Fatalf("failure %d is delayed, want only those after %d", i, FreeFailures)
			}
		}
		if !d.Failed(time.Now(), "10.0.0.1", "not a key") {
			t.Errorf("failure %d is not delayed", FreeFailures+1)
		}
		for range FreeFailures { // guesses of one key from other addresses
			d.Failed(time.Now(), strings.Repeat("x", 1+len(key)), key)
		}
		if !d.Failed(time.Now(), "10.9.9.9", key) {
			t.Error("guesses of one key from many addresses are not delayed")
		}
		time.Sleep(failureDecay)
		if d.Failed(time.Now(), "10.0.0.1", "not a key") {
			t.Errorf("a failure after a pause of %s is still delayed", failureDecay)
		}
		before := time.Now()
		d.Delay(t.Context())
		if took := time.Since(before); took != ResponseDelay {
			t.Errorf("delayed for %s, want %s", took, ResponseDelay)
		}
		for range maxDelayed {
			d.delayed <- struct{}{}
		}
		before = time.Now()
		d.Delay(t.Context())
		if time.Since(before) != 0 {
			t.Errorf("more than %d responses are delayed", maxDelayed)
		}
	})
}
