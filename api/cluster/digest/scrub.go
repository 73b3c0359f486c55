package digest

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/leader"
)

const (
	// scrubShare is the ratio of pause to work: the scrub uses at most a two-hundredth of a processor.
	scrubShare = 199
	// shortestRest and longestRest bound a pause. A slice that would earn a longer one has waited, not computed.
	shortestRest, longestRest = 500 * time.Millisecond, time.Second
	// recountShare is that ratio for the recounts that are asked for.
	recountShare = 19
	// workSlice is how long steps follow each other without a pause. Waking up costs more than recounting a small database.
	workSlice = time.Millisecond
	// firstScrub is how long after the start the scrub begins, unless its rounds are more frequent.
	firstScrub = time.Minute
)

// scrub recounts databases that are not in memory, until ctx ends.
func (k *Keeper) scrub(ctx context.Context) {
	for rest := min(firstScrub, k.config.ScrubEvery); k.rest(ctx, rest); {
		started := time.Now()
		round, err := k.config.Machine.Integrity().ScrubStep()
		for !round && err == nil && time.Since(started) < workSlice {
			round, err = k.config.Machine.Integrity().ScrubStep()
		}
		rest = min(max(scrubShare*time.Since(started), shortestRest), longestRest, k.config.ScrubEvery)
		if err != nil && ctx.Err() == nil {
			k.config.Logger.Warn("scrub failed", "error", err.Error())
		}
		if round {
			rest = k.config.ScrubEvery
		}
	}
}

// rest is pause for the scrub, which does the recounts that are asked for meanwhile.
func (k *Keeper) rest(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	for {
		select {
		case asked := <-k.recounts:
			k.recountAll(ctx, asked)
		case <-timer.C:
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// leastRecountLife is how long the result of even the shortest recount is used again.
const leastRecountLife = 3 * time.Second

// recount is a round of the scrub over all databases.
type recount struct {
	done    chan struct{}
	err     error     // set before done is closed
	expires time.Time // guarded by the keeper's mu; zero while it runs
}

// Recount has all databases on this node's disk recounted, and reports whether that was done before ctx ended. It goes on
// in any case. What it finds wrong is marked as damaged. A result is used again for so long that recounts take at most a
// twentieth of a processor.
func (k *Keeper) Recount(ctx context.Context) (done bool, err error) {
	k.mu.Lock()
	if k.recount == nil || !k.recount.expires.IsZero() && time.Now().After(k.recount.expires) {
		k.recount = &recount{done: make(chan struct{})}
		k.recounts <- k.recount // has room: the one before was taken
	}
	current := k.recount
	k.mu.Unlock()
	select {
	case <-current.done:
		return true, current.err
	case <-ctx.Done():
		return false, nil
	}
}

// recountAll uses half a processor.
func (k *Keeper) recountAll(ctx context.Context, r *recount) {
	began := time.Now()
	r.err = k.config.Machine.Integrity().ScrubAll()
	for round, rested := false, began; !round && r.err == nil; {
		round, r.err = k.config.Machine.Integrity().ScrubStep()
		if worked := time.Since(rested); worked > workSlice {
			if !leader.Sleep(ctx, worked) {
				r.err = ctx.Err()
			}
			rested = time.Now()
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	r.expires = time.Now().Add(max(leastRecountLife, recountShare*time.Since(began)/2))
	close(r.done)
}
