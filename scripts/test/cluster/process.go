package cluster

import (
	"os/exec"
	"time"
)

// Child returns a command whose process ends with this one, like that of a node.
func Child(program string, arguments ...string) *exec.Cmd {
	command := exec.Command(program, arguments...)
	command.SysProcAttr = attributes()
	return command
}

// CPUTimeOf returns the processor time that a process has used.
func CPUTimeOf(pid int) (time.Duration, error) { return cpuTime(pid) }

// ResidentBytesOf returns the resident memory of a process.
func ResidentBytesOf(pid int) (uint64, error) { return residentBytes(pid) }

// PrivateBytesOf returns the resident memory of a process without the pages of files, such as those of its program.
func PrivateBytesOf(pid int) (uint64, error) { return privateBytes(pid) }
