package meter

import (
	"os"
	"strings"
)

// bootID returns the kernel's identifier for the current boot, or "" if it is unavailable. Data written to a
// memory-mapped file survives a crash of the process, but possibly not a reboot.
func bootID() string {
	raw, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(raw))
}
