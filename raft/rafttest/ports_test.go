package rafttest

import (
	"net"
	"testing"
)

func TestReserve_IsForTheTestAlone(t *testing.T) {
	reserved := map[string]bool{}
	for range 100 {
		address := ReservePorts(t)
		reserved[address] = true
		for range 2 {
			listener, err := net.Listen("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			_ = listener.Close()
		}
	}
	// Without the reservation, about one of seventy would be among them.
	for range 2000 {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		_ = listener.Close()
		if reserved[listener.Addr().String()] {
			t.Fatalf("%s is reserved, and the system gave it to another socket", listener.Addr())
		}
	}
}
