package bench

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// Tally is what the requests of one or more rounds got.
type Tally struct {
	// Result counts the requests that succeeded.
	load.Result
	// OverLimit counts by code the refusals of tenants that had asked for more than their limits allow, BelowLimit all
	// other refusals.
	OverLimit, BelowLimit Refusals
}

// Add adds the counts and the duration of another tally.
func (t *Tally) Add(other *Tally) {
	t.Elapsed += other.Elapsed
	t.Latencies.Merge(&other.Latencies)
	for code, count := range other.OverLimit {
		t.OverLimit.add(code, count)
	}
	for code, count := range other.BelowLimit {
		t.BelowLimit.add(code, count)
	}
}

// Refusals counts refused requests by code. The zero value is empty.
type Refusals map[string]uint64

// Total returns the sum over all codes.
func (r Refusals) Total() (total uint64) {
	for _, count := range r {
		total += count
	}
	return total
}

// String lists the counts, ordered by code.
func (r Refusals) String() string {
	var parts []string
	for _, code := range slices.Sorted(maps.Keys(r)) {
		parts = append(parts, fmt.Sprint(r[code], " ", code))
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

func (r *Refusals) add(code string, count uint64) {
	if *r == nil {
		*r = Refusals{}
	}
	(*r)[code] += count
}

// Driver sends one workload to a group, round after round. Each client sends its next request when it has an answer.
// It is not safe for concurrent use, and unusable after an error.
type Driver struct {
	group   *Group
	writes  bool
	choose  func(number uint64) int
	clients connections
	tallies []Tally // of the current round, one for each client
	numbers load.Numbers
}

// Connect connects a number of clients, spread over the nodes. The caller must close the driver.
func (g *Group) Connect(w TenantWorkload, access Access, clients int) (*Driver, error) {
	all, err := connect(g.endpoints, clients, len(g.tenants[0].key), w)
	if err != nil {
		return nil, err
	}
	return &Driver{group: g, writes: w.writes, choose: access.chooser(len(g.tenants)), clients: all, tallies: make([]Tally, clients)}, nil
}

// Close ends the connections.
func (d *Driver) Close() { d.clients.close() }

// RunFor sends requests for a span, and at least one from each client.
func (d *Driver) RunFor(ctx context.Context, span time.Duration) (*Tally, error) {
	end := time.Now().Add(span)
	return d.round(ctx, span, func(answered time.Time) bool { return answered.Before(end) })
}

// round lets each client send requests for as long as more, which is called after each answer, returns true.
func (d *Driver) round(ctx context.Context, span time.Duration, more func(answered time.Time) bool) (*Tally, error) {
	clear(d.tallies)
	started := time.Now()
	err := d.clients.each(ctx, span+answerTimeout, func(_ context.Context, i int, c *connection) error {
		for {
			answered, err := d.send(c, &d.tallies[i])
			if err != nil || !more(answered) {
				return err
			}
		}
	})
	total := &Tally{Result: load.Result{Elapsed: time.Since(started)}}
	for i := range d.tallies {
		total.Add(&d.tallies[i])
	}
	return total, err
}

// send sends the next request and counts its outcome. A refusal is no error.
func (d *Driver) send(c *connection, into *Tally) (answered time.Time, err error) {
	g, number := d.group, d.numbers.Next()
	t := &g.tenants[d.choose(number)]
	if !d.writes {
		number = number / uint64(len(g.tenants)) % peopleEach // another person in each pass over the tenants
	}
	sent := time.Now()
	t.quota.record(&g.limits, sent, d.writes)
	err = c.Exchange(c.requestOf(t.key, number))
	answered = time.Now()
	if err == nil {
		into.Latencies.Add(answered.Sub(sent))
		return answered, nil
	}
	switch refused := refusalOf(err); {
	case refused == nil:
		return answered, err
	case t.quota.explains(&g.limits, apierror.Code(refused.Code)):
		into.OverLimit.add(refused.Code, 1)
	default:
		into.BelowLimit.add(refused.Code, 1)
	}
	return answered, nil
}
