package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/console"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	devBasePort = 15474
	// devPortStep is the distance between the ports of two nodes.
	devPortStep = 10
	// devPeerOffset is the distance from a node's HTTP port to its peer port.
	devPeerOffset = 2
	maxDevNodes   = 9
	// devReadyTimeout is how long to wait for the cluster to start.
	devReadyTimeout = 60 * time.Second
	// devStopTimeout is how long to wait for a node to stop.
	devStopTimeout = 15 * time.Second
)

const devHelp = `Runs a development cluster on this machine, with two tenants, a sample graph, a HiveHub and the web console.

It listens on these ports of 127.0.0.1. BASE is --base-port, and each further node adds 10, also in further cells.

  port     by default            used for
  BASE-1   15473                 HiveHub (not with --no-hub)
  BASE     15474, 15484, 15494   HTTP
  BASE+1   15475, 15485, 15495   RPC, for the npm SDK
  BASE+2   15476, 15486, 15496   Raft and requests between nodes
  BASE+3   15477, 15487, 15497   gossip, TCP and UDP
  BASE+4   15478, 15488, 15498   Bolt, for Neo4j's drivers
  BASE+9   15483                 the web console; any free port if this one is in use

With --standalone it uses only BASE, BASE+1, BASE+4 and BASE+9.

With --test it runs one empty node for the tests of an application, on free ports and in a temporary directory. It prints one line of
JSON with the addresses and the operator's key when the node is ready, and ends when the process that started it does.`

// devOptions are the flags of "nexus dev".
type devOptions struct {
	nodes      int
	cells      int
	dir        string
	basePort   int
	noSample   bool
	noHub      bool
	contract   string
	standalone bool
	test       bool
	nodesGiven bool
}

func (p *program) devCommand() *cobra.Command {
	var o devOptions
	command := &cobra.Command{
		Use:   "dev",
		Short: "Run a development cluster on this machine: three nodes, two tenants, a sample graph",
		Long:  devHelp,
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.nodesGiven = c.Flags().Changed("nodes")
			for _, name := range []string{"nodes", "cells", "data", "base-port", "contract", "standalone"} {
				if o.test && c.Flags().Changed(name) {
					return usage("--test runs one node on free ports in a temporary directory, and cannot be combined with --%s", name)
				}
			}
			if o.test && p.format != "" && p.format != output.FormatJSON {
				return usage("--test prints JSON, and cannot be combined with --output %s", p.format)
			}
			if err := o.check(c.Flags().Changed("base-port")); err != nil {
				return err
			}
			ctx, cancel := context.WithCancelCause(c.Context())
			defer cancel(nil)
			if o.test { // these come when the parent ends, and must not end this process before its clean-up
				signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP, syscall.SIGPIPE)
			}
			if o.test || fromGoRun() { // go run forwards Ctrl-C, but no other signal
				followParent(ctx, cancel)
			}
			return p.dev(ctx, o)
		},
	}
	flags := command.Flags()
	flags.IntVar(&o.nodes, "nodes", 3, "number of nodes")
	flags.IntVar(&o.cells, "cells", 1, "number of cells, each a cluster of --nodes")
	flags.StringVar(&o.dir, "data", "", "directory to keep the cluster in between runs (default: a temporary one)")
	flags.IntVar(&o.basePort, "base-port", devBasePort, "HTTP port of the first node; all other ports, from the one below it, move with it")
	flags.BoolVar(&o.noSample, "no-sample", false, "do not create the sample graph")
	flags.BoolVar(&o.noHub, "no-hub", false, "do not start a development HiveHub; tenants are created with /admin")
	flags.StringVar(&o.contract, "contract", "", `HiveHub's contract: "extended", or "published" with a gateway and TLS (default: the published contract without them)`)
	flags.BoolVar(&o.standalone, "standalone", false, "run a single standalone node, with auth.required = false")
	flags.BoolVar(&o.test, "test", false, "run one empty node for tests: free ports, one line of JSON when it is ready, and an end with its parent")
	return command
}

