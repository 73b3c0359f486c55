package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// Options say what is measured.
type Options struct {
	Workloads []string
	Size      Size
	// Bolt has the host:port of nodes. Without any, only HTTP is measured.
	Bolt []string
	// Span is the duration of each of the Runs.
	Span time.Duration
	Runs int
	// Clients is 0 for each workload's usual number.
	Clients int
	// Local makes reads over HTTP local ones.
	Local bool
	// Note reports progress.
	Note func(format string, args ...any)
}

// Result is one workload over one protocol. Rates are operations a second, times are those of requests.
type Result struct {
	Workload   string  `json:"workload"`
	Protocol   string  `json:"protocol"`
	Clients    int     `json:"clients"`
	PerSecond  float64 `json:"per_second"`
	SlowestRun float64 `json:"slowest_run"`
	FastestRun float64 `json:"fastest_run"`
	P50Ms      float64 `json:"p50_ms"`
	P99Ms      float64 `json:"p99_ms"`
	MaxMs      float64 `json:"max_ms"`
}

// frontend is a protocol and the nodes that are asked over it.
type door struct {
	protocol  string
	dial      func(load.Endpoint) (load.Conn, error)
	endpoints []load.Endpoint
}

// Run measures the workloads. With an error it returns the results so far.
func Run(ctx context.Context, cluster *client.Client, o Options) (results []Result, err error) {
	endpoints, err := cluster.Endpoints()
	if err != nil {
		return nil, err
	}
	if err := o.checkBolt(endpoints[0]); err != nil {
		return nil, err
	}
	d := &database{cluster: cluster, note: o.Note}
	defer func() { err = errors.Join(err, d.drop(ctx)) }()
	for _, name := range o.Workloads {
		w, err := NewWorkload(name, o.Size)
		if err != nil {
			return results, err
		}
		for _, door := range o.doors(endpoints) {
			result, err := o.measure(ctx, d, w, door)
			if err != nil {
				return results, fmt.Errorf("%s over %s: %w", name, door.protocol, problemOf(err))
			}
			o.Note("%s over %s: %.0f a second", name, door.protocol, result.PerSecond)
			results = append(results, result)
		}
	}
	return results, nil
}

// checkBolt refuses to send the key to another machine in plain text, unless the HTTP address does so too. That one needs http:// for it.
func (o Options) checkBolt(http load.Endpoint) error {
	if http.TLS != nil || !onThisMachine(http.Address) {
		return nil
	}
	for _, address := range o.Bolt {
		if !onThisMachine(address) {
			return fmt.Errorf("--bolt %s would get the key without TLS: give --addr that machine's address, with https:// or http://", address)
		}
	}
	return nil
}

func onThisMachine(address string) bool {
	host, _, _ := net.SplitHostPort(address) // an invalid address has no host
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

func (o Options) doors(endpoints []load.Endpoint) []door {
	http := door{"http", load.Endpoint.DialHTTP, endpoints}
	bolt := door{"bolt", load.Endpoint.DialBolt, nil}
	if len(o.Bolt) == 0 {
		return []door{http}
	}
	for _, address := range o.Bolt {
		bolt.endpoints = append(bolt.endpoints, load.Endpoint{Address: address, TLS: endpoints[0].TLS, Key: endpoints[0].Key})
	}
	return []door{http, bolt}
}

func (o Options) measure(ctx context.Context, d *database, w *Workload, door door) (Result, error) {
	r := Result{Workload: w.Name, Protocol: door.protocol, Clients: cmp.Or(o.Clients, w.Clients)}
	if err := d.prepare(ctx, w); err != nil {
		return r, err
	}
	crowd, err := w.Connect(r.Clients, func(i int) (load.Conn, error) {
		e := door.endpoints[i%len(door.endpoints)]
		e.Database, e.Local = d.name, o.Local && !w.Writes()
		return door.dial(e)
	})
	if err != nil {
		return r, err
	}
	defer crowd.Close()
	if _, err := crowd.Verify(ctx); err != nil {
		return r, err
	}
	if err := crowd.WarmUp(ctx, o.Span); err != nil {
		return r, err
	}
	var latencies load.Histogram
	rates, err := load.RunPaired(o.Runs, []*Crowd{crowd}, func(c *Crowd) (float64, error) {
		run, err := c.Run(ctx, o.Span)
		latencies.Merge(&run.Latencies)
		return run.PerSecond() * float64(w.Each), err
	})
	if err != nil {
		return r, err
	}
	r.SlowestRun, r.PerSecond, r.FastestRun = load.Series(rates[0]).Spread().Rounded(1)
	r.P50Ms = ms(latencies.Quantile(0.5))
	r.P99Ms = ms(latencies.Quantile(0.99))
	r.MaxMs = ms(latencies.Max())
	return r, nil
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// problemOf makes a refusal under load an error like those of other commands, which has an exit code.
func problemOf(err error) error {
	var refused *load.Refusal
	if !errors.As(err, &refused) {
		return err
	}
	p := &client.Problem{Code: apierror.Code(refused.Code), Detail: refused.Detail}
	switch {
	case strings.HasSuffix(refused.Code, ".RateLimitExceeded"):
		p.Code = apierror.RateLimitExceeded
	case strings.HasPrefix(refused.Code, "Neo."):
		return err
	}
	if p.Exit() == apierror.ExitQuota {
		p.Hint = "the tenant's limits end before the cluster's: use a tenant on the plan unlimited"
	}
	return p
}
