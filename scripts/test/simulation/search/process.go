// Package search runs many simulations, each in a process of its own, which contains a panic or a hang of the product.
package search

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/history"
)

// runTimeout bounds the real time of one run, and clockTimeout that of a run on the clock.
const runTimeout, clockTimeout = 3 * time.Minute, 15 * time.Minute

// Run runs a history in another process of this test binary. The directory is replaced by the files of package history.
func Run(h history.History, dir string) (history.Report, error) {
	input := filepath.Join(dir, "input.txt")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700), os.WriteFile(input, []byte(h.String()), 0o600)); err != nil {
		return history.Report{}, err
	}
	timeout := runTimeout
	if h.OnTheClock() {
		timeout = clockTimeout
	}
	process := exec.Command(os.Args[0], "-test.run=^TestSimulation$", "-test.timeout="+timeout.String(), "-replay="+input, "-out="+dir)
	if coverage := flag.Lookup("test.gocoverdir").Value.String(); coverage != "" {
		process.Args = append(process.Args, "-test.gocoverdir="+coverage)
	}
	process.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400")
	output, failed := process.CombinedOutput()
	report, err := history.Load(dir)
	if err != nil {
		return report, fmt.Errorf("%w: %v: %s", err, failed, output)
	}
	if failed != nil && report.Failure == "" && !leftOnlyFutures(string(output)) {
		report.Failure = fmt.Sprintf("panic: %.600s (%v)", panicLine.Find(output), failed)
	}
	return report, errors.Join(os.WriteFile(filepath.Join(dir, "output.txt"), output, 0o600), os.RemoveAll(filepath.Join(dir, "data")))
}

// leftOnlyFutures reports whether a run ended well but for goroutines of stopped nodes that wait for hashicorp/raft. It leaves queued
// futures unanswered at its shutdown, which ends a real process too.
func leftOnlyFutures(output string) bool {
	const blocked, inFuture = "synctest bubble 1]:\n", "github.com/hashicorp/raft.(*deferError).Error("
	found := panicLine.FindAllString(output, -1)
	return len(found) == 1 && strings.Contains(found[0], "main bubble goroutine has exited") &&
		strings.Contains(output, blocked) && strings.Count(output, blocked) == strings.Count(output, blocked+inFuture)
}

var (
	panicLine = regexp.MustCompile(`(?m)^(panic|fatal error|WARNING): .*|\S+_test\.go:\d+: .*`)
	// particulars are the words of a failure that have a digit or a quote.
	particulars = regexp.MustCompile(`\S*[\d"]\S*\s*`)
)

// kindOf returns what failures with the same cause are likely to share.
func kindOf(r history.Report) string {
	return fmt.Sprintf("%.70s", particulars.ReplaceAllString(r.Failure, ""))
}

// Shorten returns the shortest run with the same kind of failure that it finds within a time. Its files replace those in dir.
func Shorten(failed history.Report, dir string, within time.Duration) (_ history.Report, err error) {
	deadline, trial := time.Now().Add(within), dir+"-trial"
	history.Shorten(failed.History, func(h history.History) (history.History, bool) {
		if err != nil || time.Now().After(deadline) {
			return h, false
		}
		var r history.Report
		if r, err = Run(h, trial); err != nil || kindOf(r) != kindOf(failed) {
			return h, false
		}
		failed, err = r, errors.Join(os.RemoveAll(dir), os.Rename(trial, dir))
		return r.History, true
	})
	return failed, errors.Join(err, os.RemoveAll(trial))
}