func (o *devOptions) check(basePortGiven bool) error {
	last := o.basePort + devPortStep*o.nodes*o.cells
	switch {
	case o.standalone && o.nodesGiven:
		return usage("--standalone runs one node and cannot be combined with --nodes")
	case o.contract != "" && o.contract != hivehub.ContractExtended && o.contract != hivehub.ContractPublished:
		return usage("--contract must be extended or published")
	case o.contract != "" && (o.noHub || o.standalone):
		return usage("--contract needs a HiveHub and cannot be combined with --no-hub or --standalone")
	case o.cells < 1 || o.cells > maxDevCells:
		return usage("--cells must be from 1 to %d", maxDevCells)
	case o.cells > 1 && o.standalone:
		return usage("--cells cannot be combined with --standalone")
	case o.nodes < 1 || o.nodes > maxDevNodes:
		return usage("--nodes must be from 1 to %d", maxDevNodes)
	case o.basePort < 2 || last > 65535:
		return usage("--base-port %d leaves too few ports for %d nodes", o.basePort, o.nodes*o.cells)
	}
	if !basePortGiven {
		o.basePort = 0 // the port of an existing cluster, else the default
	}
	return nil
}

// development is one run of "nexus dev".
type development struct {
	program   *program
	options   devOptions
	dir       string
	temporary bool
	nodes     []*devNode
	hub       *devHub // nil with --no-hub
	console   *console.Server
	operator  tenancy.Secret
	state     devState
	portClaim net.Listener // nil without --test
	described bool         // dev.json describes this run
}

// devNode is a node of the development cluster with its process.
type devNode struct {
	devNodeState
	dir     string
	process *nodeProcess
}

// dev runs the cluster until the context ends, and always stops everything that it started.
func (p *program) dev(ctx context.Context, o devOptions) (err error) {
	started := time.Now()
	d := &development{program: p, options: o}
	defer func() { err = errors.Join(err, d.stop()) }()
	for _, step := range d.steps() {
		if err := step(ctx); err != nil {
			if ctx.Err() != nil {
				return nil // interrupted during the start
			}
			return err
		}
	}
	if !o.test {
		p.printer().Note("ready in %.1f s; Ctrl-C stops everything", time.Since(started).Seconds())
	}
	d.watch(ctx)
	return nil
}

// steps returns the steps of the start, in order. Users enroll once the nodes can act on the events that the hub then sends.
func (d *development) steps() []func(context.Context) error {
	if d.options.test {
		return d.testSteps()
	}
	if d.options.standalone {
		return d.standaloneSteps()
	}
	if d.options.cells > 1 { // users that come before the other cells would all stay in the first
		return []func(context.Context) error{d.prepareFolder, d.prepare, d.start, d.awaitReady, d.joinCells, d.enroll, d.populate, d.startConsole, d.describe}
	}
	return []func(context.Context) error{d.prepareFolder, d.prepare, d.start, d.awaitReady, d.enroll, d.populate, d.startConsole, d.describe}
}

// prepareFolder sets the data folder, and creates a temporary one by default.
func (d *development) prepareFolder(context.Context) error {
	d.dir = d.options.dir
	if d.dir == "" {
		dir, err := os.MkdirTemp("", "nexus-dev-")
		if err != nil {
			return fmt.Errorf("create a temporary directory: %w", err)
		}
		d.dir, d.temporary = dir, true
	}
	dir, err := filepath.Abs(d.dir)
	if err != nil {
		return fmt.Errorf("resolve the directory's path: %w", err)
	}
	d.dir = dir
	return nil
}

// prepare creates the cluster's files, or reads existing ones.
func (d *development) prepare(context.Context) (err error) {
	if d.state, err = readDevState(d.dir); err != nil {
		return err
	}
	if !provision.Exists(d.dir) {
		if err := d.makeCluster(); err != nil {
			return err
		}
	}
	if err := d.findNodes(); err != nil {
		return err
	}
	if err := d.findHub(); err != nil {
		return err
	}
	d.operator, err = provision.ReadKey(filepath.Join(d.dir, provision.FileOperatorKey))
	if err != nil {
		return err
	}
	return d.checkPorts()
}

