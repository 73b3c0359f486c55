package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// entrant is the clients of one side, and what was measured of it.
type entrant struct {
	side   side
	server server
	crowd  *bench.Crowd
	each   int // operations in a request

	recall    float64       // the share of right answers
	indexTime time.Duration // of building the index for searches
	rounds    []sample
	latencies load.Histogram
}

// sample is what one operation took during a run, in nanoseconds.
type sample struct {
	// time is the duration of the run divided by its operations.
	time float64
	// server and client are processor time.
	server, client float64
	// privateMiB is the memory of the server's largest process afterwards.
	privateMiB float64
}

func (s sample) rate() float64       { return float64(time.Second) / s.time }
func (s sample) elapsed() float64    { return s.time }
func (s sample) serverTime() float64 { return s.server }
func (s sample) clientTime() float64 { return s.client }
func (s sample) memory() float64     { return s.privateMiB }

func (e *entrant) series(figure func(sample) float64) load.Series {
	return load.SeriesOf(e.rounds, figure)
}

// connect connects clients to a server that holds the workload's data. The caller must close the crowd.
func connect(ctx context.Context, server server, side side, w *bench.Workload, clients int) (*entrant, error) {
	dial, err := server.dialer(ctx, side)
	if err != nil {
		return nil, err
	}
	if side.managed {
		dial = inTransactions(dial, w.Writes())
	}
	crowd, err := w.Connect(clients, dial)
	return &entrant{side: side, server: server, crowd: crowd, each: w.Each}, err
}

// inTransactions returns what connects clients that send each request in a managed transaction.
func inTransactions(plain dial, writes bool) dial {
	return func(client int) (load.Conn, error) {
		conn, err := plain(client)
		if err != nil {
			return nil, err
		}
		if transactor, ok := conn.(load.Transactor); ok {
			return load.Managed(transactor, writes), nil
		}
		return nil, errors.Join(errors.New("the protocol has no transactions"), conn.Close())
	}
}

// run sends requests for a span. usageAfter is serverUsage or awaitQuiet.
func (e *entrant) run(ctx context.Context, span time.Duration, usageAfter func(server) usage) (sample, error) {
	server, client := serverUsage(e.server), ownUsage()
	result, err := e.crowd.Run(ctx, span)
	if err != nil {
		return sample{}, fmt.Errorf("%s: %w", e.side, err)
	}
	clientTime, serverTime := ownUsage().since(client), usageAfter(e.server).since(server)
	e.latencies.Merge(&result.Latencies)
	operations := float64(result.Latencies.Count()) * float64(e.each)
	return sample{
		time: float64(result.Elapsed) / operations, server: float64(serverTime) / operations, client: float64(clientTime) / operations,
		privateMiB: largestMiB(e.server.Processes()),
	}, nil
}

// examine checks that the nodes of Nexus still agree, and writes their profiles if the options ask for them.
func (e *entrant) examine(ctx context.Context, o options, name string, span time.Duration) error {
	n, own := e.server.(*nexus)
	if !own {
		return nil
	}
	err := n.profile(ctx, o, name+" "+e.side.String(), span, func(span time.Duration) error {
		_, err := e.crowd.Run(ctx, span)
		return err
	})
	if err != nil {
		return err
	}
	return n.agree(ctx)
}

// A server is quiet when it takes less than quietTime of a processor within quietSpan. It is waited for up to quietLooks times.
const (
	quietSpan, quietTime = 40 * time.Millisecond, 10 * time.Millisecond
	quietLooks           = 75
)

// usage is the processor time of processes so far, by their ids. Only Linux tells it: elsewhere it is empty.
type usage map[int]time.Duration

func usageOf(pids []int) usage {
	u := usage{}
	for _, pid := range pids {
		if used, err := cluster.CPUTimeOf(pid); err == nil { // a helper process may have ended
			u[pid] = used
		}
	}
	return u
}

// checkUsageIsKnown returns an error on a system that does not tell the processor time of a process.
func checkUsageIsKnown() error {
	_, err := cluster.CPUTimeOf(os.Getpid())
	return err
}

func serverUsage(s server) usage { return usageOf(s.Processes()) }

// ownUsage is that of the clients.
func ownUsage() usage { return usageOf([]int{os.Getpid()}) }

func (u usage) since(before usage) (total time.Duration) {
	for pid, used := range u {
		total += used - before[pid]
	}
	return total
}

// awaitQuiet waits for the end of work that a server has put off, such as compactions, and returns its usage up to then.
func awaitQuiet(s server) usage { return awaitBelow(s, quietTime) }

// awaitBelow is awaitQuiet with another limit than quietTime.
func awaitBelow(s server, limit time.Duration) usage {
	before := serverUsage(s)
	for range quietLooks {
		time.Sleep(quietSpan)
		now := serverUsage(s)
		if now.since(before) < limit {
			break
		}
		before = now
	}
	return before
}

// largestMiB returns the private memory of the largest process.
func largestMiB(pids []int) (largest float64) {
	for _, pid := range pids {
		if private, err := cluster.PrivateBytesOf(pid); err == nil {
			largest = max(largest, float64(private)/(1<<20))
		}
	}
	return largest
}
