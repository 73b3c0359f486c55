package virtual

import (
	"testing/synctest"
	"time"
)

// longestFault is the longest duration of a fault, and of the pause before the next one; it exceeds the leases of 10 s.
const longestFault = 20 * time.Second

// faults are the faults of a cluster. Each undoes what it did.
var faults = []struct {
	name string
	do   func(w *limited, at int, lasts time.Duration)
}{
	{"isolated", func(w *limited, at int, lasts time.Duration) {
		name := w.cluster.Nodes[at].Name
		w.cluster.Links.Isolate(name)
		time.Sleep(lasts)
		w.cluster.Links.Heal(name)
	}},
	{"killed", func(w *limited, at int, lasts time.Duration) {
		n, closed := w.cluster.Nodes[at], w.endpoints[at].Swap(nil)
		synctest.Wait() // requests that arrived before are counted
		closed.close()
		w.cluster.Kill(w.t, n)
		time.Sleep(lasts)
		n.Restart(w.t)
		w.endpoints[at].Store(newEndpoint(w.t, n))
	}},
	{"slow to apply", func(w *limited, at int, lasts time.Duration) {
		for end := time.Now().Add(lasts); time.Now().Before(end); {
			release := w.cluster.Nodes[at].Gate.Hold()
			time.Sleep(randomDuration(w.random, 2*time.Second))
			release()
			time.Sleep(10 * time.Millisecond)
		}
	}},
	{"clock ahead", func(w *limited, at int, lasts time.Duration) {
		w.cluster.Nodes[at].Ahead.Store(int64(5 * time.Second))
		time.Sleep(lasts)
		w.cluster.Nodes[at].Ahead.Store(0)
	}},
	{"slow network of all nodes", func(w *limited, _ int, lasts time.Duration) {
		before := w.late.Swap(int64(300 * time.Millisecond))
		time.Sleep(lasts)
		w.late.Store(before)
	}},
}

// injectFaults injects one fault after another for the given time, most of them into the leader or the busiest node.
func (w *limited) injectFaults(length time.Duration) {
	count := map[string]int{}
	for end := time.Now().Add(length); time.Now().Before(end); {
		time.Sleep(randomDuration(w.random, longestFault))
		at, who := w.random.IntN(len(w.endpoints)), "a node"
		switch w.random.IntN(5) {
		case 0, 1:
			at, who = w.leader(), "the leader"
		case 2, 3:
			at, who = w.busiest(), "the busiest"
		}
		fault := faults[w.random.IntN(len(faults))]
		fault.do(w, at, randomDuration(w.random, longestFault))
		count[who+" "+fault.name]++
	}
	w.t.Logf("faults: %v", count)
}

// busiest returns the node that receives all requests in this minute, while not every client uses its own.
func (w *limited) busiest() int { return time.Now().Minute() % len(w.endpoints) }

func (w *limited) leader() int {
	leader := w.cluster.Leader(w.t)
	for i, n := range w.cluster.Nodes {
		if n == leader {
			return i
		}
	}
	return 0
}
