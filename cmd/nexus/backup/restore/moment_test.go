package restore

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

// clockedCluster writes its log as a node does whose clock is set now and then. Each order is a new tenant.
type clockedCluster struct {
	*testCluster
	dir    string
	log    storage.Log
	term   uint64
	booted time.Time
	ahead  time.Duration
	agreed bool
}

func newClockedCluster(t *testing.T, ahead time.Duration) *clockedCluster {
	c := &clockedCluster{testCluster: newTestClusterAhead(t, ahead), dir: t.TempDir(), term: 1, ahead: ahead, agreed: true}
	c.booted = c.now
	store, err := storage.Open(c.dir, storage.Options{})
	mustSucceed(t, err)
	c.log = storage.Log{Store: store, History: storage.History{ClusterID: c.machine.ClusterID()}}
	c.append(nil)
	return c
}

func (c *clockedCluster) clock() time.Time { return c.now.Add(c.ahead) }

// append stamps a command as releases since 0.21.0 do: by cluster time, if that is ahead of the clock.
func (c *clockedCluster) append(body command.Command) {
	var commands [][]byte
	if body != nil {
		*body.Head() = command.Header{Term: c.term, TimeMs: c.clock().UnixMilli()}
		if _, first := body.(*command.TermStart); !first {
			body.Head().TimeMs = max(body.Head().TimeMs, c.machine.Time().SettledMs)
		}
		encoded, err := command.Encode(body)
		mustSucceed(c.t, err)
		commands = append(commands, encoded)
	}
	reading := command.Reading{MonotonicMs: c.now.Sub(c.booted).Milliseconds()}
	if c.agreed {
		reading.ClockMs = c.clock().UnixMilli()
	}
	entry := &fsm.Entry{Index: c.machine.Applied() + 1, Term: c.term, Data: command.PackTimed(reading, commands)}
	c.entries = append(c.entries, entry)
	mustSucceed(c.t, c.machine.Replay(entry))
}

// run takes steps: a duration passes, with an idle entry every 10 s; "order" takes a second; "backup"; "clock=D" sets how far the clock
// is ahead; "down=D" restarts the node after a pause; "disagree" ends the agreement of the voters. "moment" notes the true time.
func (c *clockedCluster) run(steps string) (moment time.Time, orders int) {
	for step := range strings.FieldsSeq(steps + " 10s") {
		name, argument, _ := strings.Cut(step, "=")
		length, _ := time.ParseDuration(argument)
		switch name {
		case "order":
			c.now = c.now.Add(500 * time.Millisecond)
			plan, limits, _ := tenancy.ResolveLimits("free", tenancy.Limits{})
			c.append(&command.CreateTenant{Name: fmt.Sprint("order", c.machine.Applied()), Plan: plan, Limits: limits})
			c.now = c.now.Add(500 * time.Millisecond)
		case "backup":
			b := storage.Backup{History: c.log.History, Time: c.clock(), Index: c.machine.Applied()}
			mustSucceed(c.t, c.log.Store.Put(c.t.Context(), b.Name(), func(out io.Writer) error {
				return backup.Write(out, c.machine.StateMachine, tenancy.ID{}, c.clock)
			}))
		case "clock":
			c.ahead = length
		case "down":
			c.now, c.booted, c.term = c.now.Add(length), c.now.Add(length), c.term+1
			c.append(&command.TermStart{NodeID: "n1"})
		case "disagree":
			c.agreed = false
		case "moment":
			moment, orders = c.now, c.machine.Registry().TenantCount()
		default:
			length, err := time.ParseDuration(step)
			for mustSucceed(c.t, err); length > 0; length -= 10 * time.Second {
				c.now = c.now.Add(min(length, 10*time.Second))
				c.append(nil)
			}
		}
	}
	var batch backup.Batch
	for _, entry := range c.entries {
		batch.Add(entry)
	}
	mustSucceed(c.t, c.log.Append(c.t.Context(), &batch, storage.Key{}))
	mustSucceed(c.t, c.log.SetHead(c.t.Context(), storage.Head{From: 1, Index: c.machine.Applied(), Time: c.clock(), Written: c.clock()}))
	return moment, orders
}

