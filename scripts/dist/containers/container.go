//go:build linux

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// image is what scripts/dist/Dockerfile builds.
type image struct {
	binary          string
	entrypoint, cmd []string
	user, group     int
}

func readImage(binary string) image {
	made := image{binary: binary}
	for line := range strings.Lines(string(must(os.ReadFile("scripts/dist/Dockerfile")))) {
		switch instruction, rest, _ := strings.Cut(line, " "); instruction {
		case "ENTRYPOINT":
			check(json.Unmarshal([]byte(rest), &made.entrypoint))
		case "CMD":
			check(json.Unmarshal([]byte(rest), &made.cmd))
		case "USER":
			must(fmt.Sscanf(rest, "%d:%d", &made.user, &made.group))
		}
	}
	return made
}

// commandLine combines an entry point and arguments with those of the image, as Kubernetes and Docker do.
func (i image) commandLine(entrypoint, arguments []string) []string {
	if entrypoint == nil {
		if entrypoint = i.entrypoint; arguments == nil {
			arguments = i.cmd
		}
	}
	return append(entrypoint[:len(entrypoint):len(entrypoint)], arguments...)
}

// container describes a process and what it sees.
type container struct {
	Root, Hostname string
	Args, Env      []string
	Mounts         []mount
	User, Group    int
	Groups         []int
	ReadOnlyRoot   bool
}

type mount struct {
	Source, Target string
	ReadOnly       bool
}

// command returns the command that runs a container in a sandbox, as process 1 of a PID namespace.
func (h *host) command(s sandbox, c container) *exec.Cmd {
	c.Root = must(os.MkdirTemp(s.dir, "root-"))
	check(os.Chmod(c.Root, 0o755))
	c.Env = append([]string{"PATH=/usr/bin", "HOSTNAME=" + c.Hostname}, c.Env...)
	c.Mounts = append([]mount{
		{h.image.binary, h.image.entrypoint[0], true}, {filepath.Join(s.dir, "resolv.conf"), "/etc/resolv.conf", true},
	}, c.Mounts...)
	check(os.WriteFile(c.Root+".json", must(json.Marshal(c)), 0o600))
	command := exec.Command("nsenter", "--net=/run/netns/"+s.name, must(os.Executable()), "-container", c.Root+".json")
	command.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS}
	return command
}

// becomeContainer sets up the new namespaces and replaces this process with the container's.
func becomeContainer(file string) {
	runtime.LockOSThread() // no_new_privs belongs to a thread
	var c container
	check(json.Unmarshal(must(os.ReadFile(file)), &c))
	check(syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""))
	check(syscall.Mount(c.Root, c.Root, "", syscall.MS_BIND, ""))
	readOnly := func(path string) {
		check(syscall.Mount("", path, "", syscall.MS_BIND|syscall.MS_REMOUNT|syscall.MS_RDONLY, ""))
	}
	for _, m := range append(c.Mounts, mount{"/dev/null", "/dev/null", false}) {
		target := filepath.Join(c.Root, m.Target)
		check(os.MkdirAll(filepath.Dir(target), 0o755))
		if must(os.Stat(m.Source)).IsDir() {
			check(os.MkdirAll(target, 0o755))
		} else {
			check(os.WriteFile(target, nil, 0o644))
		}
		check(syscall.Mount(m.Source, target, "", syscall.MS_BIND, ""))
		if m.ReadOnly {
			readOnly(target)
		}
	}
	check(os.Mkdir(filepath.Join(c.Root, "proc"), 0o755))
	check(syscall.Mount("proc", filepath.Join(c.Root, "proc"), "proc", 0, ""))
	if c.ReadOnlyRoot {
		readOnly(c.Root)
	}
	check(syscall.Sethostname([]byte(c.Hostname)))
	check(syscall.Chroot(c.Root))
	check(os.Chdir("/"))
	check(syscall.Setgroups(c.Groups))
	check(syscall.Setgid(c.Group))
	check(syscall.Setuid(c.User))
	check(unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	if !filepath.IsAbs(c.Args[0]) {
		c.Args[0] = "/usr/bin/" + c.Args[0]
	}
	check(syscall.Exec(c.Args[0], c.Args, c.Env))
}

// start starts a command whose output is appended to a file. The channel is closed when it has ended.
func start(command *exec.Cmd, logFile string) <-chan struct{} {
	log := must(os.OpenFile(logFile, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600))
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	check(command.Start())
	ended := make(chan struct{})
	go func() {
		_ = command.Wait() // callers read ProcessState
		close(ended)
	}()
	return ended
}
