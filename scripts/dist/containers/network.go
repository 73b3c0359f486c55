//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// All of these addresses exist only in this program's namespaces.
const (
	bridgeIP     = "10.244.0.1"
	serviceRange = "10.96.0.0/24"
	apiServiceIP = "10.96.0.1"
)

const dialTimeout = time.Second

// host is the one machine that all containers run on.
type host struct {
	work      string
	image     image
	sandboxes atomic.Int32
	names     atomic.Pointer[map[string]string] // what DNS answers: IP addresses by name, without the last dot
}

func ip(format string, arguments ...any) {
	run("ip", strings.Fields(fmt.Sprintf(format, arguments...))...)
}

func (h *host) startNetwork() {
	check(syscall.Mount("tmpfs", "/run", "tmpfs", 0, "")) // "ip netns" keeps its files there
	ip("link set lo up")
	ip("link add name pods type bridge")
	ip("link set pods address 02:00:00:00:00:01 up") // otherwise the address follows the ports
	ip("address add %s/16 dev pods", bridgeIP)
	ip("route add local %s dev lo", serviceRange)
	h.names.Store(&map[string]string{})
	go h.serveDNS(must(net.ListenPacket("udp", bridgeIP+":53")))
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", bridgeIP+":53")
	}}
}

// sandbox is a network namespace on the bridge, with a directory for its files.
type sandbox struct{ name, ip, dir string }

// newSandbox returns a sandbox with an address that no other has had.
func (h *host) newSandbox(hostname, search string) sandbox {
	number := h.sandboxes.Add(1)
	s := sandbox{name: fmt.Sprint("sandbox", number), ip: fmt.Sprintf("10.244.%d.%d", 1+number/200, 1+number%200)}
	s.dir = filepath.Join(h.work, fmt.Sprint(number, "-", hostname))
	check(os.Mkdir(s.dir, 0o755))
	check(os.WriteFile(filepath.Join(s.dir, "resolv.conf"), []byte("nameserver "+bridgeIP+"\n"+search), 0o644))
	ip("netns add %s", s.name)
	ip("link add name %[1]s type veth peer name eth0 netns %[1]s", s.name)
	ip("link set %s master pods up", s.name)
	ip("-n %s link set lo up", s.name)
	ip("-n %s link set eth0 up", s.name)
	ip("-n %s address add %s/16 dev eth0", s.name, s.ip)
	ip("-n %s route add default via %s", s.name, bridgeIP)
	return s
}

func (s sandbox) remove() {
	ip("link delete %s", s.name)
	ip("netns delete %s", s.name)
}

// forward relays each connection of an address to the one that pick returns, and closes it if that is "".
func forward(address string, pick func() string) {
	listener := must(net.Listen("tcp", address))
	go func() {
		for {
			go relay(must(listener.Accept()), pick())
		}
	}()
}

func relay(client net.Conn, target string) {
	defer client.Close()
	server, err := net.DialTimeout("tcp", target, dialTimeout)
	if err != nil {
		return
	}
	var copying sync.WaitGroup
	for _, ends := range [][2]net.Conn{{client, server}, {server, client}} {
		copying.Go(func() {
			_, _ = io.Copy(ends[0], ends[1]) // the ends see the error as a closed connection
			ends[0].Close()
		})
	}
	copying.Wait()
}
