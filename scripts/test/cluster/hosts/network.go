package hosts

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	packetBytes = 16 << 10
	// maxDelayed bounds the packets that wait on a link. More are dropped, as a router does.
	maxDelayed = 4096
	// Places in a packet of IPv4.
	protocolAt, lastOfDestinationAt, leastHeaderBytes = 9, 19, 20
)

// Host is the number of a host. 0 is the test itself.
type Host int

// IP returns the host's address, in a range that is reserved for tests.
func (h Host) IP() string { return fmt.Sprintf("198.18.0.%d", h+1) }

// Command returns a command line that runs the given one on the host.
func (h Host) Command(command ...string) []string {
	if h == 0 {
		return command
	}
	return append([]string{"ip", "netns", "exec", h.name()}, command...)
}

func (h Host) name() string { return "host" + strconv.Itoa(int(h)) }

// Fault is what happens to packets in one direction. The zero value lets them pass.
type Fault struct {
	// Drop drops all. DropPort drops TCP to one port only, so that connections that the other host opens still work.
	Drop     bool
	DropPort uint16
	Delay    time.Duration
}

func (f *Fault) drops(packet []byte) bool {
	portAt := int(packet[0]&0xf)*4 + 2
	return f.Drop || packet[protocolAt] == syscall.IPPROTO_TCP && len(packet) >= portAt+2 && binary.BigEndian.Uint16(packet[portAt:]) == f.DropPort
}

// Network connects hosts. It routes in this process, so faults need no module of the kernel. It is safe for concurrent use.
type Network struct {
	devices []*os.File // by host
	links   [][]link   // by sender and receiver
	running sync.WaitGroup
}

type link struct {
	fault   atomic.Pointer[Fault]
	delayed chan delayed
}

type delayed struct {
	packet []byte
	due    time.Time
}

// NewNetwork makes the hosts 1 to count.
func NewNetwork(count int) (*Network, error) {
	if !inside() {
		return nil, errOutside
	}
	n := &Network{}
	for h := range Host(count + 1) {
		if err := n.connect(h); err != nil {
			return nil, errors.Join(err, n.Close())
		}
		n.links = append(n.links, make([]link, count+1))
	}
	n.Heal()
	for from, device := range n.devices {
		n.running.Go(func() { n.route(device, n.links[from]) })
	}
	return n, nil
}

func (n *Network) connect(h Host) error {
	device, err := openDevice(h.name())
	if err != nil {
		return err
	}
	n.devices = append(n.devices, device)
	if h != 0 {
		err = errors.Join(run("ip", "netns", "add", h.name()), run("ip", "link", "set", h.name(), "netns", h.name()))
	}
	return errors.Join(err,
		run(h.Command("ip", "link", "set", "lo", "up")...),
		run(h.Command("ip", "address", "add", h.IP()+"/24", "dev", h.name())...),
		run(h.Command("ip", "link", "set", h.name(), "mtu", strconv.Itoa(packetBytes), "up")...))
}

// Break sets the fault of the packets from one host to another.
func (n *Network) Break(from, to Host, fault Fault) { n.links[from][to].fault.Store(&fault) }

// Heal ends all faults.
func (n *Network) Heal() {
	for _, links := range n.links {
		for to := range links {
			links[to].fault.Store(&Fault{})
		}
	}
}

// Close removes the devices.
func (n *Network) Close() (err error) {
	for _, device := range n.devices {
		err = errors.Join(err, device.Close())
	}
	n.running.Wait()
	return err
}

// route passes on what one host sends, until its device is closed. A packet that cannot be written is lost.
func (n *Network) route(device *os.File, links []link) {
	for to := range links {
		links[to].delayed = make(chan delayed, maxDelayed)
		defer close(links[to].delayed)
		n.running.Go(func() {
			for d := range links[to].delayed {
				time.Sleep(time.Until(d.due))
				_, _ = n.devices[to].Write(d.packet)
			}
		})
	}
	for buffer := make([]byte, packetBytes); ; {
		size, err := device.Read(buffer)
		if err != nil {
			return
		}
		packet, to := buffer[:size], int(buffer[lastOfDestinationAt])-1
		if size < leastHeaderBytes || packet[0]>>4 != 4 || to < 0 || to >= len(links) {
			continue
		}
		switch fault := links[to].fault.Load(); {
		case fault.drops(packet):
		case fault.Delay == 0:
			_, _ = n.devices[to].Write(packet)
		case len(links[to].delayed) < maxDelayed:
			links[to].delayed <- delayed{bytes.Clone(packet), time.Now().Add(fault.Delay)}
		}
	}
}
