package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// measured is the result of a benchmark by unit: "ns/op", "allocs/op", and its own.
type measured map[string]float64

// benchTime is the duration of one run of a benchmark.
const benchTime = "1s"

// benchLine matches the name of a benchmark and its results. The number after the name is GOMAXPROCS.
var benchLine = regexp.MustCompile(`(?m)^Benchmark(\S+?)(?:-\d+)?\s+\d+\s+(.+)$`)

// benchmark runs a benchmark of a package several times. Each run includes all its sub-benchmarks, so that they run
// under the same conditions. The name may select one of them ("Apply/cold"); keys are names without "Benchmark".
func benchmark(ctx context.Context, o options, folder, name string) (runs []map[string]measured, err error) {
	root, err := cluster.Root()
	if err != nil {
		return nil, err
	}
	program := filepath.Join(o.dir, strings.ReplaceAll(folder, "/", "-")+".test")
	build := exec.CommandContext(ctx, "go", "test", "-c", "-o", program, "./"+folder)
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("build the tests of %s: %w\n%s", folder, err, out)
	}
	for range o.runs {
		test := exec.CommandContext(ctx, program, "-test.run", "^$", "-test.bench", "^Benchmark"+strings.ReplaceAll(name, "/", "$/^")+"$", "-test.benchtime", benchTime, "-test.benchmem")
		test.Dir = filepath.Join(root, folder)
		out, err := test.CombinedOutput()
		if err != nil {
			return nil, fmt.Errorf("benchmark %s: %w\n%s", name, err, out)
		}
		run := make(map[string]measured)
		for _, line := range benchLine.FindAllStringSubmatch(string(out), -1) {
			if run[line[1]], err = readMeasured(line[2]); err != nil {
				return nil, fmt.Errorf("benchmark %s: %w", name, err)
			}
		}
		runs = append(runs, run)
	}
	return runs, nil
}

// readMeasured parses "123 ns/op 4 allocs/op".
func readMeasured(text string) (measured, error) {
	found, words := make(measured), strings.Fields(text)
	for i := 0; i+1 < len(words); i += 2 {
		number, err := strconv.ParseFloat(words[i], 64)
		if err != nil {
			return nil, err
		}
		found[words[i+1]] = number
	}
	return found, nil
}

// where identifies a result: a sub-benchmark and its unit.
type where struct{ part, unit string }

// pairsOf returns two results of each run as pairs.
func pairsOf(runs []map[string]measured, without, with where) (pairs []pair, err error) {
	for _, run := range runs {
		a, b := run[without.part][without.unit], run[with.part][with.unit]
		if a == 0 || b == 0 {
			return nil, fmt.Errorf("the benchmark has no results for %v and %v", without, with)
		}
		pairs = append(pairs, pair{figure{time: time.Duration(a)}, figure{time: time.Duration(b)}})
	}
	return pairs, nil
}

// mostAdmission is the target for the admission of a request.
const mostAdmission = time.Microsecond

// measureAdmission measures how long it takes to find a key and to check its function, rate and period.
func measureAdmission(ctx context.Context, o options) error {
	runs, err := benchmark(ctx, o, "api", "Admission")
	if err != nil {
		return err
	}
	const limited = "Admission/limited"
	took := spread(runs, func(run map[string]measured) float64 { return run[limited]["ns/op"] })
	allocations := spread(runs, func(run map[string]measured) float64 { return run[limited]["allocs/op"] })
	if took.least == 0 {
		return errors.New("the benchmark has no result for " + limited)
	}
	verdict := "met"
	if took.median > float64(mostAdmission) || allocations.most > 0 {
		verdict = "MISSED"
	}
	fmt.Printf("| admission: key, function, rate and period | – | %s (%s – %s), %.0f allocations | – | – | 1 µs, 0 allocations | %s |\n",
		short(took.median), short(took.least), short(took.most), allocations.most, verdict)
	pairs, err := pairsOf(runs, where{"Admission/unlimited", "ns/op"}, where{limited, "ns/op"})
	if err != nil {
		return err
	}
	printPairs("admission, quotas on and off", 0, pairs) // measureBusyTenant measures a whole point read
	return nil
}

// measureTenant measures the tenant prefix of keys in the store, and the lookup of a tenant's graph.
func measureTenant(ctx context.Context, o options) error {
	prefix, err := benchmark(ctx, o, "graph/store", "Prefix")
	if err != nil {
		return err
	}
	loads, err := pairsOf(prefix, where{"Prefix/load", "ns/without"}, where{"Prefix/load", "ns/with"})
	if err != nil {
		return err
	}
	printPairs("tenant prefix of keys, 100 000 records read cold", 5, loads)
	if err := applyWithPrefix(ctx, o, prefix); err != nil {
		return err
	}
	warm, err := benchmark(ctx, o, "api", "WarmRead")
	if err != nil {
		return err
	}
	pairs, err := pairsOf(warm, where{"WarmRead/read", "ns/op"}, where{"WarmRead/look-up", "ns/op"})
	if err != nil {
		return err
	}
	for i, p := range pairs { // the read includes the lookup
		pairs[i].without.time, pairs[i].with.time = p.without.time-p.with.time, p.without.time
	}
	printPairs("tenant look-up, warm point read in process", 1, pairs)
	return nil
}

// applyWithPrefix compares what the prefix costs a batch in the store with the whole time that a replica takes to apply
// as many records, since there is no store without prefixes to measure.
func applyWithPrefix(ctx context.Context, o options, prefix []map[string]measured) error {
	const whole = "Apply/ops=1000/cold=true"
	batches, err := pairsOf(prefix, where{"Prefix/apply", "ns/without"}, where{"Prefix/apply", "ns/with"})
	if err != nil {
		return err
	}
	printPairs("tenant prefix, batch of 1 000 records in the store", 0, batches)
	applies, err := benchmark(ctx, o, "fsm", whole)
	if err != nil {
		return err
	}
	for i, run := range applies {
		took := time.Duration(run[whole]["ns/op"])
		if took == 0 {
			return errors.New("the benchmark has no result for " + whole)
		}
		batches[i].without.time, batches[i].with.time = took-(batches[i].with.time-batches[i].without.time), took
	}
	printPairs("tenant prefix, apply of 1 000 nodes", 5, batches)
	return nil
}
