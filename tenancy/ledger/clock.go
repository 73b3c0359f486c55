package ledger

import "time"

const (
	// LeaseDuration is how long a node's lease lasts, counted from when the node sent the report that renewed it.
	LeaseDuration = 10 * time.Second
	// LeaseWait is how long the leader waits before it expires a node's lease, counted from when it applied the last
	// renewal. The margin over LeaseDuration tolerates clocks whose speeds differ by up to 10%.
	LeaseWait = LeaseDuration + LeaseDuration/10
	// TickInterval is how often a node sends its usage report, and so how often the leader normally proposes a tick.
	TickInterval = time.Second
)

const (
	// maxSentReports is the number of recent usage reports whose send time is remembered. A lease renewal for an older
	// report is ignored.
	maxSentReports = 16
	// maxAppliedTicks and appliedTickInterval limit the history of when ticks were applied to about half an hour.
	maxAppliedTicks     = 1024
	appliedTickInterval = int64(2 * time.Second)
)

// Clock computes when a node's lease expires, from the times at which the node sent its reports and applied ticks. All
// times are nanoseconds of the node's monotonic clock. Only the control path uses it. The zero value is the state of a
// process that has just started.
type Clock struct {
	sent    [maxSentReports]event
	applied []event // ascending; at least appliedTickInterval apart; at most maxAppliedTicks entries
	// ends is when the node's lease expires, or 0 before the first renewal.
	ends int64
	// minShareSeq is the first tick at which this process saw that the node has a minimum share of the rate limits.
	minShareSeq uint64
}

// event records when the report or tick with a given sequence number was sent or applied.
type event struct {
	number uint64
	at     int64
}

// Sent records the send time of a usage report. Report numbers start at 1 and increase.
func (c *Clock) Sent(report uint64, now int64) {
	c.sent[report%maxSentReports] = event{report, now}
}

// Observe updates the clock from the node's state machine; call it after every change. A renewal for this process
// extends the lease, counted from when the renewing report was sent, so the lease never outlasts the expiry that the
// leader assumes.
func (c *Clock) Observe(cluster *Cluster, id string, incarnation uint64, now int64) {
	node, ok := cluster.NodeByID(id)
	if !ok {
		return
	}
	if node.Incarnation == incarnation && !node.Departed {
		if sent := c.sent[node.Renewed%maxSentReports]; node.Renewed != 0 && sent.number == node.Renewed {
			c.ends = max(c.ends, sent.at+int64(LeaseDuration))
		}
		if c.minShareSeq == 0 && node.FlooredSeq != 0 {
			c.minShareSeq = cluster.Seq
			c.recordTick(cluster.Seq, now)
		}
	}
	if n := len(c.applied); n == 0 || cluster.Seq > c.applied[n-1].number && now >= c.applied[n-1].at+appliedTickInterval {
		c.recordTick(cluster.Seq, now)
	}
}

func (c *Clock) recordTick(seq uint64, now int64) {
	if len(c.applied) == maxAppliedTicks {
		copy(c.applied, c.applied[1:])
		c.applied = c.applied[:maxAppliedTicks-1]
	}
	c.applied = append(c.applied, event{seq, now})
}

// EndsNs returns when the node's lease expires, or 0 if the node has never had one.
func (c *Clock) EndsNs() int64 { return c.ends }

// MinShareSince returns a time since which the node has certainly held the minimum share that tick seq reserved. Pass 0
// if no tick had to reserve it.
func (c *Clock) MinShareSince(seq uint64, now int64) int64 {
	seq = max(seq, c.minShareSeq)
	if c.minShareSeq == 0 {
		return now
	}
	for _, m := range c.applied {
		if m.number >= seq {
			return m.at
		}
	}
	return now
}
