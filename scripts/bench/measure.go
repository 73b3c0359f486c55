package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/cmd/nexus/workload"
)

// entrant is a side in a contest, and what was measured of it.
type entrant struct {
	side   side
	server server
	crowd  *workload.Crowd

	rates, residentMiB     []float64 // by round
	latencies              load.Histogram
	operations             float64
	serverTime, clientTime time.Duration
}

// hold measures a contest and adds it to the report.
func (s *stage) hold(ctx context.Context, c contest) error {
	w, err := workload.New(c.workload, s.size)
	if err != nil {
		return err
	}
	if w.Writes() || w.Data.Name != s.data {
		if err := s.clear(); err != nil {
			return err
		}
	}
	var entrants []*entrant
	for _, side := range c.sides() {
		if !s.takesPart(side.system) {
			continue
		}
		e, err := s.enter(ctx, c, w, side)
		if err == nil {
			defer e.crowd.Close()
			err = s.prepare(ctx, c, e)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", side, err)
		}
		entrants = append(entrants, e)
	}
	for round := range s.runs {
		for i := range entrants {
			e := entrants[(round+i)%len(entrants)] // another one begins each round
			if err := e.turn(ctx, s.span, w.Each); err != nil {
				return fmt.Errorf("%s: %w", e.side, err)
			}
		}
	}
	s.report.add(c, entrants)
	return s.examine(ctx, c, entrants)
}

func (s *stage) enter(ctx context.Context, c contest, w *workload.Workload, side side) (*entrant, error) {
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
	dial, err := server.dialer(ctx, side)
	if err != nil {
		return nil, err
	}
	crowd, err := w.Connect(c.clients, dial)
	return &entrant{side: side, server: server, crowd: crowd}, err
}

// workloadOf returns what a side does in a contest of w.
func (s *stage) workloadOf(side side, w *workload.Workload) (*workload.Workload, error) {
	size := s.size
	if side.system == grownNode {
		size.People *= growth
	} else if side.instead == "" {
		return w, nil
	}
	own, err := workload.New(cmp.Or(side.instead, w.Name), size)
	if err == nil && side.instead != "" {
		own.Data = w.Data
	}
	return own, err
}

// prepare verifies a side's answers and warms it up.
func (s *stage) prepare(ctx context.Context, c contest, e *entrant) error {
	switch right, err := e.crowd.Verify(ctx); {
	case errors.Is(err, workload.ErrWrong) && e.side == empty:
	case errors.Is(err, workload.ErrWrong) && c.excuses(e.side):
		s.report.note("%s, %s: %v.", c.what, e.side, err)
	case err != nil:
		return err
	case c.isNamed("search"):
		s.report.note("%s, %s: recall %.3f.", c.what, e.side, right)
	}
	err := e.crowd.WarmUp(ctx, s.span)
	awaitQuiet(e.server)
	return err
}

// turn measures one run. What the server does after its last answer counts as its processor time, and disturbs nobody else.
func (e *entrant) turn(ctx context.Context, span time.Duration, each int) error {
	server, client := usageOf(e.server.Processes()), ownUsage()
	result, err := e.crowd.Run(ctx, span)
	if err != nil {
		return err
	}
	e.clientTime += ownUsage().since(client)
	e.serverTime += awaitQuiet(e.server).since(server)
	e.rates = append(e.rates, result.PerSecond()*float64(each))
	e.residentMiB = append(e.residentMiB, largestMiB(e.server.Processes()))
	e.operations += float64(result.Latencies.Count()) * float64(each)
	e.latencies.Merge(&result.Latencies)
	return nil
}

// examine checks that the nodes of Nexus still agree, and writes their profiles if that is asked for.
func (s *stage) examine(ctx context.Context, c contest, entrants []*entrant) (err error) {
	for _, e := range entrants {
		n, own := e.server.(*nexus)
		if !own {
			continue
		}
		if s.profile != "" {
			name := strings.NewReplacer(",", "", " ", "-").Replace(strings.ToLower(c.name + " " + e.side.String()))
			err = errors.Join(err, n.profile(ctx, e.crowd, filepath.Join(s.profile, name), s.span))
		}
		err = errors.Join(err, n.agree(ctx))
	}
	return err
}
