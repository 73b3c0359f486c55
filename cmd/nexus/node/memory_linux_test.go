package node

import (
	"os"
	"path/filepath"
	"testing"
)

// The limit of a service may be set on its own control group or on one above it.
func TestMemory_UsesTheLowestLimit(t *testing.T) {
	const total = "MemTotal:       16777216 kB\nMemFree: 1 kB\n"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"no group":            {map[string]string{}, 16 << 30},
		"a container":         {map[string]string{"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "2147483648\n"}, 2 << 30},
		"a service":           {map[string]string{"proc/self/cgroup": "0::/system.slice/nexus.service\n", "sys/fs/cgroup/system.slice/nexus.service/memory.max": "1073741824\n"}, 1 << 30},
		"a slice above it":    {map[string]string{"proc/self/cgroup": "0::/a/b/c\n", "sys/fs/cgroup/a/b/c/memory.max": "max\n", "sys/fs/cgroup/a/memory.max": "3221225472\n"}, 3 << 30},
		"version 1":           {map[string]string{"proc/self/cgroup": "3:cpu:/x\n5:blkio,memory:/a/b\n", "sys/fs/cgroup/memory/a/b/memory.limit_in_bytes": "1073741824\n"}, 1 << 30},
		"version 1, no limit": {map[string]string{"proc/self/cgroup": "5:memory:/a\n", "sys/fs/cgroup/memory/a/memory.limit_in_bytes": "9223372036854771712\n"}, 16 << 30},
	} {
		root := t.TempDir()
		c.files["proc/meminfo"] = total
		for path, content := range c.files {
			path = filepath.Join(root, path)
			if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := memoryUnder(root); got != c.want {
			t.Errorf("%s: got %d bytes, want %d", name, got, c.want)
		}
	}
}
