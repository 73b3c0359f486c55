package main

import (
	"fmt"
	"slices"
	"time"
)

const tableHead = "| what | without | with | more time | more processor time | target | |\n|---|---:|---:|---:|---:|---:|---|\n"

// figure is one measurement of a side: the time of one request or operation.
type figure struct {
	time      time.Duration
	processor time.Duration // of the node; 0 for a benchmark
}

// pair is two figures that were measured together.
type pair struct{ without, with figure }

// more returns by how many percent a request takes longer.
func (p pair) more() float64 { return more(p.without.time, p.with.time) }

// moreProcessor returns by how many percent a request takes more processor time.
func (p pair) moreProcessor() float64 { return more(p.without.processor, p.with.processor) }

// mean is the mean of some pairs.
func mean(pairs []pair) (m pair) {
	for _, p := range pairs {
		m.without.time += p.without.time
		m.without.processor += p.without.processor
		m.with.time += p.with.time
		m.with.processor += p.with.processor
	}
	count := time.Duration(len(pairs))
	return pair{figure{m.without.time / count, m.without.processor / count}, figure{m.with.time / count, m.with.processor / count}}
}

// more returns by how many percent b is longer than a.
func more(a, b time.Duration) float64 { return 100 * (float64(b)/float64(a) - 1) }

// printPairs prints a row. target is in percent and applies to the time of a request; 0 means no target and no verdict.
func printPairs(what string, target float64, pairs []pair) {
	longer, processor := spread(pairs, pair.more), "–"
	if pairs[0].with.processor > 0 {
		processor = spread(pairs, pair.moreProcessor).percent()
	}
	printRow(what,
		short(spread(pairs, func(p pair) float64 { return float64(p.without.time) }).median),
		short(spread(pairs, func(p pair) float64 { return float64(p.with.time) }).median),
		longer.percent(), processor, target, longer.median)
}

func printRow(what, without, with, longer, processor string, target, found float64) {
	wanted, verdict := "–", ""
	if target > 0 {
		wanted, verdict = fmt.Sprintf("%.0f %%", target), "met"
		if found >= target {
			verdict = "MISSED"
		}
	}
	fmt.Printf("| %s | %s | %s | %s | %s | %s | %s |\n", what, without, with, longer, processor, wanted, verdict)
}

// spreading is the median and the range of repeated measurements.
type spreading struct{ median, least, most float64 }

func (s spreading) percent() string {
	return fmt.Sprintf("%.1f %% (%.1f – %.1f)", s.median, s.least, s.most)
}

// spread returns the median and range of a number that it takes from each element.
func spread[T any](all []T, number func(T) float64) spreading {
	var numbers []float64
	for _, one := range all {
		numbers = append(numbers, number(one))
	}
	slices.Sort(numbers)
	half := len(numbers) / 2
	median := numbers[half]
	if len(numbers)%2 == 0 {
		median = (numbers[half-1] + median) / 2
	}
	return spreading{median, numbers[0], numbers[len(numbers)-1]}
}

// short formats nanoseconds with three significant digits.
func short(nanoseconds float64) string {
	switch {
	case nanoseconds < 1e3:
		return fmt.Sprintf("%.0f ns", nanoseconds)
	case nanoseconds < 1e6:
		return fmt.Sprintf("%.3g µs", nanoseconds/1e3)
	}
	return fmt.Sprintf("%.3g ms", nanoseconds/1e6)
}
