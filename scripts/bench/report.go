package main

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	ratiosHead = "| work | clients | Nexus | against | ratio: median (min – max) | wanted | |\n|---|---:|---|---|---:|---:|---|\n"
	sidesHead  = "| work | clients | server | per second: median (min – max) | p50 ms | p99 ms | max ms | processor µs an operation: servers + client |\n" +
		"|---|---:|---|---:|---:|---:|---:|---:|\n"
)

// report collects lines of Markdown. Notes and figures also go to standard error as they come.
type report struct{ ratios, sides, notes []string }

func (r *report) String() string {
	return ratiosHead + strings.Join(r.ratios, "") + "\n" + sidesHead + strings.Join(r.sides, "") + "\n" + strings.Join(r.notes, "")
}

// note adds a line below the tables, once.
func (r *report) note(format string, args ...any) {
	if line := "- " + fmt.Sprintf(format, args...) + "\n"; !slices.Contains(r.notes, line) {
		r.notes = append(r.notes, line)
		fmt.Fprint(os.Stderr, line)
	}
}

func (r *report) add(c contest, entrants []*entrant) {
	figures := map[side][]float64{}
	for _, e := range entrants {
		if c.name == memoryContest {
			figures[e.side] = e.residentMiB
			r.note("%s, %s: %s MiB resident.", c.what, e.side.system, withSpread(e.residentMiB))
			continue
		}
		figures[e.side] = e.rates
		each := func(d time.Duration) string { return number(float64(d.Microseconds()) / e.operations) }
		line := c.row(e.side.String(), withSpread(e.rates), ms(e.latencies.Quantile(0.5)), ms(e.latencies.Quantile(0.99)), ms(e.latencies.Max()),
			each(e.serverTime)+" + "+each(e.clientTime))
		r.sides = append(r.sides, line)
		fmt.Fprint(os.Stderr, line)
	}
	for _, p := range c.pairs {
		r.ratios = append(r.ratios, c.ratioRow(p, figures[p.own], figures[p.other]))
	}
}

// ratioRow compares the figures of two sides round by round. other is empty for a side that is absent.
func (c contest) ratioRow(p pair, own, other []float64) string {
	wanted, atMost := "–", c.name == memoryContest || c.comparesCost()
	if atMost {
		wanted = fmt.Sprintf("≤ %g ×", p.wanted)
	} else if p.wanted > 0 {
		wanted = fmt.Sprintf("≥ %g ×", p.wanted)
	}
	if len(other) == 0 {
		return c.row(p.own.String(), p.other.String(), "**ABSENT**", wanted, "")
	}
	ratios := make([]float64, len(own))
	for round := range ratios {
		if ratios[round] = own[round] / other[round]; c.comparesCost() {
			ratios[round] = 1 / ratios[round]
		}
	}
	verdict := "**missed**"
	switch ratio := median(ratios); {
	case p.wanted == 0:
		verdict = ""
	case atMost && ratio <= p.wanted, !atMost && ratio >= p.wanted:
		verdict = "met"
	}
	return c.row(p.own.String(), p.other.String(), withSpread(ratios)+" ×", wanted, verdict)
}

func (c contest) row(cells ...string) string {
	return fmt.Sprintf("| %s | %d | %s |\n", c.what, c.clients, strings.Join(cells, " | "))
}

func median(figures []float64) float64 {
	sorted := slices.Sorted(slices.Values(figures))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func withSpread(figures []float64) string {
	return fmt.Sprintf("%s (%s – %s)", number(median(figures)), number(slices.Min(figures)), number(slices.Max(figures)))
}

func ms(d time.Duration) string { return number(d.Seconds() * 1000) }

// number writes small numbers with decimals, and large ones in groups of three digits.
func number(x float64) string {
	switch {
	case x < 10:
		return strconv.FormatFloat(x, 'f', 2, 64)
	case x < 100:
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	text := strconv.FormatFloat(x, 'f', 0, 64)
	for at := len(text) - 3; at > 0; at -= 3 {
		text = text[:at] + " " + text[at:]
	}
	return text
}
