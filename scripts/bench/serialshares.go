package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/bench/report"
)

// serialSections are the functions that only one goroutine of a node can run at a time. shared is a callee whose work idle processors
// would take over. Apply computes the longest chain of writes itself, so its time includes what it would wait for its workers.
var serialSections = []struct{ name, functions, shared string }{
	{name: "audit log", functions: `audit\.\(\*Log\)\.write`},
	{name: "running queries", functions: `running\.\(\*Table\)\.(enter|leave)`},
	{name: "scheduler", functions: `running\.\(\*scheduler\)\.(acquire|release|noteShortQuery)`},
	{name: "Apply", functions: `fsm\.\(\*Machine\)\.ApplyBatch`, shared: "fsm.(*chainQueue).drain"},
	{name: "Raft's loop", functions: `raft\.\(\*Raft\)\.run`},
	{name: "memtable flush", functions: `\(\*DB\)\.flush`},
}

// cpuProfile has the time of each stack, as a text with a function in each line.
type cpuProfile map[string]time.Duration

func readProfiles(ctx context.Context, files []string) (cpuProfile, error) {
	text, err := output(ctx, ".", nil, "go", append([]string{"tool", "pprof", "-traces", "-unit=ms"}, files...)...)
	return parseTraces(text), err
}

var traceStart = regexp.MustCompile(`(?m)^ *([\d.]+ms) `)

// parseTraces reads the output of pprof -traces.
func parseTraces(text string) cpuProfile {
	profile := cpuProfile{}
	for _, stack := range strings.Split(text, "-+-")[1:] {
		if start := traceStart.FindStringSubmatch(stack); start != nil {
			spent, _ := time.ParseDuration(start[1])
			profile[stack] += spent
		}
	}
	return profile
}

// within returns the time in some functions and their callees, other than except.
func (p cpuProfile) within(functions, except string) (sum time.Duration) {
	pattern := regexp.MustCompile(functions + `\s`)
	for stack, spent := range p {
		if pattern.MatchString(stack) && (except == "" || !strings.Contains(stack, except)) {
			sum += spent
		}
	}
	return sum
}

func reportSerial(r *report.Report, w serialWork, leader, follower cpuProfile) error {
	perRow := func(spent time.Duration) string {
		return report.Number(float64(spent.Microseconds()) / float64(serialTenants*w.clients*w.calls*w.rows))
	}
	total := leader.within("", "")
	header := "work | leader: | follower:"
	cells := []string{w.name, perRow(total), perRow(follower.within("", ""))}
	var longest time.Duration
	for _, s := range serialSections {
		spent := max(leader.within(s.functions, s.shared), follower.within(s.functions, s.shared))
		longest = max(longest, spent)
		header += " | " + s.name + ":"
		cells = append(cells, perRow(spent))
	}
	if longest == 0 {
		return fmt.Errorf("%s: the profiles have no serial section; were the functions renamed?", w)
	}
	r.Results.Row(report.Columns(header+" | processors:"), append(cells, fmt.Sprint(int(total/longest)))...)
	return nil
}
