package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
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

// Profile writes a CPU profile of the node over span, in whole seconds and at least one, to a new file, and creates its
// folder. The node must run the profile variant.
func (n *Node) Profile(ctx context.Context, path string, span time.Duration) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("profile %s: %w", n.Name, err)
		}
	}()
	url := fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%d", n.pprof, max(1, int(span.Seconds())))
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, response.Body)
	return errors.Join(err, file.Close())
}
