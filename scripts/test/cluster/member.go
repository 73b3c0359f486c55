package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Add creates the files of one more node, which joins through the existing ones, and starts it without waiting for it.
// Options.Spare must allow for it. Do not call it while others use c.Nodes. env is added to its environment.
func (c *Cluster) Add(ctx context.Context, env ...string) (*Node, error) {
	if len(c.Nodes) >= c.options.Nodes+c.options.Spare {
		return nil, errors.New("Options.Spare does not allow for another node")
	}
	var join []string
	for i := range c.Nodes {
		join = append(join, fmt.Sprintf("127.0.0.1:%d", c.base+i*portsPerNode+peerOffset))
	}
	name, port := fmt.Sprintf("n%d", len(c.Nodes)+1), c.base+len(c.Nodes)*portsPerNode
	_, err := c.Nexus(ctx, "cluster", "init", "--data", c.Dir, "--add", fmt.Sprintf("%s=127.0.0.1:%d", name, port+peerOffset),
		"--join", strings.Join(join, ","))
	if err != nil {
		return nil, err
	}
	n := newNode(c, name, port)
	n.env = slices.Concat(n.env, env)
	c.Nodes = append(c.Nodes, n)
	return n, n.Start()
}

// Failed is the error of a command with an exit code other than 0.
type Failed struct {
	Code int
	Text string // standard output and error
}

// Error implements error.
func (f *Failed) Error() string { return fmt.Sprintf("exit code %d: %s", f.Code, f.Text) }

// Nexus runs a command with the operator's key and every node's address, and returns its standard output and error. An
// exit code other than 0 is returned as *Failed.
func (c *Cluster) Nexus(ctx context.Context, arguments ...string) (string, error) {
	return c.NexusOf(ctx, c.binary, arguments...)
}

// NexusOf is Nexus with another binary.
func (c *Cluster) NexusOf(ctx context.Context, binary string, arguments ...string) (string, error) {
	var addresses []string
	for _, n := range c.Nodes {
		addresses = append(addresses, n.URL())
	}
	command := exec.CommandContext(ctx, binary, arguments...)
	command.Env = append(os.Environ(), "NEXUS_API_KEY="+c.Operator, "NEXUS_ADDR="+strings.Join(addresses, ","))
	if c.Network != nil {
		command.Env = append(command.Env, "NEXUS_CA_FILE="+c.CAFile())
	}
	var out bytes.Buffer
	command.Stdout, command.Stderr = &out, &out
	err := command.Run()
	var exit *exec.ExitError
	switch {
	case errors.As(err, &exit):
		return "", &Failed{exit.ExitCode(), out.String()}
	case err != nil:
		return "", fmt.Errorf("nexus %s: %w", strings.Join(arguments, " "), err)
	}
	return out.String(), nil
}

// Role returns a node's role in another node's view of the cluster, or "" if it is not a member.
func (c *Cluster) Role(ctx context.Context, via *Node, name string) (string, error) {
	status, err := c.Status(ctx, via)
	if err != nil {
		return "", err
	}
	for _, m := range status.Nodes {
		if m.Name == name {
			return m.Role, nil
		}
	}
	return "", nil
}
