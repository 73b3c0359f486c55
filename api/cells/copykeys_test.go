package cells

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

func TestChangedKeys_LeaveTheTargetWithTheKeysThatWork(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		var sent, current []tenancy.KeyRecord
		target, fates := map[string]bool{}, map[string]string{}
		for _, id := range []string{"a", "b", "c", "d", "e"} {
			key, fate := tenancy.KeyRecord{ID: id}, rapid.SampledFrom([]string{"same", "new", "revoked", "deleted"}).Draw(t, id)
			if fates[id] = fate; fate != "new" {
				sent, target[id] = append(sent, key), true
			}
			if fate == "revoked" {
				key = key.Revoked(1)
			}
			if fate != "deleted" {
				current = append(current, key)
			}
		}
		for _, key := range changedKeys(sent, current, 1) {
			if target[key.ID] = key.Live(2); fates[key.ID] == "same" {
				t.Errorf("key %s was sent twice", key.ID)
			}
		}
		for id, fate := range fates {
			if want := fate == "same" || fate == "new"; target[id] != want {
				t.Errorf("key %s (%s): works is %t", id, fate, !want)
			}
		}
	})
}
