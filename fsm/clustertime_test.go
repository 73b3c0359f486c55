package fsm

import (
	"encoding/hex"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const (
	second, minute, hour, day = 1000, 60_000, 3_600_000, 86_400_000
	startMs                   = 1_800_000_000_000
)

// cluster has clocks that are wrongMs ahead of the true time.
type cluster struct {
	clusterTime
	leader          uint64
	trueMs, wrongMs int64
}

func newCluster() *cluster {
	return &cluster{clusterTime: beginClusterTime(startMs, 1, command.Reading{MonotonicMs: startMs, ClockMs: startMs}), leader: 1, trueMs: startMs}
}

func (c *cluster) entry(afterMs int64) Rewind {
	c.trueMs += afterMs
	return c.Advance(c.leader, command.Reading{MonotonicMs: c.trueMs, ClockMs: c.trueMs + c.wrongMs})
}

func (c *cluster) run(ms int64) {
	for c.entry(0); ms > 0; ms -= second {
		c.entry(second)
	}
}

func TestAdvance_BelievesClocksAfterAnHour(t *testing.T) {
	for wrong, believed := range map[int64]bool{minute: true, day: true, 3650 * day: false, -minute: true, -day: false, -3650 * day: false} {
		c := newCluster()
		c.wrongMs = wrong
		if c.run(hour - second); c.SettledMs != c.trueMs || c.NowMs != c.trueMs+max(0, wrong) {
			t.Errorf("%d ms wrong for under an hour: %+v", wrong, c)
		}
		want := map[bool]int64{true: wrong}[believed]
		if c.run(11 * minute); c.SettledMs-c.trueMs != want || c.ElapsedMs != c.trueMs {
			t.Errorf("%d ms wrong for longer: %+v, want it settled %d ms ahead", wrong, c, want)
		}
	}
}

func TestAdvance_GivesEachJumpItsOwnHour(t *testing.T) {
	c := newCluster()
	for i := range int64(3 * maxJumps) { // a laptop that runs for 20 minutes a day
		c.leader, c.trueMs = c.leader+1, c.trueMs+day
		if c.run(20 * minute); c.trueMs-c.SettledMs != min(i+1, 2)*day || c.SettledSince(c.trueMs-minute) != c.trueMs {
			t.Fatalf("day %d: %+v", i, c)
		}
	}
}

func TestAdvance_SettlesNothingWithoutAMajority(t *testing.T) {
	c := newCluster()
	c.wrongMs = day
	c.entry(0)
	if c.Advance(1, command.Reading{MonotonicMs: startMs + 2*hour}); c.SettledMs != startMs+2*hour || c.NowMs != c.SettledMs+day {
		t.Errorf("%+v", c)
	}
}

// Clocks that are wrong for less than an hour at a time leave no trace, whatever else happens.
func TestAdvance_Model(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		c, wrongFor := newCluster(), int64(0)
		pick := func(from ...int64) int64 { return rapid.SampledFrom(from).Draw(t, "") }
		for range 200 {
			before, pause := c.clusterTime, pick(0, 1, second, 10*second, 5*minute)
			if wrongFor += pause; wrongFor > 40*minute {
				c.wrongMs = 0
			} else if action := pick(0, 0, 0, 1, 2); action == 1 {
				c.wrongMs = pick(0, 0, minute, day, 3650*day, -minute, -day, -3650*day)
			} else if action == 2 {
				c.leader, c.trueMs = c.leader+1, c.trueMs+pick(second, 2*minute, 60*day)
			}
			back := c.entry(pause)
			if c.wrongMs == 0 {
				wrongFor = 0
			}
			decoded, err := decodeClusterTime(c.Encode())
			switch {
			case err != nil || decoded != c.clusterTime:
				t.Fatalf("%+v is read as %+v: %v", c.clusterTime, decoded, err)
			case c.SettledMs > c.trueMs || c.SettledMs < before.SettledMs || c.SettledMs > c.NowMs:
				t.Fatalf("settled time: %+v after %+v", c, before)
			case c.ElapsedMs < before.ElapsedMs || c.ElapsedMs > c.trueMs || c.RevisionMs < max(before.RevisionMs, c.NowMs):
				t.Fatalf("elapsed time or revision: %+v after %+v", c, before)
			case c.wrongMs == 0 && c.NowMs-c.trueMs > ToleranceMs || c.NowMs < c.trueMs+c.wrongMs || c.NowMs < before.NowMs && back.ToMs != c.NowMs:
				t.Fatalf("the time: %+v and %+v after %+v", c, back, before)
			}
		}
		c.wrongMs = 0
		if c.run(hour + minute); c.SettledMs != c.trueMs && c.trueMs-c.SettledMs <= MaxForwardMs {
			t.Fatalf("an hour later: %+v", c)
		}
	})
}

func TestEncode_Golden(t *testing.T) {
	s := clusterTime{1, 2, 3, 4, 5, 8, 7, 6, [maxJumps]jump{{9, 10, 11}}, 1}
	if got, want := hex.EncodeToString(s.Encode()), "0199010203040506070891090a0b"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
