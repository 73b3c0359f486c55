package exec

import "time"

const (
	// longAfter is how long a run may use its core without a pause.
	longAfter = 20 * time.Millisecond
	// turn is the time between two pauses of a longer run.
	turn = time.Millisecond
	// rest is the length of a pause.
	rest = 50 * time.Microsecond
	// backgroundTurn and backgroundRest apply to work that nobody waits for. It uses a twelfth of a core, since all
	// nodes of a cluster may do it at the same time on one machine.
	backgroundTurn = 500 * time.Microsecond
	backgroundRest = 5500 * time.Microsecond
)

// Throttle makes a long run pause regularly, so that it does not monopolize a core. Otherwise a goroutine or thread
// that becomes ready on that core waits for the end of a time slice of about 10 ms, many times what a single write
// takes. A run shorter than longAfter does not pause. The zero Throttle is for the start of a run. It is not safe for
// concurrent use.
type Throttle struct {
	next       time.Time // the time of the next pause; zero before the first call
	background bool
}

// Background returns the Throttle of work that nobody waits for, such as building an index.
func Background() Throttle { return Throttle{background: true} }

// Offer pauses if it is time to.
func (c *Throttle) Offer() { c.offer(time.Now()) }

func (c *Throttle) offer(now time.Time) {
	switch {
	case c.next.IsZero() && c.background:
		c.next = now.Add(backgroundTurn)
	case c.next.IsZero():
		c.next = now.Add(longAfter)
	case now.After(c.next) && c.background:
		time.Sleep(backgroundRest) // long enough for Go to use the processor for other goroutines
		c.next = time.Now().Add(backgroundTurn)
	case now.After(c.next):
		yieldCore(rest)
		c.next = now.Add(rest + turn)
	}
}
