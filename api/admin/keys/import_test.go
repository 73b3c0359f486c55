package keys

import (
	"bytes"
	"testing"

	"github.com/hivellm/nexus/api/wire"
	"github.com/hivellm/nexus/tenancy"
)

func relay(t *testing.T, from, to any) {
	t.Helper()
	encoded, err := wire.Marshal(from)
	if err == nil {
		err = wire.Unmarshal(encoded, to)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestAdoption_IsUnderstoodByThePreviousRelease(t *testing.T) {
	sent := adoption{[]byte("record"), adoptionTerms{Renew: true}}
	var plain []byte
	var received adoption
	relay(t, &sent, &plain)
	if relay(t, &plain, &received); !bytes.Equal(received.record, sent.record) || received.terms.Renew {
		t.Errorf("got %+v, want the record without terms", received)
	}
	answer := adopted{tenancy.KeyRecord{ID: "id", AllowedFunctions: tenancy.EveryFunction()}, adoptedExtension{Parent: "parent", Text: "text"}}
	var record tenancy.KeyRecord
	var back adopted
	relay(t, &answer, &record)
	if relay(t, &record, &back); back.record.ID != "id" || back.more != (adoptedExtension{Parent: "parent"}) {
		t.Errorf("got %+v, want %+v without its text", back, answer)
	}
}
