package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster/hosts"
)

// Options configure a cluster. The zero value is three nodes with the plain binary.
type Options struct {
	Nodes int // 0 means 3
	// Spare is how many nodes can be added later, with Add.
	Spare   int
	Variant Variant
	// Binary is an existing binary to use instead of building one.
	Binary string
	// Plant names the planted bugs to turn on in every node. The variant must be Planted.
	Plant string
	// Env is added to every node's environment.
	Env []string
	// Hub also runs a development hub, which the nodes use and which pushes events to them.
	Hub bool
	// Published gives that hub and the nodes the published contract.
	Published bool
	// Restore has the source and the flags of "nexus backup restore", which then creates the cluster.
	Restore []string

	onHosts   bool // see OnHosts
	firstNode int  // the number before that of the first node
}

const (
	// buildTimeout is the time limit of a build, which takes long with a cold cache.
	buildTimeout = 10 * time.Minute
	// startTimeout is the time limit for all nodes to start and become ready.
	startTimeout = time.Minute
	// stopTimeout is the time limit of a clean shutdown.
	stopTimeout = 10 * time.Second
)

// Cluster is a running cluster. It is safe for concurrent use.
type Cluster struct {
	Dir   string
	Nodes []*Node
	// Operator is the operator's key.
	Operator string
	// Hub is nil without Options.Hub.
	Hub *Hub
	// Network is nil outside OnHosts.
	Network *hosts.Network

	options Options
	cells   []*Cluster // see AddCell
	binary  string
	base    int // the first port
	web     *http.Client
	release func()
}

// Start builds the binary, creates a cluster in dir, which must exist, and returns when every node is ready.
func Start(ctx context.Context, dir string, options Options) (*Cluster, error) {
	if options.Nodes == 0 {
		options.Nodes = 3
	}
	if options.Plant != "" {
		options.Env = append(options.Env[:len(options.Env):len(options.Env)], "NEXUS_PLANT="+options.Plant)
	}
	building, built := context.WithTimeout(ctx, buildTimeout)
	defer built()
	binary := options.Binary
	if binary == "" {
		var err error
		if binary, err = Build(building, options.Variant); err != nil {
			return nil, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	c := &Cluster{Dir: dir, options: options, binary: binary, web: newWeb()}
	if err := c.provision(ctx); err != nil {
		return nil, err
	}
	if options.onHosts {
		if err := c.openHosts(); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	if c.Hub != nil {
		if err := c.Hub.Begin(ctx); err != nil {
			return nil, errors.Join(err, errors.New(c.Tail(tailLines)), c.Close())
		}
	}
	for _, n := range c.Nodes {
		if err := n.Start(); err != nil {
			return nil, errors.Join(err, c.Close())
		}
	}
	if err := c.Ready(ctx); err != nil {
		return nil, errors.Join(err, errors.New(c.Tail(tailLines)), c.Close())
	}
	return c, nil
}

func newWeb() *http.Client {
	return &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 256, IdleConnTimeout: 30 * time.Second}}
}

// provision reserves ports and creates the nodes' folders.
func (c *Cluster) provision(ctx context.Context) error {
	base, release, err := reserve(c.options.Nodes + c.options.Spare)
	if err != nil {
		return err
	}
	c.release, c.base = release, base
	if c.options.Hub {
		if err := c.addHub(); err != nil {
			release()
			return err
		}
	}
	args := []string{"cluster", "init", "--data", c.Dir}
	if c.options.Restore != nil {
		args = append([]string{"backup", "restore", "--data", c.Dir}, c.options.Restore...)
	}
	for i := range c.options.Nodes {
		name, port := fmt.Sprintf("n%d", c.options.firstNode+i+1), base+i*portsPerNode
		c.Nodes = append(c.Nodes, newNode(c, name, port))
		peer := fmt.Sprintf("127.0.0.1:%d", port+peerOffset)
		if c.options.onHosts {
			peer = c.Nodes[i].moveTo(hosts.Host(i + 1))
		}
		args = append(args, "--node", name+"="+peer)
	}
	if out, err := exec.CommandContext(ctx, c.binary, args...).CombinedOutput(); err != nil {
		release()
		return fmt.Errorf("nexus %s: %w\n%s", strings.Join(args, " "), err, out)
	}
	key, err := os.ReadFile(filepath.Join(c.Dir, "operator.key"))
	if err != nil {
		release()
		return fmt.Errorf("read the operator's key: %w", err)
	}
	c.Operator = strings.TrimSpace(string(key))
	return nil
}

// processes returns the nodes of all cells, and the hub if there is one.
func (c *Cluster) processes() []*Node {
	if c.Hub == nil {
		return c.AllNodes()
	}
	return append(c.AllNodes(), c.Hub.Node)
}

// Close kills every process and releases the ports. The folder is not deleted.
func (c *Cluster) Close() error {
	var errs []error
	for _, n := range c.processes() {
		errs = append(errs, n.Kill())
	}
	for _, cell := range c.cells {
		errs = append(errs, cell.Close())
	}
	c.web.CloseIdleConnections()
	errs = append(errs, c.closeHosts())
	if c.release != nil {
		c.release()
		c.release = nil
	}
	return errors.Join(errs...)
}

// StopAll stops every node and waits for it.
func (c *Cluster) StopAll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stopTimeout)
	defer cancel()
	var errs []error
	for _, n := range c.Nodes {
		errs = append(errs, n.Stop(ctx))
	}
	return errors.Join(errs...)
}

// Died returns an error for each process that ended unexpectedly.
func (c *Cluster) Died() error {
	var errs []error
	for _, n := range c.processes() {
		errs = append(errs, n.Died())
	}
	return errors.Join(errs...)
}

// Node finds a node by name.
func (c *Cluster) Node(name string) (*Node, bool) {
	for _, n := range c.Nodes {
		if n.Name == name {
			return n, true
		}
	}
	return nil, false
}

const tailLines = 40

// Tail returns the end of every node's log, and the errors before it.
func (c *Cluster) Tail(lines int) string {
	var out strings.Builder
	for _, n := range c.processes() {
		content, err := os.ReadFile(n.logPath)
		if err != nil {
			fmt.Fprintf(&out, "--- %s: %v\n", n.Name, err)
			continue
		}
		all := strings.Split(strings.TrimRight(string(content), "\n"), "\n")
		cut := max(0, len(all)-lines)
		errs := slices.DeleteFunc(all[:cut:cut], func(line string) bool { return !strings.Contains(line, "level=ERROR") })
		shown := append(errs[:min(len(errs), lines):min(len(errs), lines)], all[cut:]...)
		fmt.Fprintf(&out, "--- %s (%s)\n%s\n", n.Name, n.HTTP, strings.Join(shown, "\n"))
	}
	return out.String()
}
