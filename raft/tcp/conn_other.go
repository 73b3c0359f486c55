//go:build !linux

package tcp

import "net"

func adopt(plain net.Conn) (net.Conn, error) { return plain, nil }
