//go:build race

package tcp

import "syscall"

// The race detector learns from these calls that a message is sent before it is received.

func receive(fd uintptr, into []byte) (int, syscall.Errno) {
	return numbered(syscall.Read(int(fd), into))
}

func send(fd uintptr, data []byte) (int, syscall.Errno) {
	return numbered(syscall.Write(int(fd), data))
}

func numbered(n int, err error) (int, syscall.Errno) {
	errno, _ := err.(syscall.Errno)
	return n, errno
}
