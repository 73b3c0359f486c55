// Package tcp provides the TCP connections of a node's ports. They behave like those of package net, and cost less for small
// messages.
//
// Package net tells Go's scheduler before each read and write that it may block, although its sockets never do. That wakes
// the runtime's monitor thread, which gives the processor to another thread if a write takes long, as it does when the kernel
// runs the receiver first. On Linux these connections make the system calls directly, and wait in the runtime's poller as usual.
package tcp

import (
	"context"
	"net"
)

// Conn is a TCP connection.
type Conn interface {
	net.Conn
	CloseWrite() error
}

// Listen is net.Listen. What it accepts is a Conn.
func Listen(network, address string) (net.Listener, error) {
	plain, err := net.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return listener{plain}, nil
}

type listener struct{ net.Listener }

// Accept implements net.Listener.
func (l listener) Accept() (net.Conn, error) {
	plain, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return adopt(plain)
}

// Dial is DialContext of the zero net.Dialer, unless the context is of WithDialer.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return DialerOr(dialHost)(ctx, network, address)
}

func dialHost(ctx context.Context, network, address string) (net.Conn, error) {
	plain, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return adopt(plain)
}
