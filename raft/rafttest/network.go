// Package rafttest gives tests ports on loopback, and gossip without sockets for nodes in virtual time. No product code imports it.
package rafttest

import (
	"bytes"
	"context"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/hivellm/nexus/raft/gossip"
	"github.com/hivellm/nexus/raft/peer"
)

// GossipLinger bounds how long the probes of a stopped member go on: memberlist does not wait for them.
const GossipLinger = 20 * time.Second

// queuedPackets is the receive buffer of a member. Further packets are dropped, as by UDP.
const queuedPackets = 64

// GossipNetwork delivers packets between its transports. The zero value is empty.
type GossipNetwork struct {
	members sync.Map // *transport by address
}

// Transport returns the transport of the member at the listener's address, which must be IP:port. Streams use the listener and
// dial. A packet is dropped unless reaches accepts its address.
func (n *GossipNetwork) Transport(listener net.Listener, dial peer.Dial, reaches func(address string) bool) gossip.Transport {
	t := &transport{
		network: n, listener: listener, dial: dial, reaches: reaches, address: netip.MustParseAddrPort(listener.Addr().String()),
		packets: make(chan *memberlist.Packet, queuedPackets), streams: make(chan net.Conn), closed: make(chan struct{}),
	}
	n.members.Store(t.address.String(), t)
	t.accepting.Go(t.accept)
	return t
}

// transport implements memberlist.Transport.
type transport struct {
	network   *GossipNetwork
	address   netip.AddrPort
	listener  net.Listener
	dial      peer.Dial
	reaches   func(address string) bool
	packets   chan *memberlist.Packet
	streams   chan net.Conn
	closed    chan struct{}
	accepting sync.WaitGroup
}

func (t *transport) accept() {
	for {
		stream, err := t.listener.Accept()
		if err != nil {
			return
		}
		select {
		case t.streams <- stream:
		case <-t.closed:
			_ = stream.Close()
		}
	}
}

func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return t.address.Addr().AsSlice(), int(t.address.Port()), nil
}

func (t *transport) WriteTo(data []byte, address string) (time.Time, error) {
	if to, listens := t.network.members.Load(address); listens && t.reaches(address) {
		select {
		case to.(*transport).packets <- &memberlist.Packet{Buf: bytes.Clone(data), From: t.listener.Addr(), Timestamp: time.Now()}:
		default:
		}
	}
	return time.Now(), nil
}

func (t *transport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return t.dial(ctx, "tcp", address)
}

func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *transport) StreamCh() <-chan net.Conn           { return t.streams }

func (t *transport) Shutdown() error {
	if !t.network.members.CompareAndDelete(t.address.String(), t) {
		return nil
	}
	close(t.closed)
	defer t.accepting.Wait()
	return t.listener.Close()
}
