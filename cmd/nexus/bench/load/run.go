package load

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Result is the measurement of a run.
type Result struct {
	Latencies Histogram
	Elapsed   time.Duration
}

// PerSecond returns the number of responses per second.
func (r *Result) PerSecond() float64 { return float64(r.Latencies.Count()) / r.Elapsed.Seconds() }

// Numbers numbers the requests. It is safe for concurrent use.
type Numbers struct {
	next atomic.Uint64
	// Step is the difference between two numbers. If Modulo is not 0, all numbers are smaller.
	Step, Modulo uint64
}

// Next returns the next number.
func (n *Numbers) Next() uint64 {
	number := (n.next.Add(1) - 1) * max(1, n.Step)
	if n.Modulo > 0 {
		number %= n.Modulo
	}
	return number
}

// Target is a connection and the request to send over it.
type Target struct {
	Conn    Conn
	Request Request
}

// Ask runs one statement and returns its rows.
func Ask(ctx context.Context, conn Conn, s Statement) ([][]string, error) {
	request, err := conn.Prepare(s)
	if err != nil {
		return nil, err
	}
	return (&Target{conn, request}).Rows(ctx, 0)
}

// Rows sends the request once, with a number, and returns its rows.
func (t *Target) Rows(ctx context.Context, number uint64) (rows [][]string, err error) {
	err = t.within(ctx, answerTimeout, func() error {
		rows, err = t.Conn.Rows(t.Request.Numbered(number))
		return err
	})
	return rows, err
}

// Run sends each target's request, and repeats it until span has passed. The first error ends all of them.
func Run(ctx context.Context, targets []*Target, numbers *Numbers, span time.Duration) (*Result, error) {
	var group errgroup.Group
	parts := make([]Histogram, len(targets))
	var stop atomic.Bool
	timer := time.AfterFunc(span, func() { stop.Store(true) })
	defer timer.Stop()
	started := time.Now()
	for i, t := range targets {
		group.Go(func() error {
			defer stop.Store(true)
			return t.within(ctx, span+answerTimeout, func() error { return t.repeat(&stop, numbers, &parts[i]) })
		})
	}
	err := group.Wait()
	result := &Result{Elapsed: time.Since(started)}
	for i := range parts {
		result.Latencies.Merge(&parts[i])
	}
	return result, err
}

// within bounds exchanges by a time and by the context. It sets one deadline, as one for each request would cost a timer.
func (t *Target) within(ctx context.Context, limit time.Duration, exchanges func() error) error {
	if err := t.Conn.SetDeadline(time.Now().Add(limit)); err != nil {
		return err
	}
	forget := context.AfterFunc(ctx, func() { _ = t.Conn.SetDeadline(time.Now()) })
	defer forget()
	err := exchanges()
	return cmp.Or(context.Cause(ctx), err)
}

func (t *Target) repeat(stop *atomic.Bool, numbers *Numbers, into *Histogram) error {
	for {
		sent := time.Now()
		if err := t.Conn.Exchange(t.Request.Numbered(numbers.Next())); err != nil {
			return err
		}
		into.Add(time.Since(sent))
		if stop.Load() {
			return nil
		}
	}
}
