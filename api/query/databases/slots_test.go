package databases

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func TestCopySlots_OnlyATenantsOwnCopyIsInTheWay(t *testing.T) {
	slots := newCopySlots()
	for number := range uint64(10) {
		release, err := slots.take(tenancy.IDFromNumber(number+1), slot{})
		if err != nil {
			t.Fatal(err)
		}
		defer release()
	}
	if _, err := slots.take(tenancy.IDFromNumber(1), slot{}); err != errBusy {
		t.Errorf("got %v, want %v", err, errBusy)
	}
}
