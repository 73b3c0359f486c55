package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
)

// Development is a run of `nexus dev` on an empty folder, or on one of an earlier run by this release or another.
type Development struct {
	// Cluster is what dev runs. Its nodes are children of dev: they run as long as dev does, and End stops them.
	*Cluster
	Tenants []*Tenant

	process *Node
	state   developed
}

// developed is the content of dev.json.
type developed struct {
	Hub struct {
		URL string `json:"url"`
		Pid int    `json:"pid"`
	} `json:"hub"`
	Nodes []struct {
		Name string `json:"name"`
		HTTP string `json:"http"`
		Pid  int    `json:"pid"`
		Data string `json:"data"`
	} `json:"nodes"`
	Operator string `json:"operator_key"`
	Tenants  []struct{ ID, Name, Key string }
}

// maxDeveloped is the maximum number of nodes in a folder.
const maxDeveloped = 3

// Develop runs `nexus dev` of a binary on a folder, with its own ports, and returns when dev reports that it is ready.
func Develop(ctx context.Context, dir, binary string) (*Development, error) {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	base, release, err := reserve(maxDeveloped + 1)
	if err != nil {
		return nil, err
	}
	d := &Development{Cluster: &Cluster{Dir: dir, binary: binary, web: newWeb(), release: release}}
	d.process = newNode(d.Cluster, "dev", base)
	d.process.arguments = []string{"dev", "--no-sample", "--data", dir}
	if entries, _ := os.ReadDir(dir); len(entries) == 0 {
		d.process.arguments = append(d.process.arguments, "--base-port", strconv.Itoa(base+portsPerNode))
	} else {
		err = errors.Join(moveDeveloped(dir, base+portsPerNode), forgetDeveloped(dir))
	}
	if err := errors.Join(err, d.process.Start()); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	err = Until(ctx, "nexus dev to be ready", func() (bool, error) {
		content, err := os.ReadFile(filepath.Join(dir, "dev.json"))
		if err != nil {
			return false, d.process.Died()
		}
		return true, json.Unmarshal(content, &d.state)
	})
	if err != nil {
		return nil, errors.Join(err, errors.New(d.Tail(tailLines)), d.End(ctx))
	}
	d.Operator = d.state.Operator
	for _, n := range d.state.Nodes {
		d.Nodes = append(d.Nodes, &Node{Name: n.Name, HTTP: n.HTTP, Dir: n.Data, logPath: filepath.Join(n.Data, "nexus.log"), state: Up})
	}
	for _, t := range d.state.Tenants {
		d.Tenants = append(d.Tenants, &Tenant{ID: t.ID, Name: t.Name, Client: d.Client(t.Key)})
	}
	return d, nil
}

// Reopen returns the nodes in a folder of dev, on ports of their own, without starting them or the hub. Develop may follow its Close.
func Reopen(dir, binary string) (*Cluster, error) {
	base, release, err := reserve(maxDeveloped + 1)
	if err != nil {
		return nil, err
	}
	c := &Cluster{Dir: dir, binary: binary, web: newWeb(), release: release}
	key, err := os.ReadFile(filepath.Join(dir, "operator.key"))
	if err := errors.Join(err, moveDeveloped(dir, base+portsPerNode)); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	c.Operator = strings.TrimSpace(string(key))
	for number := 1; number <= maxDeveloped; number++ {
		c.Nodes = append(c.Nodes, newNode(c, fmt.Sprint("n", number), base+number*portsPerNode))
	}
	return c, nil
}

// End stops dev and everything that it started, and releases the ports.
func (d *Development) End(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*stopTimeout) // nodes, and then the hub
	defer cancel()
	return errors.Join(d.process.Stop(ctx), d.Close())
}

// Kill kills every process of the run with SIGKILL: first the nodes and the hub, as they would shut down cleanly
// without dev. Dev then ends too.
func (d *Development) Kill(ctx context.Context) error {
	pids := []int{d.state.Hub.Pid}
	for _, n := range d.state.Nodes {
		pids = append(pids, n.Pid)
	}
	var errs []error
	for _, pid := range pids {
		errs = append(errs, syscall.Kill(pid, syscall.SIGKILL))
	}
	for _, pid := range pids {
		errs = append(errs, Until(ctx, "a killed process to be gone", func() (bool, error) {
			return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH), nil
		}))
	}
	return errors.Join(append(errs, d.process.Kill(), d.Close())...)
}

// Tail returns the end of dev's own log and of every node's.
func (d *Development) Tail(lines int) string {
	shown := Cluster{Nodes: append([]*Node{d.process}, d.Nodes...)}
	return shown.Tail(lines)
}

// forgetDeveloped moves dev.json away, as dev does: after a kill its content is out of date.
func forgetDeveloped(dir string) error {
	err := os.Rename(filepath.Join(dir, "dev.json"), filepath.Join(dir, "dev.last.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

var loopback = regexp.MustCompile(`127\.0\.0\.1:\d+`)

// moveDeveloped changes the ports of the nodes in a folder, as a user would by editing nexus.toml. The hub uses the
// port just below the first node's.
func moveDeveloped(dir string, first int) error {
	hub := filepath.Join(dir, "hub", "address")
	address, err := os.ReadFile(hub)
	if err != nil {
		return fmt.Errorf("move a development cluster: %w", err)
	}
	old, err := strconv.Atoi(strings.TrimPrefix(strings.TrimSpace(string(address)), "127.0.0.1:"))
	if err != nil {
		return fmt.Errorf("move a development cluster: %w", err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "n*", "nexus.toml"))
	for _, file := range append(files, hub) {
		content, reading := os.ReadFile(file)
		moved := loopback.ReplaceAllStringFunc(string(content), func(one string) string {
			port, _ := strconv.Atoi(strings.TrimPrefix(one, "127.0.0.1:")) // always digits, as the expression requires
			return "127.0.0.1:" + strconv.Itoa(port-old-1+first)
		})
		err = errors.Join(err, reading, os.WriteFile(file, []byte(moved), 0o600))
	}
	return err
}
