package cluster

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Standalone is a standalone node beside a cluster, on the ports of its first spare node.
type Standalone struct {
	*Node
	// Client has the key of the tenant "default".
	Client *Client
	// Operator is the operator's key.
	Operator string
}

// Standalone starts a standalone node and waits until it responds. It needs Options.Spare.
func (c *Cluster) Standalone(ctx context.Context) (*Standalone, error) {
	if c.options.Spare == 0 {
		return nil, fmt.Errorf("a standalone node needs Options.Spare")
	}
	n := newNode(c, "alone", c.base+c.options.Nodes*portsPerNode)
	n.arguments = []string{"serve", "--mode", "standalone", "--data_dir", n.Dir, "--http.listen", n.HTTP, "--auth.required=false"}
	if err := n.Start(); err != nil {
		return nil, err
	}
	var key, operator []byte
	err := Until(ctx, "the standalone node's key", func() (bool, error) {
		key, _ = os.ReadFile(filepath.Join(n.Dir, "default.key")) // missing at first
		operator, _ = os.ReadFile(filepath.Join(n.Dir, "operator.key"))
		return len(key) > 0 && len(operator) > 0, ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	alone := &Standalone{Node: n, Client: c.Client(strings.TrimSpace(string(key))), Operator: strings.TrimSpace(string(operator))}
	return alone, Until(ctx, "the standalone node", func() (bool, error) {
		return alone.Client.Call(ctx, "GET", n, "/health", nil, nil) == nil, ctx.Err()
	})
}

// Command runs a command as the operator and returns its output and exit code.
func (c *Cluster) Command(ctx context.Context, arguments ...string) (output string, code int, err error) {
	arguments = append(arguments, "--addr", c.up().HTTP, "--key-file", filepath.Join(c.Dir, "operator.key"))
	command := exec.CommandContext(ctx, c.binary, arguments...)
	text, err := command.CombinedOutput()
	if _, exited := err.(*exec.ExitError); exited {
		err = nil
	}
	return string(text), command.ProcessState.ExitCode(), err
}
