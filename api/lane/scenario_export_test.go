package lane

import "github.com/hivellm/nexus/fsm"

// Queued returns the number of writes in a database's queue, excluding the batch in flight.
func (l *Lanes) Queued(place fsm.Place) int {
	l.mu.Lock()
	one := l.lanes[place]
	l.mu.Unlock()
	if one == nil {
		return 0
	}
	one.mu.Lock()
	defer one.mu.Unlock()
	return len(one.queue)
}

// MaxQueue is how many writes may wait in a lane.
const MaxQueue = maxQueue

// MaxBatch is how many writes one batch may have.
const MaxBatch = maxBatchJobs