// makeCluster creates the cluster of each cell like "cluster init", for nodes on this machine.
func (d *development) makeCluster() error {
	base := cmp.Or(d.options.basePort, devBasePort)
	hub := fmt.Sprintf("127.0.0.1:%d", base-1)
	if !d.options.noHub {
		if err := makeDevHub(d.dir, hub, d.options.contract); err != nil {
			return err
		}
	}
	for position := range d.options.cells {
		var nodes []provision.NodeSpec
		for k := position * d.options.nodes; len(nodes) < d.options.nodes; k++ {
			nodes = append(nodes, provision.NodeSpec{Name: fmt.Sprintf("n%d", k+1), Host: "127.0.0.1", PeerPort: base + devPortStep*k + devPeerOffset})
		}
		dir := filepath.Join(d.dir, devCellName(position))
		root := ".."
		settings := ""
		if _, err := provision.Init(dir, nodes); err != nil {
			return err
		}
		if d.options.contract == hivehub.ContractPublished {
			if err := serveTLS(d.dir, dir, nodes); err != nil {
				return err
			}
		}
		if position > 0 {
			root, settings = "../..", "[cell]\nawait_join = true\n"
		}
		if !d.options.noHub {
			settings += devHubSettings(root, "http://"+hub, d.options.contract)
		}
		if err := addSettings(dir, nodes, settings); err != nil {
			return err
		}
	}
	return nil
}

// addSettings adds sections to the nodes' configuration files.
func addSettings(dir string, nodes []provision.NodeSpec, settings string) error {
	for _, n := range nodes {
		file, err := os.OpenFile(filepath.Join(dir, n.Name, provision.FileConfig), os.O_WRONLY|os.O_APPEND, 0)
		if err == nil {
			_, err = file.WriteString(settings)
			err = errors.Join(err, file.Close())
		}
		if err != nil {
			return fmt.Errorf("add to the configuration of node %s: %w", n.Name, err)
		}
	}
	return nil
}

// findNodes reads the nodes' folders, and returns an error if the flags contradict them.
func (d *development) findNodes() error {
	cells := 0
	for ; provision.Exists(filepath.Join(d.dir, devCellName(cells))); cells++ {
		for {
			dir := filepath.Join(d.dir, devCellName(cells), fmt.Sprintf("n%d", len(d.nodes)+1))
			if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
				break
			}
			node, err := readDevNode(dir)
			if err != nil {
				return err
			}
			node.Cell = devCellName(cells)
			d.nodes = append(d.nodes, node)
		}
	}
	if cells != d.options.cells {
		return usage("%s was created with --cells %d: use that or another --data", d.dir, cells)
	}
	if found := len(d.nodes) / cells; found != d.options.nodes {
		return usage("%s contains a cluster of %d nodes, not %d: use --nodes %d or another --data", d.dir, found, d.options.nodes, found)
	}
	_, port, err := net.SplitHostPort(d.nodes[0].HTTP)
	if err != nil {
		return fmt.Errorf("read the first node's address: %w", err)
	}
	if wanted := d.options.basePort; wanted != 0 && port != fmt.Sprint(wanted) {
		return usage("%s contains a cluster whose first port is %s, not %d: omit --base-port or use another --data", d.dir, port, wanted)
	}
	return nil
}

// checkPorts returns an error if a port is in use.
func (d *development) checkPorts() error {
	for _, n := range d.nodes {
		for _, address := range []string{n.HTTP, n.Peer, n.Gossip} {
			if err := checkPort(address, "node "+n.Name); err != nil {
				return err
			}
		}
	}
	if d.hub == nil {
		return nil
	}
	return checkPort(d.hub.address, "HiveHub")
}

func checkPort(address, owner string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("%s, needed by %s, is in use: stop the other process, or choose other ports with --base-port (%w)", address, owner, err)
	}
	if err := listener.Close(); err != nil {
		return fmt.Errorf("check port %s: %w", address, err)
	}
	return nil
}

