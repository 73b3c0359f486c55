//go:build system

package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/scripts/bench/report"
)

// measured returns an entrant with a figure for each round, as both its time and its memory.
func measured(s side, figures ...float64) *entrant {
	e := &entrant{side: s}
	for _, figure := range figures {
		e.rounds = append(e.rounds, sample{time: figure, privateMiB: figure})
	}
	return e
}

func TestContest_ComparesItsQuantityRoundByRound(t *testing.T) {
	for compares, want := range map[quantity][2]string{
		rates:  {"3.00 (1.00 – 5.00)", "| ≥ 4 × | **missed** |"},
		times:  {"0.33 (0.20 – 1.00)", "| ≤ 4 × | met |"},
		memory: {"30.0 MiB of private memory, 0.33 (0.20 – 1.00)", "| ≤ 4 × | met |"},
	} {
		r, c := report.New(io.Discard), contest{compares: compares, pairs: []pair{{spread, falkor, 4}, {spread, postgres, 1}}}
		c.report(r, []*entrant{measured(spread, 2, 40, 30), measured(falkor, 10, 40, 90)}, func(x outcome) { x.reportRatio(r) })
		got := r.Results.String() + r.Details.String()
		if !strings.Contains(got, want[0]) || !strings.Contains(got, want[1]) || strings.Contains(got, postgres.String()) {
			t.Errorf("want %q and no row of the absent peer in\n%s", want, got)
		}
	}
}

func TestMiddleHalf_DropsDisturbedPairs(t *testing.T) {
	if got := middleHalf(measured(single, 8, 8, 90, 16).rounds, measured(single, 90, 10, 8, 20).rounds).moreTime(); got != 25 {
		t.Errorf("got %v %% more time, want 25", got)
	}
}

func TestContests_CanBeChosenAndHaveWorkloads(t *testing.T) {
	for _, table := range [][]contest{peerContests, searchContests, growthContests} {
		for _, c := range table {
			if chosen, err := choose(table, c.name); err != nil || len(chosen) != 1 || !slices.Contains(bench.WorkloadNames(), c.workload) {
				t.Errorf("%s chooses %v, %v, want one contest with a known workload", c, chosen, err)
			}
		}
	}
	for _, h := range peerHeadlines {
		chosen, err := choose(peerContests, h.contest)
		if err != nil || !slices.ContainsFunc(chosen[0].pairs, func(p pair) bool { return p.own == h.own && p.other == h.other }) {
			t.Errorf("%q is no published pair (%v)", h.measurement, err)
		}
	}
}

func TestRun_RefusesBeforeItMeasures(t *testing.T) {
	for line, want := range map[string]string{
		"nothing":                                 `"nothing" is none of`,
		"peers shapes":                            "put commas",
		"peers -runs=0":                           "-runs must be more than 0",
		"tck -scale=2":                            "-scale does not apply",
		"peers,growth -only=point":                "a single suite",
		"figures -etcd= -postgres= -falkordb=":    "etcd is missing",
		"figures -only=shapes -kuzu=. -falkordb=": "Kuzu is missing",
		"figures -only=shapes -ladybug=.":         "LadybugDB is missing",
		"figures -only=hub -binary=old":           "leave out",
	} {
		words := strings.Fields(line)
		if err := run(t.Context(), words[0], words[1:]); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
}

func TestManual_HasASuiteForEveryRowOfTheReadme(t *testing.T) {
	m, err := readManual()
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]int{"peers": len(peerHeadlines), "neo4j": 1, "shapes": 1, "searches": 1, "tenants": 1, "failures": 1, "tck": 1}
	for _, s := range headlineSuites() {
		if strings.Contains(string(m.readme), "`0123abcd`") {
			t.Errorf("the README names the commit before %s was measured at it", s)
		}
		r := report.New(io.Discard)
		r.Headlines = slices.Repeat([]report.Headline{{Measurement: "rewritten"}}, rows[s.name])
		if err := m.update(s, r, "0123abcd", "by a test"); err != nil {
			t.Fatalf("%s: %v", s, err)
		}
	}
	for line := range strings.Lines(string(m.readme)) {
		if strings.HasPrefix(line, "| [") && strings.Contains(line, benchmarksPath+"#") && !strings.Contains(line, "rewritten") {
			t.Errorf("no suite measures %s", line)
		}
	}
	if !strings.Contains(string(m.readme), "`0123abcd`") {
		t.Error("the README does not name the commit of all its rows")
	}
}

func TestScan_RefusesALogWithoutTheFigure(t *testing.T) {
	var passed int
	if err := scan("passes a list\n  kit.go:7: passes 12 tests\n", "passes %d tests", &passed); err != nil || passed != 12 {
		t.Errorf("got %d, %v, want 12", passed, err)
	}
	if scan("--- SKIP: TestKit\nPASS\n", "passes %d tests", &passed) == nil {
		t.Error("a skipped test gave a figure")
	}
}

func TestProfile_CountsCalleesButNotWhatIsShared(t *testing.T) {
	const line = "-----------+-----\n"
	p := parseTraces("Duration: 20s\n" + line + "  10ms   a.leaf\n  a.apply (inline)\n" + line + "  20ms   a.shared\n  a.apply\n" + line + "  40ms   a.applyOther\n" + line)
	if all, serial := p.within("", ""), p.within(`a\.apply`, "a.shared"); all.Milliseconds() != 70 || serial.Milliseconds() != 10 {
		t.Errorf("got %v of %v, want 10ms of 70ms", serial, all)
	}
}
