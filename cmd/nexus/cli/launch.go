package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// This file starts and stops the node processes of "nexus dev".
//
//	startNodeProcess   starts a process with its output in a log file and a pipe as its standard input
//	nodeProcess        its pid, its exit, Stop
//
// Invariants: a node stops when its launcher ends for any reason, since that closes the pipe; a process that died is reported
// and never restarted.
//
// It must never depend on how a node works.

// nodeProcessSpec describes a process to start.
type nodeProcessSpec struct {
	Name       string
	Executable string
	Arguments  []string
	// LogFile is the file to which the process's stdout and stderr are appended.
	LogFile string
}

// nodeProcess is a started process. Safe for concurrent use.
type nodeProcess struct {
	Name    string
	command *exec.Cmd
	stdin   io.WriteCloser
	done    chan struct{}
	outcome error // written before done is closed
}

// startNodeProcess starts a process in its own process group, so that Ctrl-C in the terminal reaches only the launcher.
func startNodeProcess(spec nodeProcessSpec) (*nodeProcess, error) {
	log, err := os.OpenFile(spec.LogFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the log of %s: %w", spec.Name, err)
	}
	defer log.Close() // the process has its own descriptor
	command := exec.Command(spec.Executable, spec.Arguments...)
	command.Stdout = log
	command.Stderr = log
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stdin, err := command.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, err)
	}
	if err := command.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", spec.Name, err)
	}
	p := &nodeProcess{Name: spec.Name, command: command, stdin: stdin, done: make(chan struct{})}
	go func() {
		p.outcome = command.Wait()
		close(p.done)
	}()
	return p, nil
}

// Pid returns the process id.
func (p *nodeProcess) Pid() int { return p.command.Process.Pid }

// Done returns a channel that is closed when the process has exited.
func (p *nodeProcess) Done() <-chan struct{} { return p.done }

// Outcome returns how the process exited, after Done: "exit status 1", "signal: killed"; "" for exit status 0.
func (p *nodeProcess) Outcome() string {
	if p.outcome == nil {
		return ""
	}
	return p.outcome.Error()
}

// Stop terminates the process and waits for it; after patience it kills it.
func (p *nodeProcess) Stop(patience time.Duration) error {
	asked := errors.Join(p.stdin.Close(), p.command.Process.Signal(syscall.SIGTERM))
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-p.done:
		return nil
	case <-timer.C:
	}
	if err := p.command.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return errors.Join(fmt.Errorf("kill %s: %w", p.Name, err), asked)
	}
	<-p.done
	return fmt.Errorf("%s did not stop within %s and was killed", p.Name, patience)
}
