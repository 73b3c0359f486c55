package reserve

import "time"

// claimLifetime is how long a claim lasts unless it is renewed. A leader repeats its offer of a snapshot about every 10 s.
const claimLifetime = time.Minute

type claim struct {
	sizeBytes uint64
	until     time.Time
}

// Claim announces that a snapshot will write so much more, and returns how much room is missing for that. Like a compaction it may
// use the ballast, but not the last quarter of the reserve. The amount replaces the previous claim and no longer counts in
// SpareBytes, so that files which can be deleted make way.
func (r *Reserve) Claim(sizeBytes uint64) (missingBytes uint64) {
	r.claim.Store(&claim{sizeBytes, time.Now().Add(claimLifetime)})
	room, err := r.SnapshotRoomBytes()
	if err != nil {
		return 0 // a disk that is gone fails the write
	}
	return sizeBytes - min(sizeBytes, room)
}

// SnapshotRoomBytes returns the largest size for which Claim finds room.
func (r *Reserve) SnapshotRoomBytes() (uint64, error) {
	held := r.held.Load()
	free, _, err := r.config.Space(r.config.Dir)
	if held {
		free += r.config.SizeBytes
	}
	return free - min(free, r.config.SizeBytes/4), err
}

func (r *Reserve) claimedBytes() uint64 {
	if c := r.claim.Load(); c != nil && time.Now().Before(c.until) {
		return c.sizeBytes
	}
	return 0
}
