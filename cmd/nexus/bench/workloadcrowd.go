package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// ErrWrong is wrapped by errors for answers that differ from what the generator knows.
var ErrWrong = errors.New("wrong answer")

// samples bounds the reads that are verified.
const samples = 200

// Crowd is the clients of one workload at one server.
type Crowd struct {
	workload *Workload
	targets  []*load.Target
	numbers  load.Numbers
}

// Connect connects so many clients, and prepares the requests of each.
func (w *Workload) Connect(clients int, dial func(client int) (load.Conn, error)) (*Crowd, error) {
	c := &Crowd{workload: w, numbers: load.Numbers{Step: uint64(w.Each), Modulo: w.variety}}
	for i := range clients {
		conn, err := dial(i)
		if err == nil {
			err = c.add(conn)
		}
		if err != nil {
			c.Close()
			return nil, err
		}
	}
	return c, nil
}

func (c *Crowd) add(conn load.Conn) (err error) {
	target := &load.Target{Conn: conn}
	choices := make([]load.Request, len(c.workload.statements))
	c.targets = append(c.targets, target)
	for i, s := range c.workload.statements {
		if choices[i], err = conn.Prepare(s); err != nil {
			return fmt.Errorf("prepare %s: %w", s.Name, err)
		}
	}
	target.Request = load.OneOf(choices)
	return nil
}

// Close ends the connections.
func (c *Crowd) Close() {
	for _, t := range c.targets {
		_ = t.Conn.Close()
	}
}

// Verify uses every connection, and returns the share of the answers that is right. Too little is [ErrWrong]. Writes run
// for a moment, and are right if as much was stored as was acknowledged.
func (c *Crowd) Verify(ctx context.Context) (right float64, err error) {
	w := c.workload
	if w.Writes() {
		return 1, c.verifyWrites(ctx)
	}
	count := max(uint64(len(c.targets)), min(samples, w.variety))
	example := ""
	for i := range count {
		number := i * w.variety / count
		rows, err := c.targets[int(i)%len(c.targets)].Rows(ctx, number)
		if err != nil {
			return 0, err
		}
		score := w.score(number, rows)
		right += score
		if score < 1 {
			example = fmt.Sprintf("request %d returned %.200s", number, fmt.Sprint(rows))
		}
	}
	right /= float64(count)
	if right < 1-w.tolerance {
		return right, fmt.Errorf("%w: %s", ErrWrong, example)
	}
	return right, nil
}

// WarmUp prepares the server for runs of span.
func (c *Crowd) WarmUp(ctx context.Context, span time.Duration) error {
	_, err := c.Run(ctx, min(span/4, time.Second))
	return err
}

// Run sends requests for span.
func (c *Crowd) Run(ctx context.Context, span time.Duration) (*load.Result, error) {
	return load.Run(ctx, c.targets, &c.numbers, span)
}

func (c *Crowd) verifyWrites(ctx context.Context) error {
	before, err := c.stored(ctx)
	if err != nil {
		return err
	}
	result, err := c.Run(ctx, 0)
	if err != nil {
		return err
	}
	after, err := c.stored(ctx)
	if want := int(result.Latencies.Count()) * c.workload.Each; err == nil && after-before != want {
		return fmt.Errorf("%w: %d items were acknowledged and %d stored", ErrWrong, want, after-before)
	}
	return err
}

func (c *Crowd) stored(ctx context.Context) (int, error) {
	rows, err := load.Ask(ctx, c.targets[0].Conn, c.workload.count)
	if err != nil {
		return 0, err
	}
	if len(rows) != 1 || len(rows[0]) != 1 {
		return 0, fmt.Errorf("%w: a count returned %v", ErrWrong, rows)
	}
	return strconv.Atoi(rows[0][0])
}

// same returns 1 for the same rows in any order, and 0 for others.
func same(got, want [][]string) float64 {
	sorted := func(rows [][]string) [][]string { return slices.SortedFunc(slices.Values(rows), slices.Compare) }
	if slices.EqualFunc(sorted(got), sorted(want), func(a, b []string) bool { return slices.EqualFunc(a, b, sameCell) }) {
		return 1
	}
	return 0
}

// sameCell allows for the digits to which servers round a mean.
func sameCell(a, b string) bool {
	x, notX := strconv.ParseFloat(a, 64)
	y, notY := strconv.ParseFloat(b, 64)
	return a == b || notX == nil && notY == nil && math.Abs(x-y) < 1e-9
}
