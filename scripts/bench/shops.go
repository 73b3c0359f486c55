package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"
	"github.com/neo4j/neo4j-go-driver/v6/neo4j/config"
	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/bench/service"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	// shopFillers is how many tenants are filled at once, and shopConnections bounds the pool of each node's driver.
	shopFillers, shopConnections = 16, 64
	// Bolt does not tell which node has run a read. So every sampleEvery-th read of a follower is sent over HTTP instead.
	sampleEvery = 20
)

// shops is a cluster with the tenants of package service, and a driver for each node that serves them all.
type shops struct {
	*nexus
	population *service.Population
	tenants    []*cluster.Tenant
	drivers    []neo4j.Driver
	random     *rand.Rand
}

// serviceRound is what some requests took.
type serviceRound struct {
	latencies load.Histogram
	// used is the processor time of each node, the leader's first.
	used [3]time.Duration
	// Of the sampled reads of followers, ranOwn ran where they arrived.
	sampled, ranOwn int
}

func (r *serviceRound) total() time.Duration { return r.used[0] + r.used[1] + r.used[2] }

func (r *serviceRound) timePerRequest() float64 {
	return float64(r.total()) / float64(r.latencies.Count())
}

func (r *serviceRound) add(other *serviceRound) {
	r.latencies.Merge(&other.latencies)
	r.sampled, r.ranOwn = r.sampled+other.sampled, r.ranOwn+other.ranOwn
	for i, used := range other.used {
		r.used[i] += used
	}
}

