package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/load"
)

// measureBolt compares requests over HTTP with the same ones over Bolt, and measures how fast rows stream.
func measureBolt(ctx context.Context, o options) (err error) {
	c, err := start(ctx, o, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	without, err := filled(ctx, o, c, "http")
	if err != nil {
		return err
	}
	with := without
	with.name, with.bolt = "bolt", true
	for _, r := range []request{pointRead, twoHops, create} {
		if err := compare(ctx, o, "Bolt and HTTP", 0, without, with, r); err != nil {
			return err
		}
	}
	return stream(ctx, o, with)
}

const (
	streamedRows = 500_000
	tenColumns   = "UNWIND range(1, 500000) AS i RETURN i, i AS b, i AS c, i AS d, i AS e, 'text' AS f, 'text' AS g, 1.5 AS h, true AS j, $id AS k"
)

// stream prints how many rows of ten columns a node sends for each second of its processor time.
func stream(ctx context.Context, o options, s side) error {
	target, err := s.dial(request{query: tenColumns})
	if err != nil {
		return err
	}
	defer func() { _ = target.Conn.Close() }()
	best := 0.0
	for range o.runs {
		before, err := s.node.CPUTime()
		if err != nil {
			return err
		}
		if _, err := load.Run(ctx, []*load.Target{target}, &load.Numbers{}, time.Millisecond); err != nil {
			return err
		}
		after, err := s.node.CPUTime()
		if err != nil {
			return err
		}
		best = max(best, streamedRows/(after-before).Seconds())
	}
	fmt.Printf("\nrows of ten columns over Bolt: %.0f for each second of the node's processor time\n", best)
	return nil
}
