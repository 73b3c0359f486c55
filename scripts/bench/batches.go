package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/batches"
	"github.com/hivellm/nexus/scripts/bench/report"
)

// batchSide is a server with the graph of package batches.
type batchSide struct {
	side
	dialect batches.Dialect
	server  server
}

func measureBatches(ctx context.Context, o options, r *report.Report) (err error) {
	chosen, err := choose(batches.Shapes, o.only)
	if err := errors.Join(err, checkUsageIsKnown()); err != nil {
		return err
	}
	s := newStage(o, r)
	defer func() { err = errors.Join(err, s.clear()) }()
	sides := []batchSide{{side: singleBolt}}
	if s.takesPart(falkorSynced) {
		sides = append(sides, batchSide{side: side{system: falkorSynced}, dialect: batches.FalkorDB})
	}
	for i, b := range sides {
		if sides[i].server, err = s.server(ctx, b.system, bench.Data{Fill: batches.Graph(b.dialect, batches.Passages)}); err != nil {
			return fmt.Errorf("%s: %w", b.system, err)
		}
	}
	var writes, all load.Series
	for _, shape := range chosen {
		ms, err := compareBatch(ctx, shape, sides, 0, o.runs)
		if err != nil {
			return fmt.Errorf("%s: %w", shape, err)
		}
		cells := []string{"`" + shape.Name + "`", shape.What, report.Number(ms[0]), "–", "–"}
		if len(ms) > 1 {
			ratio := ms[0] / ms[1]
			cells[3], cells[4] = report.Number(ms[1]), report.Number(ratio)
			if all = append(all, ratio); shape.Writes {
				writes = append(writes, ratio)
			}
		}
		r.Results.Row("shape | statement | Nexus, ms: | FalkorDB, ms: | ratio:", cells...)
	}
	if len(writes) > 0 {
		r.Results.Note("Over %d writing shapes, the geometric mean of the ratios is %s. The worst of all %d shapes is %s.",
			len(writes), report.Number(writes.GeometricMean()), len(all), report.Number(all.Spread().Max))
	}
	return nil
}

// compareBatch returns each side's milliseconds for a call, as the median of alternating rounds whose answers are equal.
// first is the number of the first round, which decides its keys.
func compareBatch(ctx context.Context, shape batches.Shape, sides []batchSide, first, rounds int) (medians []float64, err error) {
	times, answers := make([]load.Series, len(sides)), make([]string, len(sides))
	for round := range rounds {
		for i, b := range sides {
			var ms float64
			if ms, answers[i], err = b.round(ctx, shape, first+round); err != nil {
				return nil, fmt.Errorf("%s: %w", b.system, err)
			}
			if times[i] = append(times[i], ms); answers[i] != answers[0] {
				return nil, fmt.Errorf("%s answers %s, but Nexus %s", b.system, answers[i], answers[0])
			}
		}
	}
	for _, series := range times {
		medians = append(medians, series.Spread().Median)
	}
	return medians, nil
}

// round returns the server's processor time for a call, with the work that it has put off but without Java's compilers, and all answers.
func (b batchSide) round(ctx context.Context, shape batches.Shape, number int) (ms float64, answers string, err error) {
	dial, err := b.server.dialer(ctx, b.side)
	if err != nil {
		return 0, "", err
	}
	conn, err := dial(0)
	if err != nil {
		return 0, "", err
	}
	defer conn.Close()
	var setUp []load.Statement
	calls := make([]load.Target, shape.Calls)
	for i := range calls {
		before, measured := shape.Call(b.dialect, number*shape.Calls+i)
		setUp, calls[i].Conn = append(setUp, before...), conn
		if calls[i].Request, err = conn.Prepare(measured); err != nil {
			return 0, "", err
		}
	}
	if err := b.server.Load(ctx, setUp); err != nil {
		return 0, "", err
	}
	awaitQuiet(b.server)
	began := serverUsage(b.server)
	compiledBefore, err := compileTime(b.server)
	if err != nil {
		return 0, "", err
	}
	for i := range calls {
		rows, err := calls[i].Rows(ctx, 0)
		if err != nil {
			return 0, "", err
		}
		answers += fmt.Sprint(rows)
	}
	awaitQuiet(b.server)
	used := serverUsage(b.server).since(began)
	compiled, err := compileTime(b.server)
	return (used - (compiled - compiledBefore)).Seconds() * 1000 / float64(shape.Calls), answers, err
}

// runUnmeasured sends the statements of a round.
func (b batchSide) runUnmeasured(ctx context.Context, shape batches.Shape, number int) error {
	var all []load.Statement
	for i := range shape.Calls {
		before, measured := shape.Call(b.dialect, number*shape.Calls+i)
		all = append(append(all, before...), measured)
	}
	return b.server.Load(ctx, all)
}