// openShops starts a cluster and fills it.
func openShops(ctx context.Context, o options, p *service.Population, budgetMiB int) (*shops, error) {
	n, err := startNexus(ctx, o, cluster.Options{Env: []string{fmt.Sprintf("NEXUS_MEMORY_BUDGET=%dMiB", budgetMiB), "NEXUS_RAFT_TIMEOUT_FACTOR=4"}})
	if err != nil {
		return nil, err
	}
	s := &shops{nexus: n, population: p, tenants: make([]*cluster.Tenant, len(p.Tenants)), random: rand.New(rand.NewPCG(1, 2))}
	for _, node := range n.cluster.Nodes {
		driver, err := neo4j.NewDriver("bolt://"+node.Bolt(), neo4j.NoAuth(), func(c *config.Config) {
			c.TelemetryDisabled, c.MaxConnectionPoolSize = true, shopConnections
		})
		if err != nil {
			return nil, errors.Join(err, s.Close())
		}
		s.drivers = append(s.drivers, driver)
	}
	if err := s.fill(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *shops) Close() (err error) {
	for _, driver := range s.drivers {
		err = errors.Join(err, driver.Close(context.Background()))
	}
	return errors.Join(err, s.nexus.Close())
}

// leaderFirst returns the indexes of the nodes.
func (s *shops) leaderFirst(ctx context.Context) ([3]int, error) {
	ctx, cancel := context.WithTimeout(ctx, clusterTimeout)
	defer cancel()
	leads, err := s.cluster.Leader(ctx)
	at := slices.Index(s.cluster.Nodes, leads)
	return [3]int{at, (at + 1) % 3, (at + 2) % 3}, err
}

// fill creates the tenants, the smallest first: the largest is then in memory, as it would be under its traffic.
func (s *shops) fill(ctx context.Context) error {
	began := time.Now()
	order, err := s.leaderFirst(ctx)
	if err != nil {
		return err
	}
	fillers, filling := errgroup.WithContext(ctx)
	fillers.SetLimit(shopFillers)
	var large sync.Mutex // together, the large tenants do not fit into memory
	for i, t := range slices.Backward(s.population.Tenants) {
		fillers.Go(func() (err error) {
			if i < shopFillers*2 {
				large.Lock()
				defer large.Unlock()
			}
			if s.tenants[i], err = s.cluster.TenantOn(filling, fmt.Sprint("shop-", i), t.Plan, nil); err != nil {
				return err
			}
			var schema []service.Statement
			for _, text := range service.Schema {
				schema = append(schema, service.Statement{Text: text, Writes: true})
			}
			if _, err := s.transact(filling, order[0], i, schema...); err != nil {
				return err
			}
			for _, statement := range t.Fill() {
				if _, err := s.transact(filling, order[0], i, statement); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := fillers.Wait(); err != nil {
		return err
	}
	for range loadTimeout / (quietLooks * quietSpan) { // compactions go on for long
		waited := time.Now()
		if awaitQuiet(s); time.Since(waited) < quietLooks*quietSpan {
			break
		}
	}
	fmt.Fprintf(os.Stderr, "filled in %s\n", report.Time(float64(time.Since(began))))
	return nil
}

// transact runs statements in a managed transaction of a tenant, and returns the number of the last one's rows.
func (s *shops) transact(ctx context.Context, node, tenant int, statements ...service.Statement) (rows int, err error) {
	session := s.drivers[node].NewSession(ctx, neo4j.SessionConfig{Auth: new(neo4j.BearerAuth(s.tenants[tenant].Key()))})
	execute := session.ExecuteRead
	if statements[0].Writes {
		execute = session.ExecuteWrite
	}
	_, err = execute(ctx, func(tx neo4j.ManagedTransaction) (any, error) {
		for _, statement := range statements {
			result, err := tx.Run(ctx, statement.Text, statement.Parameters)
			if err != nil {
				return nil, err
			}
			records, err := result.Collect(ctx)
			if rows = len(records); err != nil {
				return nil, err
			}
		}
		return nil, nil
	})
	if err = errors.Join(err, session.Close(ctx)); err != nil {
		return 0, fmt.Errorf("tenant %d: %s: %w", tenant, statements[0].Text, err)
	}
	return rows, nil
}

// run sends the next requests at a steady rate, to the nodes in rotation. A latency counts from when its request was due.
func (s *shops) run(ctx context.Context, span time.Duration) (*serviceRound, error) {
	order, err := s.leaderFirst(ctx)
	if err != nil {
		return nil, err
	}
	var round serviceRound
	var mu sync.Mutex // guards round
	requests, sending := errgroup.WithContext(ctx)
	requests.SetLimit(len(order) * shopConnections)
	before, began := serverUsage(s), time.Now()
	for i := 0; i < int(span.Seconds()*servicePerSecond) && sending.Err() == nil; i++ {
		due, node := began.Add(time.Duration(i)*time.Second/servicePerSecond), order[i%len(order)]
		tenant, statement := s.population.Draw(s.random)
		sampled := node != order[0] && !statement.Writes && i%sampleEvery == 0
		time.Sleep(time.Until(due))
		requests.Go(func() error {
			ranOwn, err := s.send(sending, node, tenant, statement, sampled)
			mu.Lock()
			defer mu.Unlock()
			round.latencies.Add(time.Since(due))
			round.sampled, round.ranOwn = round.sampled+count(sampled), round.ranOwn+count(ranOwn)
			return err
		})
	}
	if err := requests.Wait(); err != nil {
		return nil, err
	}
	after := awaitQuiet(s)
	for i, node := range order {
		pid := s.cluster.Nodes[node].PID()
		round.used[i] = after[pid] - before[pid]
	}
	return &round, ctx.Err()
}

// send sends a request. For a sampled one, it reports whether the node that got it has run it.
func (s *shops) send(ctx context.Context, node, tenant int, statement service.Statement, sampled bool) (ranOwn bool, err error) {
	if !sampled {
		rows, err := s.transact(ctx, node, tenant, statement)
		if err == nil && rows == 0 {
			err = fmt.Errorf("tenant %d: %s with %v returns no row", tenant, statement.Text, statement.Parameters)
		}
		return false, err
	}
	at := s.cluster.Nodes[node]
	answer, _, err := s.tenants[tenant].Cypher(ctx, at, cluster.Query{Text: statement.Text, Parameters: statement.Parameters})
	if err != nil {
		return false, err
	}
	return answer.Node == at.Name, answer.Err()
}

// examine writes the nodes' profiles if the options ask for them, and checks that the nodes agree.
func (s *shops) examine(ctx context.Context, o options, span time.Duration) error {
	err := s.profile(ctx, o, "service", span, func(span time.Duration) error {
		_, err := s.run(ctx, span)
		return err
	})
	if err != nil {
		return err
	}
	return s.agree(ctx)
}
