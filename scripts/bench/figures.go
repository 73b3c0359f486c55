package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const readmePath, benchmarksPath, referencePath = "README.md", "docs/BENCHMARKS.md", "docs/reference/benchmarks.md"

// commitBlock is the generated block of the README that names the commit.
const commitBlock = "commit"

// headlineSuites returns the suites that have rows in the README.
func headlineSuites() []suite {
	return slices.DeleteFunc(slices.Clone(suites), func(s suite) bool { return s.anchor == "" })
}

// writeFigures measures suites, and rewrites the pages after each one, so that a later failure loses nothing.
func writeFigures(ctx context.Context, o options) error {
	chosen, err := choose(suites, o.only)
	if err != nil {
		return err
	}
	o.only, o.published = "", true
	delete(o.given, "only")
	if err := errors.Join(o.appliesTo(chosen), checkInputs(o, chosen)); err != nil {
		return err
	}
	m, err := readManual()
	if err := cmp.Or(err, m.check(chosen)); err != nil {
		return err
	}
	commit, err := cleanCommit(ctx)
	if err != nil {
		return err
	}
	return runSuites(ctx, o, chosen, func(s suite, r *report.Report) error {
		if err := checkUnchanged(ctx, commit); err != nil {
			return err
		}
		m, err := readManual() // a page may have been edited meanwhile
		if err != nil {
			return err
		}
		if err := m.update(s, r, commit, fmt.Sprintf("by `%s` on %s", o.command(s), load.Machine())); err != nil {
			return err
		}
		return m.write()
	})
}

// checkInputs names everything that the suites need and that is missing.
func checkInputs(o options, chosen []suite) error {
	errs := []error{checkUsageIsKnown()}
	if o.alone || o.binary != "" || o.profile != "" || os.Getenv(cluster.EnvBinary) != "" {
		errs = append(errs, errors.New("figures are of this commit's binary and all peers: leave out -alone, -binary, -profile and "+cluster.EnvBinary))
	}
	for _, i := range o.installations() {
		if anyTakes(chosen, i.flag) {
			errs = append(errs, i.check())
		}
	}
	if anyTakes(chosen, "kuzu") && directoryOf("node") == "" {
		errs = append(errs, errors.New("node is missing: install Node.js, which runs Kuzu and LadybugDB"))
	}
	if slices.ContainsFunc(chosen, func(s suite) bool { return s.name == "neo4j" }) && (directoryOf("java") == "" || directoryOf("mvn") == "") {
		errs = append(errs, errors.New("java or mvn is missing: install Java 25 and Maven, which fetches Neo4j"))
	}
	if slices.ContainsFunc(chosen, func(s suite) bool { return s.name == "cost" }) && (directoryOf("valgrind") == "" || directoryOf("taskset") == "") {
		errs = append(errs, errors.New("valgrind or taskset is missing: install Valgrind and util-linux"))
	}
	if path, found := cluster.Shared("tck", "features"); !found && slices.ContainsFunc(chosen, func(s suite) bool { return s.name == "tck" }) {
		errs = append(errs, fmt.Errorf("the openCypher TCK is missing in %s: \"make inputs\" fetches it", path))
	}
	return errors.Join(errs...)
}

// cleanCommit returns the commit that is checked out, if the tree has its code.
func cleanCommit(ctx context.Context) (string, error) {
	commit, err := output(ctx, ".", nil, "git", "rev-parse", "--short=8", "HEAD")
	if err != nil {
		return "", err
	}
	return commit, checkUnchanged(ctx, commit)
}

// checkUnchanged returns an error if the tree differs from a commit in more than Markdown files.
func checkUnchanged(ctx context.Context, commit string) error {
	changed, diffErr := output(ctx, ".", nil, "git", "diff", "--name-only", commit, "--", ":!*.md")
	added, listErr := output(ctx, ".", nil, "git", "ls-files", "--others", "--exclude-standard", "--", "*.go")
	if changed+added != "" {
		return fmt.Errorf("the figures would not be those of %s, as these files differ; commit them first:\n%s\n%s", commit, changed, added)
	}
	return errors.Join(diffErr, listErr)
}

// output runs a program in a directory of the repository, with additions to the environment, and returns what it prints.
func output(ctx context.Context, directory string, environment []string, program string, arguments ...string) (string, error) {
	root, err := cluster.Root()
	if err != nil {
		return "", err
	}
	command := exec.CommandContext(ctx, program, arguments...)
	command.Dir, command.Stderr = filepath.Join(root, directory), os.Stderr
	command.Env = append(command.Environ(), environment...)
	out, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", command, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

// manual is the pages that have generated figures.
type manual struct {
	root                          string
	readme, benchmarks, reference report.Page
}

func readManual() (manual, error) {
	root, err := cluster.Root()
	readme, readmeErr := os.ReadFile(filepath.Join(root, readmePath))
	benchmarks, benchmarksErr := os.ReadFile(filepath.Join(root, benchmarksPath))
	reference, referenceErr := os.ReadFile(filepath.Join(root, referencePath))
	return manual{root, report.Page(readme), report.Page(benchmarks), report.Page(reference)}, cmp.Or(err, readmeErr, benchmarksErr, referenceErr)
}

func (m *manual) write() error {
	return errors.Join(os.WriteFile(filepath.Join(m.root, benchmarksPath), []byte(m.benchmarks), 0o644),
		os.WriteFile(filepath.Join(m.root, referencePath), []byte(m.reference), 0o644),
		os.WriteFile(filepath.Join(m.root, readmePath), []byte(m.readme), 0o644))
}

// check returns an error unless the pages have a place for the figures of each suite.
func (m *manual) check(chosen []suite) error {
	for _, s := range chosen {
		if _, err := m.benchmarks.Block(s.name); err != nil && s.anchor != "" {
			return fmt.Errorf("%s has no generated table of %s: %w", benchmarksPath, s, err)
		}
		if _, err := m.reference.Block(s.name); err != nil && (s.anchor == "" || s.isLong) {
			return fmt.Errorf("%s has no generated table of %s: %w", referencePath, s, err)
		}
	}
	if _, err := m.readme.Block(commitBlock); err != nil {
		return fmt.Errorf("%s: %w", readmePath, err)
	}
	return nil
}

// setResults puts a suite's results, each followed by footer, into the pages that show them.
func (m *manual) setResults(s suite, results *report.Section, footer string) error {
	switch {
	case s.anchor == "":
		return m.reference.SetBlock(s.name, results.String()+footer)
	case s.isLong:
		return errors.Join(m.reference.SetBlock(s.name, results.Tables()+footer), m.benchmarks.SetBlock(s.name, results.Summary()+footer))
	}
	return m.benchmarks.SetBlock(s.name, results.String()+footer)
}

// update puts a suite's report into the pages. The README names the commit only if all its rows have that one.
func (m *manual) update(s suite, r *report.Report, commit, how string) error {
	stamp := "Measured at commit `" + commit + "`"
	if err := m.setResults(s, &r.Results, stamp+" "+how+"."); err != nil || s.anchor == "" {
		return err
	}
	sentence := stamp + "."
	for _, other := range headlineSuites() {
		block, err := m.benchmarks.Block(other.name)
		if err != nil {
			return err
		}
		if !strings.Contains(block, stamp) {
			sentence = "The rows were measured at different commits."
		}
	}
	return errors.Join(m.readme.SetHeadlines(benchmarksPath+"#"+s.anchor, r.Headlines), m.readme.SetBlock(commitBlock, sentence))
}