// restoreTo returns the number of orders.
func (c *clockedCluster) restoreTo(moment time.Time) (int, error) {
	source := sourceAt(c.dir)
	source.Moment = moment
	image, err := Open(c.t.Context(), source, c.t.TempDir())
	if err != nil {
		return 0, err
	}
	return image.Registry().TenantCount(), image.Close()
}

func TestOpen_GoesByTheWallClock(t *testing.T) {
	const fast, ambiguous = 3 * time.Minute, "is ambiguous"
	for _, c := range []struct {
		what    string
		ahead   time.Duration // at the first start
		steps   string
		refusal string
	}{
		{"cluster time is ahead", fast, "order clock=0s down=1s backup order order moment order", ""},
		{"and the voters do not agree", fast, "order clock=0s disagree down=1s backup order order moment order", ""},
		{"the only backup has the fast time", fast, "order backup clock=0s order order moment order", ""},
		{"also across a restart", fast, "order backup clock=0s down=5s order order moment order", ""},
		{"the moment is later than the fast times", fast, "backup order 10m clock=0s order 4m order moment order", ""},
		{"the clock has shown the moment twice", fast, "backup 10m order clock=0s order moment order 5m", ambiguous},
		{"twice, but nothing was written between", fast, "backup order 10m clock=0s 1m moment 5m order", ""},
		{"the moment is within an excursion", 0, "backup order clock=1h order moment order clock=0s order", ""},
		{"of a slow clock, which has dated a backup", 0, "backup 5m order moment order clock=-1m 50s backup order clock=0s order", ""},
		{"a backup within an excursion precedes it", 0, "order clock=24h order backup clock=0s order moment order", ""},
		{"an excursion is shorter than a pause", 0, "backup order clock=3s order order clock=0s moment 10s order", ""},
		{"a correction is shorter than a pause", 3 * time.Second, "backup 1m order order order clock=0s moment 10s order", ambiguous},
		{"the clock has skipped the moment", 0, "backup order clock=3m order 1m order moment order 5m", ambiguous},
		{"skipped, but nothing was written near it", 0, "backup order 5m clock=3m 1m moment 5m order", ""},
		{"the cluster was down", 0, "backup order moment down=1h order", ""},
		{"the moment is before all", 0, "moment 1m order backup order", "holds no backup"},
	} {
		t.Run(c.what, func(t *testing.T) {
			cluster := newClockedCluster(t, c.ahead)
			moment, want := cluster.run(c.steps)
			got, err := cluster.restoreTo(moment)
			if c.refusal == "" && (err != nil || got != want) || c.refusal != "" && !strings.Contains(fmt.Sprint(err), c.refusal) {
				t.Errorf("got %d orders and %v, want %d or %q", got, err, want, c.refusal)
			}
		})
	}
}

// A clock that is wrong for a while within one term makes no moment ambiguous, whichever backups it has dated.
func TestOpen_CorrectsEveryMeasuredExcursion(t *testing.T) {
	r := seed.Rand(t)
	choices := strings.Fields("order order order 1s 25s backup clock=0s clock=0s clock=3s clock=1m clock=-1m clock=-24h clock=87600h")
	for range 25 {
		steps := []string{"backup", "order"}
		for at := r.IntN(20); len(steps) < 25; at-- {
			if steps = append(steps, choices[r.IntN(len(choices))]); at == 0 {
				steps = append(steps, "moment")
			}
		}
		cluster, script := newClockedCluster(t, 0), strings.Join(steps, " ")+" clock=0s order"
		moment, want := cluster.run(script)
		if got, err := cluster.restoreTo(moment); err != nil || got != want {
			t.Fatalf("%s: got %d orders and %v, want %d", script, got, err, want)
		}
	}
}
