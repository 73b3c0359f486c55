package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/cmd/nexus/workload"
	"github.com/hivellm/nexus/scripts/bench/peer"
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
	report  *report
	servers map[system]server
	data    string // its name
}

// missingFlag returns the flag without which a system cannot run, or "".
func (o options) missingFlag(s system) string {
	switch {
	case (s == falkorDB || s == falkorSynced) && o.falkordb == "":
		return "-falkordb"
	case s == postgreSQL && o.postgres == "":
		return "-postgres"
	case s == etcd && o.etcd == "":
		return "-etcd"
	}
	return ""
}

func (o options) takesPart(s system) bool { return s.isNexus() || !o.alone && o.missingFlag(s) == "" }

func (s *stage) nameAbsent(chosen []contest) {
	for _, c := range chosen {
		for _, side := range c.sides() {
			if flag := s.missingFlag(side.system); flag != "" && !s.alone {
				s.report.note("**ABSENT: %s.** Its rows have no ratio: give its folder with `%s`.", side, flag)
			}
		}
	}
}

// server returns a system that holds the data, and starts it if need be.
func (s *stage) server(ctx context.Context, system system, data workload.Data) (server, error) {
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
	s.report.note("The index of %d %s, %s: built in %.2f s.", s.size.Documents, data.Name, system, time.Since(began).Seconds())
	return started, nil
}

func (s *stage) start(ctx context.Context, system system) (_ server, err error) {
	var started *peer.Server
	switch system {
	case threeNodes:
		return startNexus(ctx, 3, s.options)
	case oneNode, grownNode:
		return startNexus(ctx, 1, s.options)
	case falkorDB, falkorSynced:
		started, err = peer.FalkorDB{Programs: s.falkordb, Durable: system == falkorSynced, Dimensions: s.size.Dimensions, Candidates: s.candidates}.Start(ctx)
	case postgreSQL:
		started, err = peer.StartPostgres(ctx, s.postgres)
	case etcd:
		started, err = peer.StartEtcd(ctx, s.etcd)
	case bareRaft:
		started, err = peer.StartRaft(ctx)
	case emptyHTTP:
		started, err = peer.StartEmpty(ctx)
	}
	if err != nil {
		return nil, err
	}
	s.report.note("Peer: %s.", started.Version)
	return other{started}, nil
}

// clear ends all servers.
func (s *stage) clear() (err error) {
	for _, running := range s.servers {
		err = errors.Join(err, running.Close())
	}
	clear(s.servers)
	return err
}
