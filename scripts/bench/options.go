package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench"
)

// options are the flags. A number that is 0 was not given, and a suite or workload has its default.
type options struct {
	span, limit                  time.Duration
	runs, candidates, tenants    int
	size                         bench.Size
	scale                        float64
	only, profile, binary, plans string
	alone, reads                 bool
	falkordb, postgres, etcd     string
	kuzu, ladybug                string
	// given has the values of the flags on the command line.
	given map[string]string
	// published leaves out the comparisons that the manual does not show.
	published bool
}

func parseFlags(arguments []string) (o options, err error) {
	f := flag.NewFlagSet("bench SUITE", flag.ContinueOnError)
	f.DurationVar(&o.span, "for", time.Second, "how long each side runs in a round; in service, twenty times as long")
	f.IntVar(&o.runs, "runs", 0, "number of rounds (default: 3 to 10, by suite)")
	f.StringVar(&o.only, "only", "", "comma-separated workloads of one suite; for shapes and breadth a regular expression; for figures, suites")
	f.StringVar(&o.profile, "profile", "", "write CPU profiles of the nodes to this directory, from runs that do not count")
	f.StringVar(&o.binary, "binary", "", "the nexus to measure (default: built from this tree)")
	f.BoolVar(&o.alone, "alone", false, "peers, searches, batches: measure only Nexus; service: only this release")
	f.StringVar(&o.falkordb, "falkordb", directoryOf("falkordb.so"), "the directory with redis-server and falkordb.so")
	f.StringVar(&o.postgres, "postgres", directoryOf("/usr/lib/postgresql/15/bin/initdb", "initdb"), "the directory with postgres, initdb and pg_basebackup")
	f.StringVar(&o.etcd, "etcd", directoryOf("etcd"), "the directory with etcd")
	f.StringVar(&o.kuzu, "kuzu", "", "a node_modules directory with kuzu")
	f.StringVar(&o.ladybug, "ladybug", "", "a node_modules directory with @ladybugdb/core")
	f.IntVar(&o.size.People, "people", 0, "nodes of the graph, with five relationships each (default 10000; for cost 20000)")
	f.IntVar(&o.size.Documents, "documents", 0, "searches, cold: number of vectors and texts (default: by workload)")
	f.IntVar(&o.size.Dimensions, "dimensions", 0, "searches, cold: numbers in a vector (default: by workload)")
	f.IntVar(&o.candidates, "candidates", 0, "searches: FalkorDB's efRuntime (default: by workload, for about Nexus's recall)")
	f.Float64Var(&o.scale, "scale", 1, "shapes, loading, breadth, copies, expiry: the size of the graphs")
	f.DurationVar(&o.limit, "limit", 8*time.Second, "shapes: the time limit of a query")
	f.IntVar(&o.tenants, "tenants", 10_000, "tenants, hub, service: number of tenants that get requests; expiry: of idle ones")
	f.StringVar(&o.plans, "plans", "free,pro", "cost of quotas: comma-separated plans to compare with no limits; unlimited shows the noise")
	f.BoolVar(&o.reads, "reads", false, "cost of quotas: measure only reads")
	if err := f.Parse(arguments); err != nil {
		return o, err
	}
	o.given = map[string]string{}
	f.Visit(func(given *flag.Flag) {
		o.given[given.Name] = given.Value.String()
		if !isPositive(given.Value.(flag.Getter).Get()) {
			err = fmt.Errorf("-%s must be more than 0", given.Name)
		}
	})
	if f.NArg() > 0 {
		return o, fmt.Errorf("%q is not a flag: put commas between suites", f.Arg(0))
	}
	return o, err
}

// isPositive returns true for a value that is not a number.
func isPositive(value any) bool {
	switch v := value.(type) {
	case int:
		return v > 0
	case float64:
		return v > 0
	case time.Duration:
		return v > 0
	}
	return true
}

// directoryOf returns the directory of the first program that is found, or "".
func directoryOf(programs ...string) string {
	for _, program := range programs {
		if path, err := exec.LookPath(program); err == nil {
			return filepath.Dir(path)
		}
	}
	return ""
}

func anyTakes(chosen []suite, flag string) bool {
	return slices.ContainsFunc(chosen, func(s suite) bool { return s.takes(flag) })
}

// appliesTo refuses flags that would have no effect. Saying where a peer is installed is always allowed.
func (o options) appliesTo(chosen []suite) error {
	if o.only != "" && len(chosen) > 1 {
		return errors.New("-only needs a single suite")
	}
	for _, name := range o.settings() {
		if !anyTakes(chosen, name) {
			return fmt.Errorf("-%s does not apply to %v", name, chosen)
		}
	}
	return nil
}

// settings returns the sorted names of the given flags, except those for the peers' directories.
func (o options) settings() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(o.given)), func(name string) bool {
		return slices.ContainsFunc(o.installations(), func(i installation) bool { return i.flag == name })
	})
}

// command returns the command line that repeats a suite.
func (o options) command(s suite) string {
	text := "go run ./scripts/bench " + s.name
	for _, name := range o.settings() {
		if s.takes(name) {
			text += " -" + name + "=" + o.given[name]
		}
	}
	return text
}

// installation is where a peer's files are expected.
type installation struct {
	name, flag, directory string
	files                 []string
	// program is the file that must answer --version; "" for a library.
	program string
}

func (o options) installations() []installation {
	return []installation{
		{"FalkorDB", "falkordb", o.falkordb, []string{"redis-server", "falkordb.so"}, "redis-server"},
		{"PostgreSQL", "postgres", o.postgres, []string{"postgres", "initdb", "pg_basebackup"}, "postgres"},
		{"etcd", "etcd", o.etcd, []string{"etcd"}, "etcd"},
		{"Kuzu", "kuzu", o.kuzu, []string{"kuzu/kuzujs.node"}, ""},
		{"LadybugDB", "ladybug", o.ladybug, []string{"@ladybugdb/core/lbugjs.node"}, ""},
	}
}

func (i installation) check() error {
	for _, file := range i.files {
		if _, err := os.Stat(filepath.Join(i.directory, file)); i.directory == "" || err != nil {
			return fmt.Errorf("%s is missing: give -%s the directory that has %s", i.name, i.flag, file)
		}
	}
	if i.program == "" {
		return nil
	}
	if out, err := exec.Command(i.directory+"/"+i.program, "--version").CombinedOutput(); err != nil {
		return fmt.Errorf("%s does not run on this system: give -%s another build of %s: %w\n%s", i.name, i.flag, i.program, err, out)
	}
	return nil
}