// start starts the hub and, once the hub can answer a leader's first pull, a process for each node.
func (d *development) start(ctx context.Context) error {
	executable, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this program's file: %w", err)
	}
	if d.hub != nil {
		if err := d.hub.start(executable, d.addresses()); err != nil {
			return err
		}
		if err := d.hub.await(ctx); err != nil {
			return err
		}
	}
	for _, n := range d.nodes {
		n.process, err = startNodeProcess(nodeProcessSpec{
			Name: n.Name, Executable: executable, LogFile: filepath.Join(n.dir, "nexus.log"),
			Arguments: append([]string{"serve", "--config", filepath.Join(n.dir, provision.FileConfig), "--data_dir", n.Data, "--stop-with-input"}, node.MemoryFlags(len(d.nodes))...),
		})
		if err != nil {
			return err
		}
		n.Pid = n.process.Pid()
	}
	return nil
}

// awaitReady waits until every node is ready for traffic.
func (d *development) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, devReadyTimeout, fmt.Errorf("the cluster is not ready after %s; see %s", devReadyTimeout, filepath.Join(d.dir, "n1", "nexus.log")))
	defer cancel()
	for _, n := range d.nodes {
		if err := d.awaitNode(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

func (d *development) awaitNode(ctx context.Context, n *devNode) error {
	key, err := d.operatorOf(n.Cell)
	if err != nil {
		return err
	}
	node, err := d.connect(key, n)
	if err != nil {
		return err
	}
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		_, err := node.Do(ctx, "GET", "/ready", nil)
		if err == nil {
			return nil
		}
		var problem *client.Problem
		if errors.As(err, &problem) && problem.Status != 503 {
			return fmt.Errorf("node %s: %w", n.Name, err)
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-n.process.Done():
			return fmt.Errorf("node %s failed to start (%s):\n%s", n.Name, n.process.Outcome(), lastLines(filepath.Join(n.dir, "nexus.log"), 5))
		}
	}
}

// watch reports nodes that stop, until the context ends. They are not restarted.
func (d *development) watch(ctx context.Context) {
	gone := make(chan *devNode, len(d.nodes))
	var hubGone <-chan struct{} // nil without a hub
	if d.hub != nil {
		hubGone = d.hub.process.Done()
	}
	for _, n := range d.nodes {
		go func() {
			select {
			case <-n.process.Done():
				gone <- n
			case <-ctx.Done():
			}
		}()
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-hubGone:
			hubGone = nil
			d.program.printer().Note("HiveHub (pid %d) stopped: %s; restart it with: %s", d.hub.process.Pid(), exitStatus(d.hub.process.Outcome()), d.hub.command(commandName(), d.addresses()))
		case n := <-gone:
			d.program.printer().Note("node %s (pid %d) stopped: %s; restart it with: %s serve --config %s",
				n.Name, n.Pid, exitStatus(n.process.Outcome()), commandName(), filepath.Join(n.dir, provision.FileConfig))
		}
	}
}

// exitStatus describes how a process ended.
func exitStatus(outcome string) string {
	if outcome == "" {
		return "exit status 0"
	}
	return outcome
}

// stop stops all nodes at once, then the hub, and removes a temporary folder.
func (d *development) stop() error {
	faults := make(chan error, len(d.nodes))
	for _, n := range d.nodes {
		go func() {
			if n.process == nil {
				faults <- nil
				return
			}
			faults <- n.process.Stop(devStopTimeout)
		}()
	}
	var all []error
	if d.console != nil {
		all = append(all, d.console.Close())
	}
	for range d.nodes {
		all = append(all, <-faults)
	}
	if d.hub != nil { // last: the nodes report their final usage to it
		all = append(all, d.hub.stop())
	}
	if d.portClaim != nil {
		all = append(all, d.portClaim.Close())
	}
	if d.described {
		all = append(all, setAsideDevState(d.dir))
	}
	if d.temporary {
		all = append(all, os.RemoveAll(d.dir))
	}
	return errors.Join(all...)
}

// lastLines returns the end of a log file.
func lastLines(file string, count int) string {
	content, err := os.ReadFile(file)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimRight(string(content), "\n"), "\n")
	return "  " + strings.Join(lines[max(0, len(lines)-count):], "\n  ")
}
