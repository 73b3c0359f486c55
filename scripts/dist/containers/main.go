//go:build linux

package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// patience bounds each wait for a condition.
const patience = 3 * time.Minute

var programs = map[string][]string{
	"chart":   {"helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager", "weed", "curl"},
	"compose": {"docker-compose"},
}

func main() {
	binary := flag.String("nexus", "bin/nexus", "the binary, built without cgo")
	only := flag.String("only", "", `"chart" or "compose" (default: both)`)
	crd := flag.String("servicemonitor-crd", "", "prometheus-operator's CRD of ServiceMonitors; without it the ServiceMonitor is not checked")
	inside := flag.String("inside", "", "internal: the work directory, in the new namespaces")
	spec := flag.String("container", "", "internal: become this container")
	flag.Parse()
	require(*spec+*inside == "" || os.Getpid() == 1, "-inside and -container need namespaces of their own")
	switch {
	case *spec != "":
		becomeContainer(*spec)
	case *inside == "":
		os.Exit(isolate(*only))
	}
	check(os.Chmod(*inside, 0o755))
	h := &host{work: *inside, image: readImage(must(filepath.Abs(*binary)))}
	h.startNetwork()
	if *only != "compose" {
		checkChart(h, *crd)
	}
	if *only != "chart" {
		checkCompose(h)
	}
	fmt.Println("passed. Not run: a kubelet, a scheduler, a container runtime, a storage driver")
}

// isolate runs this program again in new namespaces. When that process ends, the kernel ends all that it started.
func isolate(only string) (status int) {
	require(os.Geteuid() == 0, "namespaces and mounts need root")
	require(only == "" || programs[only] != nil, "-only must be chart or compose")
	needed := []string{"ip", "unshare", "nsenter"}
	for part, names := range programs {
		if only == "" || only == part {
			needed = append(needed, names...)
		}
	}
	for _, name := range needed {
		must(exec.LookPath(name))
	}
	work := must(os.MkdirTemp("", "nexus-containers-"))
	arguments := []string{"--net", "--mount", "--pid", "--mount-proc", "--kill-child", must(os.Executable()), "-inside", work}
	inner := exec.Command("unshare", append(arguments, os.Args[1:]...)...)
	inner.Stdout, inner.Stderr = os.Stdout, os.Stderr
	inner.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runtime.LockOSThread() // the signal comes when the thread ends
	if err := inner.Run(); err != nil {
		fmt.Fprintf(os.Stderr, "%v; the logs and volumes are in %s\n", err, work)
		return 1
	}
	check(os.RemoveAll(work))
	return 0
}

// require ends the program unless a condition holds.
func require(ok bool, format string, arguments ...any) {
	if !ok {
		fmt.Fprintf(os.Stderr, "FAIL: "+format+"\n", arguments...)
		os.Exit(1)
	}
}

func check(err error) { require(err == nil, "%v", err) }

func must[T any](value T, err error) T {
	check(err)
	return value
}

// await repeats attempt until it succeeds.
func await(what string, attempt func() error) {
	deadline := time.Now().Add(patience)
	for every := time.Tick(200 * time.Millisecond); ; <-every {
		err := attempt()
		if err == nil {
			return
		}
		require(time.Now().Before(deadline), "waiting for %s: %v", what, err)
	}
}

// expect returns an error unless a condition holds.
func expect(ok bool, format string, arguments ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, arguments...)
}

// output runs a command and returns its standard output. The error contains what the command wrote.
func output(command *exec.Cmd) (string, error) {
	var out, notes bytes.Buffer
	command.Stdout, command.Stderr = &out, &notes
	if err := command.Run(); err != nil {
		return out.String(), errors.New(strings.Join(command.Args, " ") + ": " + err.Error() + "\n" + out.String() + notes.String())
	}
	return out.String(), nil
}

func run(name string, arguments ...string) string {
	return must(output(exec.Command(name, arguments...)))
}

// step runs a part of a scenario and prints its time.
func step(title string, do func()) {
	began := time.Now()
	fmt.Printf("== %s\n", title)
	do()
	fmt.Printf("   ok, %.0f s\n", time.Since(began).Seconds())
}
