package simulation

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/types"
)

// An aged database may cost twice as much as a fresh copy, and this much more.
const memorySlack, diskSlack, quotaSlack = 1 << 20, 1 << 20, 4 << 10

// unloadDelay is how long a replaced database stays in memory: five seconds, and then until the next log entry, which an idle leader writes every ten.
const unloadDelay = 15 * time.Second

var residentBytes = regexp.MustCompile(`(?m)^nexus_resident_bytes (\S+)`)

// costs returns the memory and the disk space that a node's databases take.
func costs(w *world, c *cell) (memory, disk int) {
	h := c.hosts[0]
	found := residentBytes.FindSubmatch(w.call(h, c.ownKey, "GET /metrics", nil).Body)
	if found == nil {
		w.fail("ageing", "%s has no metrics", h)
	}
	tables := map[string]int{} // a snapshot has links to them
	eachFile(w, filepath.Join(h.Dir, "machine"), func(path string, content []byte) { tables[filepath.Base(path)] = len(content) })
	for _, size := range tables {
		disk += size
	}
	return int(decode[float64](w, found[1])), disk
}

func eachFile(w *world, dir string, visit func(path string, content []byte)) {
	synctest.Wait()
	w.check(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		visit(path, content)
		return err
	}))
}

// checkAgeing compares a cell with one that is restored from a new backup, and its tenants with copies. All have just been read.
func checkAgeing(s step, c *cell) {
	tenants := filter(s.tenantsIn(c), (*tenant).works)
	if len(tenants) == 0 {
		return
	}
	memory, _ := costs(s.world, c)
	unread := 0 // of the tenants that the model has given up or cannot read: they may be in memory here, but not in the copy
	for _, other := range decode[types.Top](s.world, s.call(c.hosts[0], c.ownKey, "GET /admin/top", nil).Body).Tenants {
		if !slices.ContainsFunc(slices.Concat(tenants, s.copies), func(t *tenant) bool { return t.ID == other.ID }) {
			unread += int(other.StorageBytes)
		}
	}
	if s.churned {
		s.at(c.hosts...).must("cluster", "erase")
	}
	_, disk := costs(s.world, c)
	b := createBackup(s, c, "full")
	fresh := openBeside(s, b, false)
	for _, t := range s.copies { // they are in the cell's memory too
		readLines(s.world, &tenant{Account: t.Account}, fresh.hosts[0])
	}
	freshMemory, freshDisk := costs(s.world, fresh)
	fresh.destroy()
	if s.exceedsAged(memory, freshMemory+unread, memorySlack) { // the last step may have replaced a database
		time.Sleep(unloadDelay)
		memory, _ = costs(s.world, c)
	}
	if s.exceedsAged(memory, freshMemory+unread, memorySlack) {
		s.fail("ageing", "the memory of %s is %d bytes, and that of a fresh copy %d", c, memory, freshMemory)
	}
	if s.exceedsAged(disk, freshDisk, diskSlack) {
		s.fail("erasure", "the store of %s has %d bytes, and that of a fresh copy %d", c, disk, freshDisk)
	}
	charged := func(t *tenant) uint64 {
		return decode[types.Usage](s.world, s.must("tenant", "usage", t.argument())).Storage.Used
	}
	for _, t := range b.active(s.world) {
		if aged, copied := charged(t), charged(copyTenant(s, b, t, s.unique("copy"))); s.exceedsAged(int(aged), int(copied), quotaSlack) {
			s.fail("ageing", "the quota of %s counts %d bytes, and that of a fresh copy %d", t, aged, copied)
		}
	}
}

// checkErasure checks that no node has data which was deleted more than a day ago.
func checkErasure(w *world) {
	if len(w.erased) == 0 {
		return
	}
	time.Sleep(time.Minute)
	checkErased(w)
}

// erase has the operator erase all that is deleted, in every cell.
func erase(s step) {
	s.repair()
	for _, c := range s.cells {
		s.at(c.hosts...).must("cluster", "erase")
	}
	checkErased(s.world)
}

func checkErased(w *world) {
	for _, h := range w.hosts() {
		eachFile(w, h.Dir, func(path string, content []byte) {
			kept := w.allow(setAside, strings.Contains(path, "/before-recovery-"))
			if !kept && slices.ContainsFunc(w.erased, func(text string) bool { return bytes.Contains(content, []byte(text[:32])) }) {
				w.fail("erasure", "%s has data that should be erased", path)
			}
		})
	}
	w.erased = nil
}
