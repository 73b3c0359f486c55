package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/peer"
	"github.com/hivellm/nexus/scripts/bench/report"
)

// loadTimeout bounds filling a server and building its index.
const loadTimeout = 20 * time.Minute

// server is a running system.
type server interface {
	// Load runs statements, and returns when their effect is complete everywhere.
	Load(ctx context.Context, statements []load.Statement) error
	// dialer returns what connects the clients of a side.
	dialer(ctx context.Context, s side) (dial, error)
	Processes() []int
	Close() error
}

type dial = func(client int) (load.Conn, error)

// other is a peer as a server.
type other struct{ *peer.Server }

func (o other) dialer(context.Context, side) (dial, error) { return o.Dial, nil }

// stage has the servers that run. All hold the same data.
type stage struct {
	options
	report *report.Report
	// limits are those of Nexus's tenants.
	limits     map[string]any
	servers    map[system]server
	indexTimes map[system]time.Duration
	data       string // its name
	// emptyMiB is the memory of the largest node of the Nexus that was started last, before it got data.
	emptyMiB float64
}

func newStage(o options, r *report.Report) *stage {
	return &stage{options: o, report: r, servers: map[system]server{}, indexTimes: map[system]time.Duration{}}
}

// takesPart reports whether a system is measured, and notes a peer that is not installed.
func (s *stage) takesPart(system system) bool {
	if s.alone {
		return system.isNexus()
	}
	for _, i := range s.installations() {
		if strings.HasPrefix(string(system), i.name) && i.directory == "" {
			s.report.Results.Note("**ABSENT: %s.** Its rows are left out: give its directory with `-%s`.", i.name, i.flag)
			return false
		}
	}
	return true
}

// enter connects the clients of a side to its server. The caller must close the crowd.
func (s *stage) enter(ctx context.Context, w *bench.Workload, side side, clients int) (*entrant, error) {
	w, err := s.workloadOf(side, w)
	if err != nil {
		return nil, err
	}
	server, err := s.server(ctx, side.system, w.Data)
	if err != nil {
		return nil, err
	}
	if side.system == grownNode {
		w.Data.Fill = nil // gigabytes, which the clients' garbage collector would go through
		runtime.GC()
	}
	e, err := connect(ctx, server, side, w, clients)
	if err == nil {
		e.indexTime = s.indexTimes[side.system]
	}
	return e, err
}

// workloadOf returns what a side does in a contest of w.
func (s *stage) workloadOf(side side, w *bench.Workload) (*bench.Workload, error) {
	size := s.size
	if side.system == grownNode {
		size.People *= growth
	} else if side.instead == "" {
		return w, nil
	}
	own, err := bench.NewWorkload(cmp.Or(side.instead, w.Name), size)
	if err == nil && side.instead != "" {
		own.Data = w.Data
	}
	return own, err
}

// server returns a system that holds the data, and starts it if need be.
func (s *stage) server(ctx context.Context, system system, data bench.Data) (server, error) {
	if running, ok := s.servers[system]; ok {
		return running, nil
	}
	started, err := s.start(ctx, system)
	if err != nil {
		return nil, fmt.Errorf("start: %w", err)
	}
	if s.servers[system], s.data = started, data.Name; system == emptyHTTP {
		return started, nil
	}
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	if err := started.Load(ctx, data.Fill); err != nil || data.Index == nil {
		return started, err
	}
	began := time.Now()
	if err := started.Load(ctx, data.Index); err != nil {
		return nil, err
	}
	s.indexTimes[system] = time.Since(began)
	return started, nil
}

func (s *stage) start(ctx context.Context, system system) (_ server, err error) {
	var started *peer.Server
	switch system {
	case falkorDB, falkorSynced:
		started, err = peer.FalkorDB{Programs: s.falkordb, Durable: system == falkorSynced, Dimensions: s.size.Dimensions, Candidates: s.candidates}.Start(ctx)
	case postgreSQL:
		started, err = peer.StartPostgres(ctx, s.postgres, 0)
	case threePostgres:
		started, err = peer.StartPostgres(ctx, s.postgres, 2)
	case neo4jServer:
		started, err = peer.StartNeo4j(ctx)
	case etcd:
		started, err = peer.StartEtcd(ctx, s.etcd)
	case bareRaft:
		started, err = peer.StartRaft(ctx)
	case emptyHTTP:
		started, err = peer.StartEmpty(ctx)
	default:
		return s.startOwn(ctx, system)
	}
	if err != nil {
		return nil, err
	}
	s.report.Results.Peer(started.Version)
	return other{started}, nil
}

// startOwn starts a system of Nexus, with a tenant.
func (s *stage) startOwn(ctx context.Context, system system) (_ server, err error) {
	var n *nexus
	name := "bench"
	if system == secondTenant {
		host := s.servers[oneNode].(*nexus)
		n, name = &nexus{cluster: host.cluster, operatorKey: host.operatorKey, isGuest: true}, "second"
	} else if n, err = startNexus(ctx, s.options, clusters[system]); err != nil {
		return nil, err
	}
	if system == standalone {
		err = n.becomeStandalone(ctx)
	} else {
		n.tenant, err = n.cluster.Tenant(ctx, name, s.limits)
	}
	if err != nil {
		return nil, errors.Join(err, n.Close())
	}
	s.emptyMiB = largestMiB(n.Processes())
	return n, nil
}

// clear ends all servers.
func (s *stage) clear() (err error) {
	for _, running := range s.servers {
		err = errors.Join(err, running.Close())
	}
	clear(s.servers)
	clear(s.indexTimes)
	return err
}
