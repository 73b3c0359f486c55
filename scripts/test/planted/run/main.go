package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/hivellm/nexus/scripts/test/planted/patch"
	"github.com/hivellm/nexus/scripts/test/thresholds"
)

// testTimeout bounds one run of one test.
const testTimeout = 3 * time.Minute

func main() {
	only := flag.String("only", "", "run only rows whose bug contains this text, or whose rule it is")
	list := flag.Bool("packages", false, "print the packages of the rows' tests, and run nothing")
	flag.Parse()
	if *list {
		fmt.Println(strings.Join(packagesOf(table), "\n"))
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Stdout, selectRows(*only, flag.Args())); err != nil {
		fmt.Fprintln(os.Stderr, "planted:", err)
		stop()
		os.Exit(1)
	}
}

// selectRows returns the rows that -only names and whose tests are in one of the packages, if there are any.
func selectRows(only string, packages []string) (rows []row) {
	for _, r := range table {
		if (strings.Contains(r.plant, only) || r.rule == only) && (len(packages) == 0 || slices.Contains(packages, r.pkg)) {
			rows = append(rows, r)
		}
	}
	return rows
}

// packagesOf returns the packages of the rows' tests, in the order of the rows.
func packagesOf(rows []row) (packages []string) {
	for _, r := range rows {
		if !slices.Contains(packages, r.pkg) {
			packages = append(packages, r.pkg)
		}
	}
	return packages
}

func run(ctx context.Context, out io.Writer, rows []row) error {
	if len(rows) == 0 {
		return errors.New("no planted bug is selected")
	}
	root, err := moduleRoot(ctx)
	if err != nil {
		return err
	}
	missing, err := uncovered(root)
	if err != nil {
		return err
	}
	bin, err := os.MkdirTemp("", "nexus-planted-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(bin)
	replace, err := patch.Overlay(root, bin)
	if err != nil {
		return err
	}
	small := slices.DeleteFunc(slices.Clone(rows), func(r row) bool { return r.rule != smallRule })
	verdicts, err := judgeAll(ctx, root, bin, replace, slices.DeleteFunc(rows, func(r row) bool { return r.rule == smallRule }))
	if err == nil {
		err = thresholds.Overlay(root, bin, replace, thresholds.Table)
	}
	if err != nil {
		return err
	}
	more, err := judgeAll(ctx, root, bin, replace, small)
	if err != nil {
		return err
	}
	verdicts = append(verdicts, more...)
	return conclude(out, verdicts, missing)
}

// judgeAll builds the tests of some rows with replaced files, and runs them.
func judgeAll(ctx context.Context, root, bin string, replace map[string]string, rows []row) (verdicts []verdict, err error) {
	overlay := filepath.Join(bin, "overlay.json")
	if err := patch.WriteOverlay(overlay, replace); err != nil {
		return nil, err
	}
	b := newBench(ctx, root, bin, overlay, rows)
	defer b.building.Wait()
	for _, r := range rows {
		verdicts = append(verdicts, b.judge(ctx, r))
	}
	return verdicts, nil
}

// conclude prints the table; an error says what was not caught.
func conclude(out io.Writer, verdicts []verdict, missing []string) error {
	show(out, verdicts)
	var failed []error
	for _, v := range verdicts {
		if !v.caught {
			failed = append(failed, fmt.Errorf("%s is not caught by %s: %s", v.row.plant, v.row.test, v.said))
		}
	}
	for _, name := range missing {
		failed = append(failed, fmt.Errorf("%s is planted in the tree, but no row of the table catches it", name))
	}
	fmt.Fprintf(out, "\n%d of %d caught\n", len(verdicts)-len(failed)+len(missing), len(verdicts))
	return errors.Join(failed...)
}

func show(out io.Writer, verdicts []verdict) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "PLANTED BUG\tRULE\tTEST\tCAUGHT\tSECONDS\tTHE TEST SAYS")
	for _, v := range verdicts {
		answer := "yes"
		if !v.caught {
			answer = "NO"
		}
		test := strings.TrimPrefix(v.row.pkg, "./") + "." + v.row.test
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%.1f\t%s\n", v.row.plant, v.row.rule, test, answer, v.took.Seconds(), shorten(v.said, 110))
	}
	w.Flush()
}

func moduleRoot(ctx context.Context) (string, error) {
	raw, err := exec.CommandContext(ctx, "go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("find the module: %w", err)
	}
	file := strings.TrimSpace(string(raw))
	if filepath.Base(file) != "go.mod" {
		return "", errors.New("not inside the module")
	}
	return filepath.Dir(file), nil
}

func shorten(s string, most int) string {
	if r := []rune(s); len(r) > most {
		return string(r[:most]) + "…"
	}
	return s
}
