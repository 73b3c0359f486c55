package simulation_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation"
	"github.com/hivellm/nexus/scripts/test/simulation/history"
	"github.com/hivellm/nexus/scripts/test/simulation/search"
)

var (
	minutes = flag.Float64("minutes", 0, "run new seeds for so long, instead of the tests")
	first   = flag.Uint64("seed", uint64(time.Now().Unix())*1000, "the first of these seeds")
	with    = flag.String("with", "", "only those of them that draw all these actions, with commas")
	workers = flag.Int("workers", runtime.NumCPU(), "how many of them run at once")
	replay  = flag.String("replay", "", "run only this seed, clock-SEED, or the history in this file")
	reduce  = flag.String("reduce", "", "shorten this seed, or the history in this file, instead of running the tests")
	shorten = flag.Duration("shorten", time.Minute, "the time for shortening a failure")
	out     = flag.String("out", "", "the directory for steps and logs (default: a new temporary one)")
)

func TestMain(m *testing.M) {
	flag.Parse()
	if *minutes == 0 && *reduce == "" {
		go boundMemory()
		os.Exit(m.Run())
	}
	if err := runTool(); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// boundMemory ends a run that grows without end: a busy loop stops virtual time, and with it every time limit.
func boundMemory() {
	heap := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	for range time.Tick(time.Second) {
		if metrics.Read(heap); heap[0].Value.Uint64() > 1<<30 {
			debug.SetTraceback("all")
			panic("the run holds more than 1 GiB")
		}
	}
}

func runTool() error {
	dir, err := outputDir()
	if err != nil {
		return err
	}
	if *reduce == "" {
		duration := time.Duration(*minutes * float64(time.Minute))
		return search.Search(search.Options{
			Actions: simulation.Actions(), Draws: simulation.Draws,
			FirstSeed: *first, With: listOf(*with), Duration: duration, Workers: *workers, Shorten: *shorten, Dir: dir, Out: os.Stdout,
		})
	}
	h, err := load(*reduce)
	if err != nil {
		return err
	}
	dir = filepath.Join(dir, "reduced")
	r, err := search.Run(h, dir)
	if err != nil || r.Failure == "" {
		return cmp.Or(err, errors.New("the history does not fail"))
	}
	r, err = search.Shorten(r, dir, *shorten)
	fmt.Printf("# %s\n%s", r.Failure, r.History)
	return err
}

func outputDir() (string, error) {
	if *out == "" {
		return os.MkdirTemp("", "nexus-simulation-")
	}
	dir, err := filepath.Abs(*out)
	return dir, cmp.Or(err, os.MkdirAll(dir, 0o700))
}

func listOf(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' })
}

// load returns the history of a seed, of "clock-SEED", or of a file.
func load(source string) (history.History, error) {
	if number, onTheClock := strings.CutPrefix(source, "clock-"); onTheClock {
		seed, err := strconv.ParseUint(number, 10, 64)
		return simulation.OnTheClock(seed), err
	}
	if seed, err := strconv.ParseUint(source, 10, 64); err == nil {
		return history.History{Seed: seed}, nil
	}
	text, err := os.ReadFile(source)
	if err != nil {
		return history.History{}, err
	}
	return history.Parse(string(text))
}
