package peer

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
	"syscall"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/bench"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	startTimeout = 30 * time.Second
	// members is the size of a replicated peer, and valueBytes what one write stores there.
	members, valueBytes = 3, 128
	// logTailBytes is how much of the log is shown if a server does not start.
	logTailBytes = 2000
)

// Server is a running peer.
type Server struct {
	// Version is what the peer says of itself.
	Version string
	// Dial connects the client with a number.
	Dial func(client int) (load.Conn, error)
	// settle returns when what was loaded is ready to be read at full speed.
	settle func(ctx context.Context, conn load.Conn) error

	dir       string
	processes []*exec.Cmd
	stop      syscall.Signal
	closers   []func() error
	// compilers are the files in which Linux counts the processor time of a Java server's compilers.
	compilers []string
}

// start makes a server by setUp, which gets so many free addresses.
func start(ctx context.Context, ports int, setUp func(ctx context.Context, s *Server, addresses []string) error) (*Server, error) {
	return startWithin(ctx, startTimeout, ports, setUp)
}

func startWithin(ctx context.Context, timeout time.Duration, ports int, setUp func(ctx context.Context, s *Server, addresses []string) error) (*Server, error) {
	addresses, err := freeAddresses(ports)
	if err != nil {
		return nil, err
	}
	s := &Server{stop: syscall.SIGKILL, settle: func(context.Context, load.Conn) error { return nil }}
	if s.dir, err = os.MkdirTemp("", "nexus-peer-"); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := setUp(ctx, s, addresses); err != nil {
		log, _ := os.ReadFile(s.logPath()) // there is none before the first process
		return nil, errors.Join(fmt.Errorf("%w\n%s", err, log[max(0, len(log)-logTailBytes):]), s.Close())
	}
	return s, nil
}

// Load runs statements that store data or build an index, and waits for their effect.
func (s *Server) Load(ctx context.Context, statements []load.Statement) error {
	conn, err := s.Dial(0)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := bench.Send(ctx, conn, statements); err != nil {
		return err
	}
	return s.settle(ctx, conn)
}

// Processes returns the ids of the server's processes and of their children.
func (s *Server) Processes() (pids []int) {
	for _, p := range s.processes {
		pid := p.Process.Pid
		pids = append(pids, pid)
		children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%d/children", pid, pid)) // only Linux has it
		for text := range strings.FieldsSeq(string(children)) {
			if child, err := strconv.Atoi(text); err == nil {
				pids = append(pids, child)
			}
		}
	}
	return pids
}

// Close ends the processes and deletes their data.
func (s *Server) Close() (err error) {
	for _, closer := range s.closers {
		err = errors.Join(err, closer())
	}
	for _, p := range s.processes {
		err = errors.Join(err, p.Process.Signal(s.stop))
		_ = p.Wait() // it reports the signal
	}
	return errors.Join(err, os.RemoveAll(s.dir))
}

func (s *Server) logPath() string { return filepath.Join(s.dir, "log") }

// launch starts a process of the server.
func (s *Server) launch(command *exec.Cmd) error {
	log, err := os.OpenFile(s.logPath(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		return err
	}
	s.processes = append(s.processes, command)
	return nil
}

// await returns the rows of a statement as soon as the server answers it.
func (s *Server) await(ctx context.Context, client int, statement load.Statement) (rows [][]string, err error) {
	var last error
	err = cluster.Until(ctx, "the first answer", func() (bool, error) {
		var conn load.Conn
		if conn, last = s.Dial(client); last == nil {
			defer conn.Close()
			rows, last = load.Ask(ctx, conn, statement)
		}
		return last == nil, nil
	})
	return rows, errors.Join(err, last)
}

// versionOf returns the first line that a program prints for --version.
func versionOf(ctx context.Context, program string) (string, error) {
	out, err := exec.CommandContext(ctx, program, "--version").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s does not run: %w: %s", program, err, out)
	}
	line, _, _ := strings.Cut(string(out), "\n")
	return line, nil
}

func freeAddresses(count int) (addresses []string, err error) {
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close() // at the end, so that all are different
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}

func errUnknown(s load.Statement) error {
	return fmt.Errorf("the peer has no counterpart of the statement %q", s.Name)
}
