//go:build linux

package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// restartDelay replaces the kubelet's growing back-off.
const restartDelay = 2 * time.Second

// pod is a Pod that runs on this machine.
type pod struct {
	*kubelet
	podManifest
	sandbox   sandbox
	volumes   map[string]string            // directories, by name
	projected map[string]map[string][]byte // the files of Secrets' volumes, by name
	input     *os.File                     // writes to the container's standard input, if it has one
	stdin     *os.File

	process  atomic.Pointer[exec.Cmd]
	restarts atomic.Int32
	crashed  atomic.Bool
	failing  atomic.Bool // its container is not restarted

	deleting sync.Once
	deleted  chan struct{}
	deadline time.Time // of the grace period; set before deleted is closed
}

func (p *pod) path() string { return core + "/pods/" + p.Metadata.Name }

func (p *pod) logFile() string { return filepath.Join(p.sandbox.dir, "log") }

func (p *pod) log() string {
	content, _ := os.ReadFile(p.logFile()) // missing until a container has started
	return string(content)
}

func (p *pod) terminate(grace time.Duration) {
	p.deleting.Do(func() {
		p.deadline = time.Now().Add(grace)
		close(p.deleted)
	})
}

// crash ends the pod as the loss of its machine would: without its hook and without SIGTERM.
func (p *pod) crash() {
	p.crashed.Store(true)
	check(p.process.Load().Process.Kill())
}

// exec runs a command with the environment and the mounts of the pod's container, like "kubectl exec".
func (p *pod) exec(arguments ...string) (string, error) {
	c := p.container(p.Spec.Containers[0])
	c.Args = arguments
	return output(p.command(p.sandbox, c))
}

func (p *pod) prepare() {
	require(len(p.Spec.Containers) == 1, "pod %s must have one container", p.Metadata.Name)
	p.sandbox = p.newSandbox(p.Metadata.Name, fmt.Sprintf("search %s svc.cluster.local cluster.local\noptions ndots:5\n", domain[1:]))
	hosts := fmt.Sprintf("127.0.0.1 localhost\n%s %[2]s.%s%s %[2]s\n", p.sandbox.ip, p.Metadata.Name, p.Spec.Subdomain, domain)
	check(os.WriteFile(filepath.Join(p.sandbox.dir, "hosts"), []byte(hosts), 0o644))
	p.projected = map[string]map[string][]byte{}
	p.mountVolumes()
	if p.Spec.Containers[0].Stdin {
		var err error
		p.stdin, p.input, err = os.Pipe()
		check(err)
	}
}

// run runs the containers until the Pod is deleted, and then completes the deletion.
func (p *pod) run() {
	p.report("Pending", false)
	for _, init := range p.Spec.InitContainers {
		for !p.gone() && !p.runContainer(init) {
			p.backOff()
		}
	}
	for !p.gone() {
		succeeded := p.runContainer(p.Spec.Containers[0])
		if p.Spec.RestartPolicy == "Never" {
			p.report(map[bool]string{true: "Succeeded", false: "Failed"}[succeeded], false)
			<-p.deleted
			break
		}
		p.report("Running", false)
		if p.failing.Load() {
			<-p.deleted
		}
		p.backOff()
	}
	p.sandbox.remove()
	check(p.api.call(http.MethodDelete, p.path(), object{"gracePeriodSeconds": 0, "preconditions": object{"uid": p.Metadata.UID}}, nil))
}

func (p *pod) gone() bool {
	select {
	case <-p.deleted:
		return true
	default:
		return p.crashed.Load()
	}
}

func (p *pod) backOff() {
	select {
	case <-p.deleted:
	case <-time.After(restartDelay):
		p.restarts.Add(1)
	}
}

// runContainer runs a container with its probes until it ends, and reports whether it succeeded.
func (p *pod) runContainer(m containerManifest) bool {
	command := p.command(p.sandbox, p.container(m))
	if m.Stdin {
		command.Stdin = p.stdin
	}
	ended := start(command, p.logFile())
	p.process.Store(command)
	probes := probes{pod: p, manifest: m, failures: map[*probeManifest]int{}}
	for second, every := 1, time.Tick(time.Second); ; second++ {
		select {
		case <-ended:
			return command.ProcessState.Success()
		case <-p.deleted:
			p.stop(m, command, ended)
			return command.ProcessState.Success()
		case <-every:
			if second%2 == 0 {
				p.syncSecrets()
			}
			probes.run(second)
		}
	}
}

// stop runs the preStop hook and sends SIGTERM. A container that outlasts the grace period, or fails, fails the check.
func (p *pod) stop(m containerManifest, command *exec.Cmd, ended <-chan struct{}) {
	if hook := m.Lifecycle.PreStop; hook != nil {
		require(hook.Sleep != nil, "the preStop hook of %s is not supported", m.Name)
		select {
		case <-ended:
		case <-time.After(time.Duration(hook.Sleep.Seconds) * time.Second):
		}
	}
	_ = command.Process.Signal(syscall.SIGTERM) // it may have ended
	select {
	case <-ended:
		require(command.ProcessState.Success() || p.crashed.Load() || p.failing.Load(), "%s ended with %s", p.Metadata.Name, command.ProcessState)
	case <-time.After(time.Until(p.deadline)):
		require(false, "%s did not stop within its grace period", p.Metadata.Name)
	}
}

// report writes the Pod's status.
func (p *pod) report(phase string, ready bool) {
	condition := object{"type": "Ready", "status": map[bool]string{true: "True", false: "False"}[ready], "lastTransitionTime": time.Now()}
	check(p.api.call(http.MethodPatch, p.path()+"/status", object{"status": object{
		"phase": phase, "podIP": p.sandbox.ip, "podIPs": []object{{"ip": p.sandbox.ip}}, "conditions": []object{condition},
	}}, nil))
}

// probes is the state of a running container's probes.
type probes struct {
	pod            *pod
	manifest       containerManifest
	started, ready bool
	failures       map[*probeManifest]int // in a row
}

// run runs the probes that are due. A failed startup or liveness probe fails the check instead of restarting the container.
func (s *probes) run(second int) {
	m := s.manifest
	vital := m.LivenessProbe
	if !s.started {
		vital = m.StartupProbe
	}
	passed, failed := s.probe(vital, second)
	require(!failed, "a startup or liveness probe of %s failed", s.pod.Metadata.Name)
	if passed && !s.started {
		s.started = true
		s.pod.report("Running", false)
	}
	if !s.started {
		return
	}
	if passed, failed := s.probe(m.ReadinessProbe, second); passed && !s.ready || failed && s.ready {
		s.ready = passed
		s.pod.report("Running", s.ready)
	}
}

// probe reports whether a probe was due and passed, or has reached its threshold of failures.
func (s *probes) probe(m *probeManifest, second int) (passed, failed bool) {
	if m == nil || second%m.PeriodSeconds != 0 {
		return false, false
	}
	for _, port := range s.manifest.Ports {
		if port.Name != m.HTTPGet.Port {
			continue
		}
		client := http.Client{Timeout: time.Duration(m.TimeoutSeconds) * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
		if response, err := client.Get(fmt.Sprint("http://", s.pod.sandbox.ip, ":", port.ContainerPort, m.HTTPGet.Path)); err == nil {
			response.Body.Close()
			passed = response.StatusCode < 400
		}
	}
	if s.failures[m]++; passed {
		s.failures[m] = 0
	}
	return passed, s.failures[m] >= m.FailureThreshold
}
