package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const checkColumns = "what | test | figure"

// testLog runs a test in full size, and returns its log if it passes.
func testLog(ctx context.Context, directory, pattern string) (string, error) {
	return output(ctx, directory, []string{cluster.EnvFull + "=1"}, "go", "test", "-tags=system", "-count=1", "-timeout=30m", "-v", "-run", pattern)
}

// scan reads the first line of a log that has a format, which must begin with text.
func scan(log, format string, into ...any) error {
	start, _, _ := strings.Cut(format, "%")
	for line := range strings.Lines(log) {
		if at := strings.Index(line, start); at >= 0 {
			if _, err := fmt.Sscanf(line[at:], format, into...); err == nil {
				return nil
			}
		}
	}
	return fmt.Errorf("the test has not logged %q: it was skipped, or its message has changed", format)
}

func measureFailures(ctx context.Context, _ options, r *report.Report) error {
	log, err := testLog(ctx, "scripts/test/chaos", "^TestProduct$/^Kills$")
	if err != nil {
		return err
	}
	var kills, writers, writes int
	var longestText, medianText string
	if err := errors.Join(
		scan(log, "none lost or doubled: %d kills, %d writers, %d acknowledged writes", &kills, &writers, &writes),
		scan(log, "after the leader's death: max %s median %s", &longestText, &medianText),
	); err != nil {
		return err
	}
	longest, longestErr := time.ParseDuration(strings.TrimSuffix(longestText, ","))
	median, medianErr := time.ParseDuration(medianText)
	const test = "`TestProduct/Kills`" // which fails if a single write is lost or doubled
	what, most := fmt.Sprintf("%d × `kill -9` under %d writers", kills, writers), report.Time(float64(longest))
	r.Results.Row(checkColumns, what+", "+report.Count(writes)+" acknowledged writes", test, "0 lost, 0 doubled")
	r.Results.Row(checkColumns, "first acknowledged write after the leader was killed", test, "median "+report.Time(float64(median))+", at most "+most)
	r.Headline(what, "0 writes lost, 0 doubled", "")
	return errors.Join(longestErr, medianErr)
}

func measureTCK(ctx context.Context, _ options, r *report.Report) error {
	log, err := testLog(ctx, "graph/cypher/tck", "^TestKit$")
	if err != nil {
		return err
	}
	var passed, all int
	if err := scan(log, "passes %d of %d openCypher TCK scenarios", &passed, &all); err != nil {
		return err
	}
	figure := report.Count(passed) + " of " + report.Count(all) + " scenarios"
	r.Results.Row(checkColumns, "openCypher TCK", "`make inputs kit`", figure)
	r.Headline("openCypher TCK, after `make inputs` has fetched it", figure, "")
	return nil
}
