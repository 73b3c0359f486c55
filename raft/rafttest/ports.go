package rafttest

import (
	"net"
	"testing"
)

// This file reserves ports on loopback for tests whose servers must know their address before they listen, or listen again
// after a restart. A port that was merely found free may be given to any other socket of the machine meanwhile.

// ReservePorts returns an address where nobody listens, and whose port the system gives to no other socket until the test ends. The
// test may listen there any number of times.
func ReservePorts(t testing.TB) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	// An accepted connection keeps the port in use. Go's listeners set SO_REUSEADDR, which lets them share it.
	keep := func(connection net.Conn, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = connection.Close() })
	}
	keep(net.Dial("tcp", listener.Addr().String()))
	keep(listener.Accept())
	return listener.Addr().String()
}
