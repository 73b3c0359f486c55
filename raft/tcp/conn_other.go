//go:build !linux

package tcp

import "net"

func adopt(plain net.Conn, _ *cohort) (net.Conn, error) { return plain, nil }
