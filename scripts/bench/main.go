package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/load"
	"github.com/hivellm/nexus/cmd/nexus/workload"
	"github.com/hivellm/nexus/scripts/bench/peer"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// options are the flags.
type options struct {
	span                     time.Duration
	runs, candidates         int
	only, profile, binary    string
	alone                    bool
	falkordb, postgres, etcd string
	size                     workload.Size
}

// peerPrograms are the peers that run as this program, by their first argument.
var peerPrograms = map[string]func(arguments []string) error{peer.RaftMemberCommand: peer.RaftMember, peer.EmptyServerCommand: peer.EmptyServer}

func main() {
	var err error
	if len(os.Args) > 1 && peerPrograms[os.Args[1]] != nil {
		err = peerPrograms[os.Args[1]](os.Args[2:])
	} else {
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		err = run(ctx, parseFlags())
		stop()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func parseFlags() options {
	o := options{size: workload.DefaultSize()}
	flag.DurationVar(&o.span, "for", 1200*time.Millisecond, "duration of one turn")
	flag.IntVar(&o.runs, "runs", 3, "number of rounds, in each of which every side has a turn")
	flag.StringVar(&o.only, "only", "", "comma-separated names, or their parts before the dash (default all): "+strings.Join(contestNames(), ", "))
	flag.StringVar(&o.profile, "profile", "", "write a CPU profile of every node and contest to this folder, from a turn that does not count")
	flag.StringVar(&o.binary, "binary", "", "the nexus to measure (default: built from this tree)")
	flag.BoolVar(&o.alone, "alone", false, "measure Nexus without its peers")
	flag.StringVar(&o.falkordb, "falkordb", folderOf("falkordb.so"), "the folder with redis-server and falkordb.so")
	flag.StringVar(&o.postgres, "postgres", folderOf("/usr/lib/postgresql/15/bin/initdb", "initdb"), "the folder with postgres and initdb")
	flag.StringVar(&o.etcd, "etcd", folderOf("etcd"), "the folder with etcd")
	flag.IntVar(&o.size.People, "people", o.size.People, "nodes of the graph for reads, with five relationships each")
	flag.IntVar(&o.size.Documents, "documents", o.size.Documents, "vectors and texts to search in")
	flag.IntVar(&o.size.Dimensions, "dimensions", o.size.Dimensions, "numbers in each of those vectors")
	flag.IntVar(&o.candidates, "candidates", 60, "FalkorDB's efRuntime: choose it so that both find equally many of the nearest vectors")
	flag.Parse()
	return o
}

// folderOf returns the folder of the first program that is found, or "".
func folderOf(programs ...string) string {
	for _, program := range programs {
		if path, err := exec.LookPath(program); err == nil {
			return filepath.Dir(path)
		}
	}
	return ""
}

func (o options) check() error {
	switch {
	case o.span <= 0 || o.runs < 1:
		return errors.New("-for and -runs must be more than 0")
	case o.profile != "" && o.binary != "":
		return errors.New("-profile needs a binary that is built for it: leave out -binary")
	}
	return o.size.Check()
}

// run goes on after a contest that fails, and prints what it has measured in any case.
func run(ctx context.Context, o options) error {
	chosen, err := choose(o.only)
	if err := errors.Join(err, o.check()); err != nil {
		return err
	}
	release, err := cluster.Alone(ctx)
	if err != nil {
		return err
	}
	defer release()
	r := &report{}
	s := &stage{options: o, report: r, servers: map[system]server{}}
	s.nameAbsent(chosen)
	for _, c := range chosen {
		if ctx.Err() != nil {
			break
		}
		if failed := s.hold(ctx, c); failed != nil {
			r.note("**FAILED: %s.**", c.name)
			err = errors.Join(err, fmt.Errorf("%s: %w", c.name, failed), s.clear())
		}
	}
	fmt.Printf("%s; servers and clients on this machine; %d people; %d rounds of %v for each side\n\n%s", load.Machine(), o.size.People, o.runs, o.span, r)
	return errors.Join(err, s.clear())
}
