// Command cover measures how many statements of cluster mode are covered by the tests of its packages together, and
// fails below a minimum. counted.go lists what counts.
//
//	go run ./scripts/test/cover                         run the tests and print the table
//	go run ./scripts/test/cover -missing api/admission/meter      … and list the places in that package that no test covers
//	go run ./scripts/test/cover -missing "" FILE…       the same from existing profiles made with -coverpkg
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"golang.org/x/tools/cover"

	"github.com/hivellm/nexus/scripts/test/size"
)

const module = "github.com/hivellm/nexus/"

func main() {
	missing := flag.String("missing", "none", "list what no test covers in the packages whose name contains this")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, flag.Args(), *missing); err != nil {
		fmt.Fprintln(os.Stderr, "cover:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, profiles []string, missing string) (failed error) {
	if len(profiles) == 0 {
		folder, err := os.MkdirTemp("", "nexus-cover-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(folder)
		profiles = []string{filepath.Join(folder, "profile")}
		failed = measure(ctx, profiles[0]) // the table still shows what the others cover
	}
	seen, err := read(profiles)
	if err != nil {
		return errors.Join(failed, err)
	}
	for _, p := range seen.packages() {
		if strings.Contains(p, missing) {
			seen.listMissing(os.Stdout, p)
		}
	}
	return errors.Join(failed, seen.conclude(os.Stdout))
}

// measure runs the tests of all counted packages and of their callers. Each test counts for the code in all packages.
func measure(ctx context.Context, profile string) error {
	list := patterns(slices.Concat(callers, counted))
	command := exec.CommandContext(ctx, "go", append([]string{"test", "-tags=system", "-timeout", "30m",
		"-coverpkg=" + strings.Join(patterns(counted), ","), "-coverprofile=" + profile}, list...)...)
	command.Env = append(os.Environ(), size.EnvLong+"=1")
	command.Stdout, command.Stderr = os.Stderr, os.Stderr
	if err := command.Run(); err != nil {
		return fmt.Errorf("tests failed: %w", err)
	}
	return nil
}

// block is a sequence of statements without a branch, as the compiler counts it.
type block struct {
	file                 string
	line, column, toLine int
	statements           int
}

// coverage maps blocks to whether a test covers them.
type coverage map[block]bool

// read merges the counted files of profiles: a block is covered if it is in one of them.
func read(names []string) (coverage, error) {
	seen := coverage{}
	for _, name := range names {
		profiles, err := cover.ParseProfiles(name)
		if err != nil {
			return nil, err
		}
		for _, p := range profiles {
			file := strings.TrimPrefix(p.FileName, module)
			if !counts(file) {
				continue
			}
			for _, b := range p.Blocks {
				at := block{file, b.StartLine, b.StartCol, b.EndLine, b.NumStmt}
				seen[at] = seen[at] || b.Count > 0
			}
		}
	}
	return seen, nil
}

// share is how many of a package's statements are covered.
type share struct{ covered, all int }

func (s share) percent() float64 { return 100 * float64(s.covered) / float64(s.all) }

// packages returns the directories that have statements, in order.
func (c coverage) packages() []string {
	dirs := map[string]bool{}
	for at := range c {
		if at.statements > 0 {
			dirs[path.Dir(at.file)] = true
		}
	}
	return slices.Sorted(maps.Keys(dirs))
}

func (c coverage) of(dir string) (s share) {
	for at, covered := range c {
		if path.Dir(at.file) == dir {
			s.all += at.statements
			if covered {
				s.covered += at.statements
			}
		}
	}
	return s
}

// conclude prints the table. It fails if the coverage is too low, or if there is none for a subtree.
func (c coverage) conclude(out io.Writer) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	defer w.Flush()
	fmt.Fprintln(w, "PACKAGE\tSTATEMENTS\tNOT COVERED\tCOVERAGE\t")
	row := func(name string, s share) {
		fmt.Fprintf(w, "%s\t%d\t%d\t%.1f %%\t\n", name, s.all, s.all-s.covered, s.percent())
	}
	var total share
	packages := c.packages()
	for _, dir := range packages {
		s := c.of(dir)
		row(dir, s)
		total = share{total.covered + s.covered, total.all + s.all}
	}
	for _, subtree := range counted {
		if !slices.ContainsFunc(packages, func(dir string) bool { return within(dir, subtree) }) {
			return errors.New("no profile contains " + subtree)
		}
	}
	row("total", total)
	if total.percent() < floor {
		return fmt.Errorf("tests cover %.3f %% of the statements, less than the minimum of %d %%", total.percent(), floor)
	}
	return nil
}

// listMissing lists the places in a package that no test covers, in order.
func (c coverage) listMissing(out io.Writer, dir string) {
	var places []block
	for at, covered := range c {
		if !covered && path.Dir(at.file) == dir {
			places = append(places, at)
		}
	}
	slices.SortFunc(places, func(a, b block) int {
		return cmp.Or(strings.Compare(a.file, b.file), a.line-b.line, a.column-b.column)
	})
	for _, at := range places {
		fmt.Fprintf(out, "%s:%d-%d\n", at.file, at.line, at.toLine)
	}
}
