package fsm

import (
	"bytes"
	"errors"
	"testing"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

func TestIdempotency_RecordRoundTrip(t *testing.T) {
	k := &IdempotencyRecord{
		Hash: [32]byte{1, 2}, Index: 9, ArrivedMs: -4, Stats: []byte("s"), Rows: []byte("r"), Refusal: []byte("f"),
		Err: &tenancy.QuotaError{Quota: tenancy.QuotaNodes, Limit: 1, Used: 2, Wanted: 3},
	}
	raw := encodeIdempotency(k)
	got, err := decodeIdempotency(raw)
	if err != nil || !bytes.Equal(encodeIdempotency(got), raw) {
		t.Fatalf("%+v, %v", got, err)
	}
	for i := range raw {
		if _, err := decodeIdempotency(raw[:i]); !errors.Is(err, fields.ErrMalformed) {
			t.Fatalf("%d bytes of %d: %v", i, len(raw), err)
		}
	}
}

func TestCheckKey_AcceptsOnlyVisibleASCII(t *testing.T) {
	for key, valid := range map[string]bool{"order-1": true, "": false, "a b": false, "ü": false} {
		if err := checkKey(key); (err == nil) != valid {
			t.Errorf("%q: %v", key, err)
		}
	}
}
