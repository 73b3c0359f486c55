package tenancy

import (
	"cmp"
	"math"
)

// Two clusters may change one key without knowing of each other, and give both changes the same version. So versions order only the
// facts of a key that works. Otherwise the fact with the earliest end wins, and no merge lets a key work for longer.

// MaxKeyFactBytes bounds Fact.Key, and is enough for every valid key. It is part of the log's format. maxKeyFactsBytes bounds those of a
// record together, so that it fits into a command.
const MaxKeyFactBytes, maxKeyFactsBytes = 8 << 10, 2 << 20

// KeyFact returns the fact about a key. It has ended if the key was revoked or rotated.
func KeyFact(key *KeyRecord) Fact {
	fact := Fact{Kind: FactKey, ID: RouteOfKey(key.ID), Name: key.Narrowing.HubID, Epoch: key.AuthVersion, AtMs: key.CreatedAtMs, Ended: key.RevokedAtMs != 0}
	if encoded, err := EncodeKeyRecord(key); err == nil && len(encoded) <= MaxKeyFactBytes && (!fact.Ended || key.GraceUntilMs != 0) {
		fact.Key = string(encoded)
	}
	return fact
}

// GraceUntilMs returns the end of the grace period of a FactKey that has ended, or 0 if the key has none. known is false if the fact
// shows only that some cluster has revoked or rotated the key.
func (f Fact) GraceUntilMs() (untilMs int64, known bool) {
	key, err := DecodeKeyRecord([]byte(f.Key))
	if err != nil {
		return 0, f.Ended
	}
	return key.GraceUntilMs, f.Ended && key.RevokedAtMs != 0
}

// compareKeyFacts orders two facts about one key. The greater one wins a merge.
func compareKeyFacts(a, b Fact) int {
	worksUntil := func(f Fact) int64 {
		if !f.Ended {
			return math.MaxInt64
		}
		if untilMs, known := f.GraceUntilMs(); known {
			return min(untilMs, math.MaxInt64-2)
		}
		return math.MaxInt64 - 1
	}
	return cmp.Or(cmp.Compare(worksUntil(b), worksUntil(a)), cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.AtMs, b.AtMs), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Name, b.Name))
}
