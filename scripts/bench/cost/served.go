package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/scripts/bench/cost/sample"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// slice is how long each side runs at a time.
const slice = 20 * time.Millisecond

// side is a tenant with a graph on a node.
type side struct {
	name   string // of its profiles
	node   *cluster.Node
	tenant *cluster.Tenant
	bolt   bool // it is asked over Bolt
}

// request is a request that both sides get.
type request struct {
	name, what string
	query      string
	clients    int
	reads      bool
}

var (
	pointRead = request{name: "point-read", what: "point read", query: sample.PointRead, clients: 4, reads: true}
	twoHops   = request{name: "two-hops", what: "two-hop read (5 × 5)", query: sample.TwoHops, clients: 4, reads: true}
	create    = request{name: "create", what: "single create", query: sample.Create, clients: 4}
)

// compare measures a request on both sides and prints a row.
func compare(ctx context.Context, o options, what string, target float64, without, with side, r request) error {
	runs, err := measure(ctx, o, without, with, r)
	if err != nil {
		return err
	}
	printPairs(r.what+", "+what, target, runs)
	return nil
}

// measure measures a request on both sides, in as many pairs as the options say.
func measure(ctx context.Context, o options, without, with side, r request) ([]pair, error) {
	a, err := newTurn(ctx, o, without, r)
	if err != nil {
		return nil, err
	}
	defer a.close()
	b, err := newTurn(ctx, o, with, r)
	if err != nil {
		return nil, err
	}
	defer b.close()
	runs := make([]pair, o.runs)
	for i := range runs {
		if runs[i], err = alternate(ctx, a, b, o.span); err != nil {
			return nil, err
		}
	}
	if o.profile == "" {
		return runs, nil
	}
	return runs, errors.Join(a.profile(ctx, o), b.profile(ctx, o))
}

// alternate runs both sides in turn, for a span each, and returns the mean of the middle half of the pairs. This drops
// pairs during which the machine was busy with something else, and slow changes affect both sides of a pair.
func alternate(ctx context.Context, a, b *turn, span time.Duration) (pair, error) {
	var pairs []pair
	for i := range max(1, span/slice) {
		var one pair
		var errA, errB error
		if i%2 == 0 { // the second one finds the processor's caches full of the other's data
			one.without, errA = a.run(ctx, slice)
			one.with, errB = b.run(ctx, slice)
		} else {
			one.with, errB = b.run(ctx, slice)
			one.without, errA = a.run(ctx, slice)
		}
		if err := errors.Join(errA, errB); err != nil {
			return pair{}, err
		}
		pairs = append(pairs, one)
	}
	slices.SortFunc(pairs, func(x, y pair) int { return cmp.Compare(x.more(), y.more()) })
	return mean(pairs[len(pairs)/4 : len(pairs)-len(pairs)/4]), nil
}

// turn is one side of a comparison.
type turn struct {
	side
	request request
	targets []*load.Target
	numbers *load.Numbers
}

// warmUp is how long each side runs before it is measured. patience limits the wait for a tenant's first share of its
// rate.
const (
	warmUp   = time.Second
	patience = 30 * time.Second
)

// dial connects to the side's node.
func (s side) dial(r request) (*load.Target, error) {
	dial := load.Endpoint{Address: s.node.HTTP, Key: s.tenant.Key()}.DialHTTP
	if s.bolt {
		dial = load.Endpoint{Address: s.node.Bolt(), Key: s.tenant.Key()}.DialBolt
	}
	conn, err := dial()
	if err != nil {
		return nil, err
	}
	request, err := conn.Prepare(load.Statement{Text: r.query, Parameters: map[string]any{"id": load.FirstNumber}})
	return &load.Target{Conn: conn, Request: request}, err
}

func newTurn(ctx context.Context, o options, s side, r request) (*turn, error) {
	t := &turn{side: s, request: r, numbers: &load.Numbers{}}
	if r.reads {
		t.numbers.Modulo = uint64(o.points)
	}
	for range r.clients {
		target, err := s.dial(r)
		if err != nil {
			t.close()
			return nil, err
		}
		t.targets = append(t.targets, target)
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var last error
	err := cluster.Until(ctx, s.name+" to answer without a pause", func() (bool, error) {
		if last = sample.Check(ctx, t.targets[0], r.reads); last == nil {
			_, last = load.Run(ctx, t.targets, t.numbers, warmUp)
		}
		return last == nil, nil
	})
	if err != nil {
		t.close()
		return nil, errors.Join(err, last)
	}
	return t, nil
}

func (t *turn) close() {
	for _, target := range t.targets {
		_ = target.Conn.Close()
	}
}

// run sends requests for a span and returns the time of one.
func (t *turn) run(ctx context.Context, span time.Duration) (figure, error) {
	before, err := t.node.CPUTime()
	if err != nil {
		return figure{}, err
	}
	result, err := load.Run(ctx, t.targets, t.numbers, span)
	if err != nil {
		return figure{}, fmt.Errorf("%s: %w", t.name, err)
	}
	after, err := t.node.CPUTime()
	if err != nil {
		return figure{}, err
	}
	answered := time.Duration(result.Latencies.Count())
	return figure{time: result.Elapsed * time.Duration(len(t.targets)) / answered, processor: (after - before) / answered}, nil
}

// profile writes a CPU profile of the side under load.
func (t *turn) profile(ctx context.Context, o options) error {
	span := max(time.Second, 5*o.span)
	var both errgroup.Group
	both.Go(func() error {
		return t.node.Profile(ctx, filepath.Join(o.profile, t.request.name+"-"+t.name+".pprof"), span)
	})
	_, err := t.run(ctx, span+slice)
	return errors.Join(err, both.Wait())
}
