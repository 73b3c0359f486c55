package hosts

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

const (
	// envOutside is set by Enter, to the namespaces that it has left.
	envOutside = "NEXUS_OUTSIDE"
	tunPath    = "/dev/net/tun"
)

// Enter reports whether the test runs in private namespaces. If not, it calls prepare and runs the whole test again in a
// process that does; the caller must then return.
func Enter(t *testing.T, prepare func()) bool {
	t.Helper()
	if inside() {
		if err := errors.Join(run("mount", "-t", "tmpfs", "tmpfs", "/run"), run("ip", "link", "set", "lo", "up")); err != nil {
			t.Fatal(err)
		}
		return true
	}
	trial := exec.Command("ip", "link")
	trial.SysProcAttr = private()
	_, noDevice := os.Stat(tunPath)
	if err := errors.Join(noDevice, trial.Run()); err != nil {
		fmt.Printf("SKIPPED %s: hosts need root on Linux, iproute2 and %s: %v\n", t.Name(), tunPath, err)
		t.SkipNow()
	}
	prepare()
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", "^"+regexp.QuoteMeta(t.Name())+"$")
	again.Env, again.SysProcAttr = append(os.Environ(), envOutside+"="+namespace("net")+namespace("mnt")), private()
	again.Stdout, again.Stderr = os.Stdout, os.Stderr
	if err := again.Run(); err != nil {
		t.Fatalf("in private namespaces: %v", err)
	}
	return false
}

func inside() bool {
	left := os.Getenv(envOutside)
	return left != "" && !strings.Contains(left, namespace("net")) && !strings.Contains(left, namespace("mnt"))
}

// namespace returns the name of one of this process's namespaces, "" if it is unknown.
func namespace(kind string) string {
	name, _ := os.Readlink("/proc/self/ns/" + kind)
	return name
}

var errOutside = errors.New("hosts are made only after Enter")

// run runs a command that changes networks or mounts.
func run(command ...string) error {
	if !inside() {
		return errOutside
	}
	if out, err := exec.Command(command[0], command[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(command, " "), err, out)
	}
	return nil
}
