package main

import (
	"fmt"
	"math"
	"strings"
	"time"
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
	ms := r.time.Seconds() * 1000
	switch {
	case r.err != nil:
		return "error"
	case r.time == 0:
		return "–"
	case r.capped:
		return fmt.Sprintf("> %.0f", ms)
	case ms < 10:
		return fmt.Sprintf("%.2f", ms)
	}
	return fmt.Sprintf("%.0f", ms)
}

// results are by shape and engine.
type results map[[2]string]result

// ratio returns Nexus's time over that of the faster peer, or 0, and the peers that answered differently.
func (all results) ratio(name string) (ratio float64, differing []string) {
	ours := all[[2]string{name, nexusName}]
	for _, peer := range []string{kuzuName, falkorName} {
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

// String returns the table as Markdown.
func (all results) String() string {
	var out strings.Builder
	out.WriteString("| shape | Nexus | Kuzu | FalkorDB | to the faster peer |\n|---|---:|---:|---:|---:|\n")
	logs, count, worst := 0.0, 0, 0.0
	for _, s := range shapes {
		if _, measured := all[[2]string{s.name, nexusName}]; !measured {
			continue
		}
		ratio, differing := all.ratio(s.name)
		cell := "–"
		if ratio > 0 {
			cell, logs, count, worst = fmt.Sprintf("%.2g", ratio), logs+math.Log(ratio), count+1, max(worst, ratio)
		}
		for _, peer := range differing {
			cell += "; " + peer + " answers differently"
		}
		fmt.Fprintf(&out, "| %s | %s | %s | %s | %s |\n", s.name, all[[2]string{s.name, nexusName}], all[[2]string{s.name, kuzuName}], all[[2]string{s.name, falkorName}], cell)
	}
	if count > 0 {
		fmt.Fprintf(&out, "\nGeometric mean of %d ratios: %.2f. The highest: %.1f.\n", count, math.Exp(logs/float64(count)), worst)
	}
	return out.String()
}
