package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// quotasTarget is in percent of a request's processor time.
const quotasTarget = 2

// measureQuotas compares the processor time of a request for many tenants with a plan's limits and without. The program
// quotacost measures it.
func measureQuotas(ctx context.Context, o options) error {
	root, err := cluster.Root()
	if err != nil {
		return err
	}
	if o.profile != "" {
		if o.profile, err = filepath.Abs(o.profile); err != nil {
			return err
		}
	}
	run := exec.CommandContext(ctx, "go", "run", "./cmd/nexus/internal/quotacost", "-dir", o.dir, "-plans", strings.Join(o.plans, ","), "-profile", o.profile,
		fmt.Sprint("-runs=", o.runs), fmt.Sprint("-for=", o.span), fmt.Sprint("-tenants=", o.tenants), fmt.Sprint("-rate-headers=", o.rateHeaders), fmt.Sprint("-reads=", o.reads))
	run.Dir, run.Stderr = root, os.Stderr
	out, err := run.Output()
	if err != nil {
		return fmt.Errorf("run quotacost: %w", err)
	}
	var all []struct {
		What   string
		Halves [2][][2]struct{ Time, Processor time.Duration }
	}
	if err := json.Unmarshal(out, &all); err != nil {
		return fmt.Errorf("read the result of quotacost: %w", err)
	}
	for _, one := range all {
		var halves [2][]pair
		for i, rounds := range one.Halves {
			for _, r := range rounds {
				halves[i] = append(halves[i], pair{figure{r[0].Time, r[0].Processor}, figure{r[1].Time, r[1].Processor}})
			}
		}
		printQuotas(one.What, halves[0], halves[1])
	}
	return nil
}

// printQuotas prints the median pair, and then the mean of all rounds: a median hides work that is done in few of them.
// The target applies to the processor time.
func printQuotas(what string, first, second []pair) {
	pairs := make([]pair, len(first))
	for i := range pairs {
		pairs[i] = mean([]pair{first[i], second[i]})
	}
	without := func(p pair) float64 { return float64(p.without.processor) }
	with := func(p pair) float64 { return float64(p.with.processor) }
	processor := spread(pairs, pair.moreProcessor)
	printRow(fmt.Sprintf("%s: processor time, %d pairs", what, len(pairs)), short(spread(pairs, without).median), short(spread(pairs, with).median),
		spread(pairs, pair.more).percent(), processor.percent(), quotasTarget, processor.median)
	whole, halves := mean(pairs), []pair{mean(first), mean(second)}
	printRow("the same over the whole run, and its halves", short(without(whole)), short(with(whole)),
		spreadAround(whole, halves, pair.more).percent(), spreadAround(whole, halves, pair.moreProcessor).percent(), quotasTarget, whole.moreProcessor())
}

// spreadAround returns a number of the whole with its range among the parts.
func spreadAround(whole pair, parts []pair, number func(pair) float64) spreading {
	s := spread(parts, number)
	s.median = number(whole)
	return s
}
