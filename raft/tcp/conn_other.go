//go:build !linux

package tcp

import "net"

func adopt(plain net.Conn) (net.Conn, error) { return plain, nil }

// PeerClosed reports false, since only Linux tells of a close before all that precedes it has been read.
func PeerClosed(net.Conn) bool { return false }
