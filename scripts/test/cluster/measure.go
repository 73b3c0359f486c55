package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

// CPUTime returns the processor time that the node's process has used.
func (n *Node) CPUTime() (time.Duration, error) { return cpuTime(n.PID()) }

// CPUTime returns the processor time that the processes of all nodes have used.
func (c *Cluster) CPUTime() (total time.Duration, err error) {
	for _, n := range c.Nodes {
		used, err := n.CPUTime()
		if err != nil {
			return 0, fmt.Errorf("%s: %w", n.Name, err)
		}
		total += used
	}
	return total, nil
}

// Profile writes a CPU profile of a node over span, in whole seconds from 1 to 20, to a file, and creates its folder. key is its
// operator's.
func (c *Cluster) Profile(ctx context.Context, n *Node, key, path string, span time.Duration) error {
	var debug struct{ Files map[string][]byte }
	route := fmt.Sprint("/cluster/debug?cpu_seconds=", min(max(1, int(span.Seconds())), 20))
	if err := c.Client(key).Call(ctx, http.MethodGet, n, route, nil, &debug); err != nil {
		return fmt.Errorf("profile %s: %w", n.Name, err)
	}
	if debug.Files["cpu.pprof"] == nil {
		return fmt.Errorf("the release of %s takes no CPU profile", n.Name)
	}
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, debug.Files["cpu.pprof"], 0o644))
}
