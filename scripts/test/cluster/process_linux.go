package cluster

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// attributes makes the kernel kill the process when this one dies, so that nothing is left running.
func attributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

// cpuTime reads the CPU-time clock of a process, which has nanoseconds where /proc has hundredths of a second. The
// clock's id is computed like in clock_getcpuclockid(3).
func cpuTime(pid int) (time.Duration, error) {
	const wholeProcess, scheduled = 3, 2
	var used unix.Timespec
	if err := unix.ClockGettime(int32(^pid)<<wholeProcess|scheduled, &used); err != nil {
		return 0, fmt.Errorf("read processor time: %w", err)
	}
	return time.Duration(used.Nano()), nil
}

// residentBytes reads the resident memory of a process: the second field of statm, in pages.
func residentBytes(pid int) (uint64, error) {
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0, fmt.Errorf("read memory: %w", err)
	}
	fields := bytes.Fields(content)
	if len(fields) < 2 {
		return 0, fmt.Errorf("read memory: %q", content)
	}
	pages, err := strconv.ParseUint(string(fields[1]), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("read memory: %w", err)
	}
	return pages * uint64(os.Getpagesize()), nil
}

// privateBytes reads the line "RssAnon: 12345 kB" in the status of a process.
func privateBytes(pid int) (uint64, error) {
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, fmt.Errorf("read memory: %w", err)
	}
	for line := range bytes.Lines(content) {
		fields := bytes.Fields(line)
		if len(fields) < 2 || string(fields[0]) != "RssAnon:" {
			continue
		}
		kib, err := strconv.ParseUint(string(fields[1]), 10, 64)
		if err != nil {
			return 0, fmt.Errorf("read memory: %w", err)
		}
		return kib << 10, nil
	}
	return 0, fmt.Errorf("read memory: no RssAnon in %q", content)
}
