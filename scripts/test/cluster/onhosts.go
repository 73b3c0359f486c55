package cluster

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster/hosts"
)

const (
	// hostPort and PeerPort are the ports of every node that has a host of its own.
	hostPort = 15474
	PeerPort = hostPort + peerOffset
	// hostDiskBytes is the size of its disk.
	hostDiskBytes = 512 << 20
)

// OnHosts runs a check on a cluster whose nodes have a network namespace and a disk each, and speak TLS to clients. It must
// be all that its test does. It needs EnvFull and root.
func OnHosts(t *testing.T, options Options, check func(*Cluster)) {
	t.Helper()
	if !Full() {
		t.Skipf("checks on hosts run with %s=1 (make faults)", EnvFull)
	}
	build := func() { // outside, where modules can be fetched
		if _, err := Build(t.Context(), options.Variant); err != nil {
			t.Fatal(err)
		}
	}
	if hosts.Enter(t, build) {
		options.onHosts = true
		options.Env = append(slices.Clip(options.Env), "NEXUS_AUDIT_MAX_BYTES=32MiB")
		check(New(t, options))
	}
}

// moveTo puts a node on a host, and returns its peer address.
func (n *Node) moveTo(host hosts.Host) string {
	n.Host, n.HTTP = host, net.JoinHostPort(host.IP(), strconv.Itoa(hostPort))
	return net.JoinHostPort(host.IP(), strconv.Itoa(PeerPort))
}

// URL returns the node's address for clients.
func (n *Node) URL() string {
	if n.Host != 0 {
		return "https://" + n.HTTP
	}
	return "http://" + n.HTTP
}

// CAFile returns the path of the authority's certificate.
func (c *Cluster) CAFile() string { return filepath.Join(c.Dir, "ca.crt") }

// openHosts makes the network and the disks for the nodes' folders.
func (c *Cluster) openHosts() error {
	authority, err := os.ReadFile(c.CAFile())
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	c.web.Transport.(*http.Transport).TLSClientConfig = &tls.Config{RootCAs: roots}
	for _, n := range c.Nodes {
		if n.Disk, err = hosts.Mount(n.Dir, hostDiskBytes); err != nil {
			return err
		}
	}
	c.Network, err = hosts.NewNetwork(len(c.Nodes))
	return err
}

func (c *Cluster) closeHosts() (err error) {
	if c.Network == nil {
		return nil
	}
	for _, n := range c.Nodes {
		err = errors.Join(err, n.Disk.Unmount())
	}
	return errors.Join(err, c.Network.Close())
}

// SetClock sets how far the node's wall clock is ahead from its next start. The variant must be Clock.
func (n *Node) SetClock(ahead time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.env = append(slices.Clip(n.env), fmt.Sprintf("NEXUS_CLOCK_AHEAD=%d", ahead/time.Second))
}

// The change to package time: namespaces have no wall clock of their own.
const (
	clockRead   = "\tsec, nsec, mono := runtimeNow()\n"
	clockSource = `package time

import "syscall"

var secondsAhead = func() int64 {
	text, _ := syscall.Getenv("NEXUS_CLOCK_AHEAD")
	seconds, _ := atoi(text)
	return int64(seconds)
}()
`
)

// overlayClock adds the files of the Clock variant to an overlay.
func overlayClock(dir string, replace map[string]string) error {
	out, err := exec.Command("go", "list", "-f", "{{.Dir}}", "time").Output()
	if err != nil {
		return fmt.Errorf("find package time: %w", err)
	}
	home := strings.TrimSpace(string(out))
	source, err := os.ReadFile(filepath.Join(home, "time.go"))
	if err != nil || !bytes.Contains(source, []byte(clockRead)) {
		return errors.Join(errors.New("this release of Go reads the clock in another way: adapt clockRead"), err)
	}
	changed := strings.ReplaceAll(string(source), clockRead, clockRead+"\tsec += secondsAhead\n")
	for name, text := range map[string]string{"time.go": changed, "ahead.go": clockSource} {
		replace[filepath.Join(home, name)] = filepath.Join(dir, name)
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	return err
}
