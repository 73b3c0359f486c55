package fsm

import (
	"bytes"
	"errors"
	"testing"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/idempotency"
	"github.com/hivellm/nexus/fsm/internal/result"
	"github.com/hivellm/nexus/tenancy"
)

func TestIdempotency_RecordRoundTrip(t *testing.T) {
	k := &result.IdempotencyRecord{
		Hash: [32]byte{1, 2}, Index: 9, ArrivedMs: -4, Stats: []byte("s"), Rows: []byte("r"), Refusal: []byte("f"),
		Err: &tenancy.QuotaError{Quota: tenancy.QuotaNodes, Limit: 1, Used: 2, Wanted: 3},
	}
	raw := idempotency.Encode(k)
	got, err := idempotency.Decode(raw)
	if err != nil || !bytes.Equal(idempotency.Encode(got), raw) {
		t.Fatalf("%+v, %v", got, err)
	}
	for i := range raw {
		if _, err := idempotency.Decode(raw[:i]); !errors.Is(err, fields.ErrMalformed) {
			t.Fatalf("%d bytes of %d: %v", i, len(raw), err)
		}
	}
}

func TestCheckKey_AcceptsOnlyVisibleASCII(t *testing.T) {
	for key, valid := range map[string]bool{"order-1": true, "": false, "a b": false, "ü": false} {
		if err := idempotency.CheckKey(key); (err == nil) != valid {
			t.Errorf("%q: %v", key, err)
		}
	}
}
