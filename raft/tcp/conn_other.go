//go:build !linux

package tcp

import "net"

func adopt(plain net.Conn, err error) (net.Conn, error) { return plain, err }
