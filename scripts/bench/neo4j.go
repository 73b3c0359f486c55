package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/batches"
	"github.com/hivellm/nexus/scripts/bench/report"
)

// A cold Neo4j is several times slower. So each shape is repeated, by one client that leaves a processor to Java's compilers, until they
// take less than restingCompilers of the time for restingSpan, or for longestWarmUp.
const (
	restingCompilers           = 0.15
	restingSpan, longestWarmUp = 2 * time.Second, 30 * time.Second
)

func measureNeo4j(ctx context.Context, o options, r *report.Report) (err error) {
	chosen, err := choose(slices.Concat(batches.Requests, batches.Shapes), o.only)
	if err := errors.Join(err, checkUsageIsKnown()); err != nil {
		return err
	}
	s := newStage(o, r)
	defer func() { err = errors.Join(err, s.clear()) }()
	sides := []batchSide{{side: singleBolt}, {side: side{system: neo4jServer}, dialect: batches.Neo4j}}
	for i, b := range sides {
		data := bench.Data{Fill: slices.Concat(batches.Graph(b.dialect, batches.Passages), batches.Readers(batches.ReaderCount))}
		if sides[i].server, err = s.server(ctx, b.system, data); err != nil {
			return fmt.Errorf("%s: %w", b.system, err)
		}
	}
	var ratios load.Series
	for _, shape := range chosen {
		rounds, rests, err := warmJava(ctx, shape, sides)
		if err != nil {
			return fmt.Errorf("%s: %w", shape, err)
		}
		if !rests {
			r.Results.Note("Java's compilers were still at work on `%s`.", shape)
		}
		ms, err := compareBatch(ctx, shape, sides, rounds, o.runs)
		if err != nil {
			return fmt.Errorf("%s: %w", shape, err)
		}
		ratios = append(ratios, ms[0]/ms[1])
		r.Results.Row("shape | statement | Nexus, ms: | Neo4j, ms: | ratio:", "`"+shape.Name+"`", shape.What, report.Number(ms[0]), report.Number(ms[1]), report.Number(ms[0]/ms[1]))
	}
	mean, spread := report.Number(ratios.GeometricMean()), ratios.Spread()
	r.Results.Note("Over %d shapes, the geometric mean of the ratios is %s, and the worst is %s.", len(ratios), mean, report.Number(spread.Max))
	r.Headline(fmt.Sprintf("%d statements of applications, processor time", len(ratios)),
		fmt.Sprintf("%s × Neo4j on average, %s × at worst", mean, report.Number(spread.Max)), report.Speed(1/spread.Min, 1/spread.Max))
	return nil
}

// warmJava runs rounds of a shape on all sides, so that their data stays equal, and returns their number. The last side is Neo4j.
func warmJava(ctx context.Context, shape batches.Shape, sides []batchSide) (rounds int, rests bool, err error) {
	java := sides[len(sides)-1].server
	for end := time.Now().Add(longestWarmUp); !rests && time.Now().Before(end); {
		before, err := compileTime(java)
		if err != nil {
			return 0, false, err
		}
		var busy time.Duration // of Neo4j
		for began := time.Now(); busy < restingSpan && time.Since(began) < 2*restingSpan; rounds++ {
			for _, b := range sides {
				sent := time.Now()
				if err := b.runUnmeasured(ctx, shape, rounds); err != nil {
					return 0, false, fmt.Errorf("%s: %w", b.system, err)
				}
				if b.server == java {
					busy += time.Since(sent)
				}
			}
		}
		after, err := compileTime(java)
		if err != nil {
			return 0, false, err
		}
		rests = (after - before).Seconds() < restingCompilers*busy.Seconds()
	}
	return rounds, rests, nil
}

// compileTime returns the processor time that a server's compilers have taken.
func compileTime(s server) (time.Duration, error) {
	if peer, ok := s.(other); ok {
		return peer.CompileTime()
	}
	return 0, nil
}
