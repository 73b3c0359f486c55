//go:build !linux

package cluster

import (
	"errors"
	"syscall"
	"time"
)

// attributes cannot make the process end with its parent on other systems; Close ends it.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

func cpuTime(int) (time.Duration, error) {
	return 0, errors.New("the processor time of another process is available on Linux only")
}

func residentBytes(int) (uint64, error) {
	return 0, errors.New("the memory of another process is available on Linux only")
}

func privateBytes(pid int) (uint64, error) { return residentBytes(pid) }
