package fsm

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// FuzzDecodeRecords: stored records of every kind.
func FuzzDecodeRecords(f *testing.F) {
	f.Add(encodeIdempotency(&IdempotencyRecord{Stats: []byte("s")}))
	f.Add(encodeClock(clockRecord{logTimeMs: 1, term: 2, termIndex: 3, nextTenant: 4}))
	f.Add(encodeCluster(clusterRecord{id: testCluster}))
	f.Add(encodeDatabase(Database{Name: "default"}))
	f.Add(encodeHubUser(&hubUser{row: userRow("u", 1, tenancy.StatusActive)}))
	f.Add(encodeUnreadable(unreadableState{count: 2, last: []Unreadable{{Index: 7, Kind: 7}, {Index: 9, Whole: true}}}))
	f.Add(encodeHubPulled(hubState{pulledMs: 1}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		_, kept := decodeIdempotency(raw)
		_, clock := decodeClock(raw)
		cluster := decodeSystemRecord(raw, 4, new(clusterRecord).fields)
		_, database := decodeDatabase(0, raw)
		_, user := decodeHubUser("u", raw)
		pulled := (&hubState{}).decodePulled(raw)
		unreadable := decodeSystemRecord(raw, 2, new(unreadableState).fields)
		for _, err := range []error{kept, clock, cluster, database, user, pulled, unreadable} {
			if err != nil && !errors.Is(err, fields.ErrMalformed) {
				t.Fatal(err)
			}
		}
	})
}
