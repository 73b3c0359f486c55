package shapes

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
)

// result is the processor time of one query. If it is capped, the query had that much when it reached the time limit.
type result struct {
	time    time.Duration
	capped  bool
	answers string
	err     error
}

// String returns milliseconds.
func (r result) String() string {
	ms := report.Number(r.time.Seconds() * 1000)
	switch {
	case r.err != nil:
		return "error"
	case r.time == 0:
		return "–"
	case r.capped:
		return "> " + ms
	}
	return ms
}

// results are by shape and engine.
type results map[[2]string]result

// ratio returns Nexus's time over that of the fastest peer, or 0, and the peers that answered differently.
func (all results) ratio(name string) (ratio float64, differing []string) {
	ours := all[[2]string{name, nexusName}]
	for _, peer := range peerNames {
		switch theirs := all[[2]string{name, peer}]; {
		case ours.time == 0 || theirs.time == 0 || ours.capped && theirs.capped:
		case !ours.capped && !theirs.capped && ours.answers != theirs.answers:
			differing = append(differing, peer)
		default:
			ratio = max(ratio, float64(ours.time)/float64(theirs.time))
		}
	}
	return ratio, differing
}

// report adds the table and its summary. A shape that Nexus did not answer is an error, as the summary would hide it.
func (all results) report(out *report.Report) (err error) {
	var ratios load.Series
	columns := report.Columns("shape | Nexus: | " + strings.Join(peerNames, ": | ") + ": | to the fastest peer:")
	for _, s := range shapes {
		ours, measured := all[[2]string{s.name, nexusName}]
		if !measured {
			continue
		}
		if ours.err != nil || ours.capped {
			err = errors.Join(err, fmt.Errorf("%s in Nexus: %w", s.name, cmp.Or(ours.err, errTimeLimit)))
		}
		ratio, differing := all.ratio(s.name)
		cell := "–"
		if ratio > 0 {
			cell, ratios = report.Number(ratio), append(ratios, ratio)
		}
		for _, peer := range differing {
			cell += "; " + peer + " answers differently"
		}
		cells := []string{s.name, ours.String()}
		for _, peer := range peerNames {
			cells = append(cells, all[[2]string{s.name, peer}].String())
		}
		out.Results.Row(columns, append(cells, cell)...)
	}
	if len(ratios) > 0 {
		mean, worst := ratios.GeometricMean(), ratios.Spread().Max
		out.Results.Note("Over %d shapes, the geometric mean of the ratios is %s, and the worst is %s.", len(ratios), report.Number(mean), report.Number(worst))
		out.Headline(fmt.Sprintf("%d query shapes, processor time", len(ratios)),
			fmt.Sprintf("%s × the fastest of Kuzu, LadybugDB and FalkorDB on average, %s × at worst", report.Number(mean), report.Number(worst)), report.Speed(1/mean, 1/worst))
	}
	return err
}
