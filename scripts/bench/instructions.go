package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// Each counted tenant sends a request a second. Creates cost more, so fewer tenants send them.
	countedReaders, countedWriters, countedSeconds = 200, 50, 120

	steadyLoadPackage  = "scripts/test/budget"
	instructionColumns = "what | instructions without limits: | with: | more:"
)

// countInstructions compares the instructions of a request with a plan's limits and without. Three nodes run in virtual time,
// so Valgrind's slowness does not change their periodic work.
func countInstructions(ctx context.Context, s *stage) error {
	temporary, err := os.MkdirTemp("", "nexus-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temporary)
	program := filepath.Join(temporary, "test")
	if _, err := output(ctx, steadyLoadPackage, nil, "go", "test", "-c", "-o", program); err != nil {
		return err
	}
	without, err := instructionsPerRequest(ctx, program, tenancy.PlanUnlimited, s.reads)
	if err != nil {
		return err
	}
	for plan := range strings.SplitSeq(s.plans, ",") {
		with, err := instructionsPerRequest(ctx, program, plan, s.reads)
		if err != nil {
			return err
		}
		for i, name := range []string{"point", "create"}[:len(with)] {
			what, more := fmt.Sprintf("%s, `%s`", requestNames[name], plan), 100*(float64(with[i])/float64(without[i])-1)
			found := fmt.Sprintf("%.1f %%", more)
			s.report.Results.Row(instructionColumns, what, report.Count(without[i]), report.Count(with[i]), found)
			s.report.Target(what+": instructions", found, fmt.Sprintf("< %d %%", quotasTarget), more < quotasTarget)
		}
	}
	return nil
}

// instructionsPerRequest returns what a read and a create add to a run without requests.
func instructionsPerRequest(ctx context.Context, program, plan string, onlyReads bool) ([]int, error) {
	idle, err := instructionsOfLoad(ctx, program, plan, 0, 0)
	if err != nil {
		return nil, err
	}
	reads, err := instructionsOfLoad(ctx, program, plan, countedReaders, 0)
	each := []int{(reads - idle) / (countedReaders * countedSeconds)}
	if err != nil || onlyReads {
		return each, err
	}
	creates, err := instructionsOfLoad(ctx, program, plan, 0, countedWriters)
	return append(each, (creates-idle)/(countedWriters*countedSeconds)), err
}

// instructionsOfLoad counts one run of TestSteadyLoad, from its call of beginCount. One garbage collection more or less would
// outweigh the limits, so there is none.
func instructionsOfLoad(ctx context.Context, program, plan string, readers, writers int) (int, error) {
	counts := program + ".counts"
	load := fmt.Sprintf("-test.run=^TestSteadyLoad$ -plan=%s -tenants=%d -readers=%d -writers=%d -seconds=%d", plan, countedReaders, readers, writers, countedSeconds)
	valgrind := []string{"-q", "--tool=callgrind", "--dump-before=*/budget.beginCount", "--callgrind-out-file=" + counts, program, "-test.cpu=1"}
	if _, err := output(ctx, steadyLoadPackage, []string{"GOGC=off", "GODEBUG=asyncpreemptoff=1"}, "valgrind", append(valgrind, strings.Fields(load)...)...); err != nil {
		return 0, err
	}
	if err := os.Remove(counts + ".1"); err != nil { // the dump of the setup
		return 0, fmt.Errorf("the counts would include the setup, as Valgrind did not see beginCount: %w", err)
	}
	text, err := os.ReadFile(counts)
	if err != nil {
		return 0, err
	}
	// The line "summary" also has the cost of open calls, which Valgrind cannot follow from one goroutine to another.
	_, total, _ := strings.Cut(string(text), "\ntotals:")
	return strconv.Atoi(strings.TrimSpace(total))
}
