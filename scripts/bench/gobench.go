package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
)

// benchLine matches the name of a Go benchmark and its results. The number after the name is GOMAXPROCS.
var benchLine = regexp.MustCompile(`(?m)^Benchmark(\S+?)(?:-\d+)?\s+\d+\s+(.+)$`)

// benchmark runs a Go benchmark of a package several times, and returns a series for each of the wanted results, which
// are written like "Prefix/load ns/op". Each run includes all sub-benchmarks, so that they alternate.
func (o options) benchmark(ctx context.Context, directory, name string, wanted ...string) ([]load.Series, error) {
	temporary, err := os.MkdirTemp("", "nexus-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary)
	program, pattern := filepath.Join(temporary, "test"), "^Benchmark"+strings.ReplaceAll(name, "/", "$/^")+"$"
	if _, err := output(ctx, directory, nil, "go", "test", "-c", "-o", program); err != nil {
		return nil, err
	}
	series := make([]load.Series, len(wanted))
	for range o.runs {
		out, err := output(ctx, directory, nil, program, "-test.run=^$", "-test.bench", pattern, "-test.benchtime", o.span.String(), "-test.benchmem")
		if err != nil {
			return nil, err
		}
		results := benchResults(out)
		for i, key := range wanted {
			figure, err := strconv.ParseFloat(results[key], 64)
			if err != nil {
				return nil, fmt.Errorf("the benchmark has no result for %s:\n%s", key, out)
			}
			series[i] = append(series[i], figure)
		}
	}
	return series, nil
}

// benchResults returns the figures in a benchmark's output by name and unit.
func benchResults(out string) map[string]string {
	results := map[string]string{}
	for _, line := range benchLine.FindAllStringSubmatch(out, -1) {
		for words := strings.Fields(line[2]); len(words) >= 2; words = words[2:] {
			results[line[1]+" "+words[1]] = words[0]
		}
	}
	return results
}

// reportTimes adds a row for the nanoseconds of an operation in each run.
func reportTimes(r *report.Report, what string, target float64, without, with load.Series) {
	runs := make([]overhead, len(with))
	for i := range runs {
		runs[i] = overhead{sample{time: without[i]}, sample{time: with[i]}}
	}
	reportCost(r, what, target, sample.elapsed, runs...)
}

func minus(a, b load.Series) (difference load.Series) {
	for i := range a {
		difference = append(difference, a[i]-b[i])
	}
	return difference
}

// measureAdmission measures how long it takes to find a key and to check its permission, rate and period.
func measureAdmission(ctx context.Context, s *stage) error {
	got, err := s.benchmark(ctx, "api", "Admission", "Admission/unlimited ns/op", "Admission/limited ns/op", "Admission/limited allocs/op")
	if err != nil {
		return err
	}
	const what = "admission: key, permission, rate and period"
	took, allocations := got[1].Spread().Median, got[2].Spread().Max
	found := fmt.Sprintf("%s, %.0f allocations", report.Time(took), allocations)
	s.report.Results.Row(costColumns, what, "–", found, "–", "–")
	s.report.Target(what, found, "1 µs, 0 allocations", took <= float64(time.Microsecond) && allocations == 0)
	reportTimes(s.report, "admission, quotas on and off", 0, got[0], got[1])
	return nil
}

// measureTenantKeys measures the tenant prefix of keys in the store, and the look-up of a tenant's graph.
func measureTenantKeys(ctx context.Context, s *stage) error {
	prefix, err := s.benchmark(ctx, "graph/store", "Prefix", "Prefix/load ns/without", "Prefix/load ns/with", "Prefix/apply ns/without", "Prefix/apply ns/with")
	if err != nil {
		return err
	}
	reportTimes(s.report, "tenant prefix of keys, 100 000 records read cold", 5, prefix[0], prefix[1])
	reportTimes(s.report, "tenant prefix, batch of 1 000 records in the store", 0, prefix[2], prefix[3])
	const coldApply = "Apply/ops=1000/cold=true"
	apply, err := s.benchmark(ctx, "fsm", coldApply, coldApply+" ns/op")
	if err != nil {
		return err
	}
	// No replica works without prefixes, so what they cost a batch is subtracted from the whole apply.
	reportTimes(s.report, "tenant prefix, apply of 1 000 nodes", 5, minus(apply[0], minus(prefix[3], prefix[2])), apply[0])
	warm, err := s.benchmark(ctx, "api", "WarmRead", "WarmRead/read ns/op", "WarmRead/look-up ns/op")
	if err != nil {
		return err
	}
	reportTimes(s.report, "tenant look-up, warm point read in process", 1, minus(warm[0], warm[1]), warm[0])
	return nil
}
