package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/hivellm/nexus/scripts/test/cluster/hosts"
)

// State is the state of a node's process, as the harness last set it.
type State int

// The states.
const (
	Down State = iota
	Up
	Paused
)

// Node is a node: its addresses, its folder, and its process if it has one. It is safe for concurrent use.
type Node struct {
	Name string
	HTTP string // host:port
	Dir  string
	// Host and Disk are zero outside OnHosts.
	Host hosts.Host
	Disk hosts.Disk

	arguments []string
	env       []string
	logPath   string

	mu      sync.Mutex
	binary  string           // guarded by mu; for the next start
	command *exec.Cmd        // guarded by mu; nil while down
	exited  chan struct{}    // guarded by mu; closed when the process ended
	state   State            // guarded by mu
	died    error            // guarded by mu; set if the process ended unexpectedly
	ended   *os.ProcessState // guarded by mu; of the last process, after its end
}

func newNode(c *Cluster, name string, port int) *Node {
	host := func(offset int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port+offset)) }
	dir := filepath.Join(c.Dir, name)
	return &Node{
		Name: name, HTTP: host(0), Dir: dir, binary: c.binary, env: c.options.Env,
		arguments: []string{"serve", "--config", filepath.Join(dir, "nexus.toml")},
		logPath:   filepath.Join(c.Dir, name+".log"),
	}
}

// Start starts the process without waiting until the node is ready.
func (n *Node) Start() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.command != nil {
		return fmt.Errorf("%s is already running", n.Name)
	}
	out, err := os.OpenFile(n.logPath, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("start %s: %w", n.Name, err)
	}
	defer out.Close()
	line := append(n.Host.Command(n.binary), n.arguments...)
	command := exec.Command(line[0], line[1:]...)
	command.Stdout, command.Stderr = out, out
	command.Env = append(os.Environ(), n.env...)
	command.SysProcAttr = attributes()
	if err := command.Start(); err != nil {
		return fmt.Errorf("start %s: %w", n.Name, err)
	}
	exited := make(chan struct{})
	n.command, n.exited, n.state, n.died, n.ended = command, exited, Up, nil, nil
	go n.wait(command, exited)
	return nil
}

// wait reaps the process.
func (n *Node) wait(command *exec.Cmd, exited chan struct{}) {
	_ = command.Wait() // ProcessState has the result
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.command == command {
		n.ended = command.ProcessState
		if n.state != Down {
			n.died = fmt.Errorf("%s ended unexpectedly: %s", n.Name, command.ProcessState)
		}
		n.command, n.state = nil, Down
	}
	close(exited)
}

// Died returns an error if the process ended unexpectedly.
func (n *Node) Died() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.died
}

// AwaitEnd waits until the process ends by itself, as the process of a removed node does, and returns its exit code.
// This does not count as unexpected.
func (n *Node) AwaitEnd(ctx context.Context) (code int, err error) {
	n.mu.Lock()
	exited := n.exited
	n.mu.Unlock()
	if exited == nil {
		return 0, fmt.Errorf("%s was never started", n.Name)
	}
	select {
	case <-exited:
	case <-ctx.Done():
		return 0, fmt.Errorf("%s is still running: %w", n.Name, context.Cause(ctx))
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.died = nil
	return n.ended.ExitCode(), nil
}

// Logged reports whether the node's log contains a text.
func (n *Node) Logged(text string) (bool, error) {
	content, err := os.ReadFile(n.logPath)
	if err != nil {
		return false, fmt.Errorf("read the log of %s: %w", n.Name, err)
	}
	return strings.Contains(string(content), text), nil
}

// State returns the state of the process.
func (n *Node) State() State {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.state
}

// PID returns the id of the process, 0 while the node is down.
func (n *Node) PID() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.command == nil {
		return 0
	}
	return n.command.Process.Pid
}

// Kill kills the process (SIGKILL) and waits for its end.
func (n *Node) Kill() error { return n.end(syscall.SIGKILL) }

// Stop stops the process (SIGTERM) and waits for its end. If the context ends first, it kills the process and returns
// an error.
func (n *Node) Stop(ctx context.Context) error {
	n.mu.Lock()
	exited, running := n.exited, n.command != nil
	n.mu.Unlock()
	if !running {
		return nil
	}
	if err := n.signal(syscall.SIGTERM, Down); err != nil {
		return err
	}
	select {
	case <-exited:
		return nil
	case <-ctx.Done():
		return errors.Join(fmt.Errorf("%s does not stop: %w", n.Name, context.Cause(ctx)), n.end(syscall.SIGKILL))
	}
}

// Restart stops the process and starts the node with another binary, as an upgrade does. It does not wait until the
// node is ready.
func (n *Node) Restart(ctx context.Context, binary string) error {
	if err := n.Stop(ctx); err != nil {
		return err
	}
	n.mu.Lock()
	n.binary = binary
	n.mu.Unlock()
	return n.Start()
}

func (n *Node) end(sig syscall.Signal) error {
	n.mu.Lock()
	exited, running := n.exited, n.command != nil
	n.mu.Unlock()
	if !running {
		return nil
	}
	if err := n.signal(sig, Down); err != nil {
		return err
	}
	<-exited // a killed process is always reaped
	return nil
}

// Pause suspends the process (SIGSTOP).
func (n *Node) Pause() error { return n.signal(syscall.SIGSTOP, Paused) }

// Resume continues a suspended process (SIGCONT).
func (n *Node) Resume() error { return n.signal(syscall.SIGCONT, Up) }

func (n *Node) signal(sig syscall.Signal, next State) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.command == nil {
		return fmt.Errorf("%s is down", n.Name)
	}
	if err := n.command.Process.Signal(sig); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("send %s to %s: %w", sig, n.Name, err)
	}
	n.state = next
	return nil
}

// ResidentBytes returns the resident memory of the process (RSS), from /proc.
func (n *Node) ResidentBytes() (uint64, error) { return residentBytes(n.PID()) }

// PrivateBytes returns the part of it that is anonymous memory, such as the heap, without memory-mapped files.
func (n *Node) PrivateBytes() (uint64, error) { return privateBytes(n.PID()) }

// LoggedNumber returns the number after "name=" in the latest log line that contains it.
func (n *Node) LoggedNumber(name string) (uint64, error) {
	content, err := os.ReadFile(n.logPath)
	if err != nil {
		return 0, fmt.Errorf("read the log of %s: %w", n.Name, err)
	}
	at := strings.LastIndex(string(content), " "+name+"=")
	if at < 0 {
		return 0, fmt.Errorf("the log of %s has no field %s", n.Name, name)
	}
	var number uint64
	_, err = fmt.Sscan(string(content[at+len(name)+2:]), &number)
	return number, err
}

// boltOffset is the distance of a node's Bolt port from that of HTTP.
const boltOffset = 4

// Bolt returns the host:port at which the node speaks Bolt.
func (n *Node) Bolt() string {
	host, port, err := net.SplitHostPort(n.HTTP)
	number, notNumber := strconv.Atoi(port)
	if err != nil || notNumber != nil {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(number+boltOffset))
}
