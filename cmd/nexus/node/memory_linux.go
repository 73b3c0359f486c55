package node

import (
	"bufio"
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// machineMemory returns the memory available to this process in bytes: the machine's, or the limit of its control
// group. 0 means unknown.
func machineMemory() int64 { return memoryUnder("/") }

// memoryUnder is machineMemory with another root directory, for tests.
func memoryUnder(root string) int64 {
	least := totalMemory(filepath.Join(root, "proc/meminfo"))
	for _, path := range groupLimits(root) {
		if found := groupLimit(path); found > 0 && (least == 0 || found < least) {
			least = found
		}
	}
	return least
}

// groupLimits returns the files that may limit this process: those of its control group and of all groups above it. In
// a container, its own group is the root.
func groupLimits(root string) []string {
	mount := filepath.Join(root, "sys/fs/cgroup")
	paths := []string{filepath.Join(mount, "memory.max"), filepath.Join(mount, "memory/memory.limit_in_bytes")}
	content, err := os.ReadFile(filepath.Join(root, "proc/self/cgroup"))
	if err != nil {
		return paths
	}
	for line := range strings.Lines(string(content)) { // number:controllers:path; version 2 has no controllers
		parts := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(parts) != 3 {
			continue
		}
		in, file := mount, "memory.max"
		switch {
		case slices.Contains(strings.Split(parts[1], ","), "memory"):
			in = filepath.Join(mount, "memory")
			file = "memory.limit_in_bytes"
		case parts[1] != "":
			continue
		}
		for group := filepath.Clean("/" + parts[2]); group != "/"; group = filepath.Dir(group) {
			paths = append(paths, filepath.Join(in, group, file))
		}
	}
	return paths
}

// totalMemory reads the line "MemTotal: 12345 kB".
func totalMemory(path string) int64 {
	content, err := os.ReadFile(path)
	if err != nil {
		return 0
	}
	for lines := bufio.NewScanner(bytes.NewReader(content)); lines.Scan(); {
		if fields := strings.Fields(lines.Text()); len(fields) == 3 && fields[0] == "MemTotal:" {
			kib, err := strconv.ParseInt(fields[1], 10, 64)
			if err != nil {
				return 0
			}
			return kib << 10
		}
	}
	return 0
}

// groupLimit returns a control group's limit, 0 if there is none ("max", or no such file).
func groupLimit(path string) int64 {
	content, err := os.ReadFile(path)
	if err != nil {
		return 0
	}
	limit, err := strconv.ParseInt(strings.TrimSpace(string(content)), 10, 64)
	if err != nil {
		return 0
	}
	return limit
}
