package cli_test

import (
	"crypto/rand"
	"encoding/base64"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/reserve"
)

const (
	mib          = 1 << 20
	reserveBytes = 4 * mib
)

// smallDisk limits the size of a directory, in which links count once. Only the writes of the store and its snapshots fail.
type smallDisk struct {
	vfs.FS
	dir               string
	sizeBytes, credit atomic.Int64 // credit may be written before the directory is measured again
	refused           atomic.Bool
	noCompactions     atomic.Bool
}

func (d *smallDisk) usedBytes() (sum int64) {
	seen := map[uint64]bool{}
	_ = filepath.Walk(d.dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() && !seen[info.Sys().(*syscall.Stat_t).Ino] {
			seen[info.Sys().(*syscall.Stat_t).Ino] = true
			sum += info.Size()
		}
		return nil // a file may go while the node runs
	})
	return sum
}

func (d *smallDisk) freeBytes() uint64 { return uint64(max(0, d.sizeBytes.Load()-d.usedBytes())) }

func (d *smallDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: d.freeBytes(), TotalBytes: uint64(d.sizeBytes.Load()), UsedBytes: uint64(d.usedBytes())}, nil
}

func (d *smallDisk) leave(freeBytes int64) {
	d.sizeBytes.Store(d.usedBytes() + freeBytes)
	d.credit.Store(0)
}

func (d *smallDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category == "pebble-compaction" && d.noCompactions.Load() {
		return nil, syscall.ENOSPC
	}
	file, err := d.FS.Create(name, category)
	return smallDiskFile{file, d}, err
}

type smallDiskFile struct {
	vfs.File
	disk *smallDisk
}

func (f smallDiskFile) Write(p []byte) (int, error) {
	if d := f.disk; d.credit.Add(-int64(len(p))) < 0 {
		left := int64(d.freeBytes()) - int64(len(p))
		if d.credit.Store(min(left, 128<<10)); left < 0 {
			d.refused.Store(true)
			return 0, syscall.ENOSPC
		}
	}
	return f.File.Write(p)
}

// startFilled returns a node with 48 MB in its store and snapshot, and nothing else to give up. It runs on the real clock: writers
// hold locks while they wait for room, which would stop virtual time.
func startFilled(t *testing.T) (service, *apitest.Node, *smallDisk) {
	t.Parallel()
	s := start(t, 1, apitest.Options{Unaudited: true, DigestEvery: 200 * time.Millisecond, Settings: func(_ string, c *config.Config) {
		c.DiskReserve, c.ErasureDeadline = reserveBytes, 24*time.Hour
	}})
	n := s.Nodes[0]
	n.Stop(t)
	must(t, os.WriteFile(filepath.Join(n.Dir, "cache"), nil, 0o600)) // no images
	disk := &smallDisk{FS: vfs.Default, dir: n.Dir}
	disk.leave(1 << 30)
	n.Store, n.FreeBytes = fsm.StoreOptions{}.WithFS(disk), disk.freeBytes
	n.Restart(t)
	for random, i := make([]byte, 600_000), 0; i < 60; i++ {
		_, _ = rand.Read(random)
		body := `{"query":"UNWIND range(0, 19) AS i CREATE (:Document {text: substring($t, i * 40000, 40000)})","parameters":{"t":"`
		if answer := n.Do("POST", "/cypher", s.key, body+base64.StdEncoding.EncodeToString(random)+`"}}`); answer.Code != http.StatusOK {
			t.Fatal(answer.Body)
		}
	}
	s.run("MATCH (d) WITH d LIMIT 1 SET d.first = true")
	apitest.WaitFor(t, "an empty log", func() bool { return s.erasure("POST").Done })
	return s, n, disk
}

const deleteAThird = "MATCH (d:Document) WHERE id(d) % 3 = 0 DELETE d"

func hurry() bool { return true }

func (s service) wantRecovery(n *apitest.Node, disk *smallDisk) {
	s.t.Helper()
	apitest.WaitFor(s.t, "the room of the deleted data", func() bool {
		return disk.usedBytes() < 36*mib+reserveBytes && n.Reserve.State() == reserve.OK
	})
	apitest.WaitFor(s.t, "a write", func() bool { return n.Do("POST", "/cypher", s.key, `{"query":"CREATE ()"}`).Code == http.StatusOK })
	apitest.WaitFor(s.t, "a complete snapshot", func() bool {
		list, err := n.Machine.Snapshots().List()
		must(s.t, err)
		_, stream, err := n.Machine.Snapshots().Open(list[0].ID)
		if err == nil {
			defer stream.Close()
			_, err = io.Copy(io.Discard, stream)
		}
		return err == nil
	})
	n.Stop(s.t)
	n.Restart(s.t)
	if answer := s.run("MATCH (d:Document) RETURN count(d)"); !strings.Contains(answer, "[[800]]") {
		s.t.Errorf("the documents: %s", answer)
	}
}

// The store rewrites 32 MB, of which the snapshot pins the originals, with a third of that free.
func TestSpace_DeletesFreeAShortDisk(t *testing.T) {
	for _, name := range []string{"running", "restarted"} {
		t.Run(name, func(t *testing.T) {
			s, n, disk := startFilled(t)
			apitest.WaitFor(t, "growth to be refused, for the room of a compaction", func() bool {
				_, neededBytes, err := n.Machine.Reclaimer().Measure() // tables have 2 or 4 MB, by when they were compacted
				must(t, err)
				disk.leave(min(6*mib, (reserveBytes+int64(neededBytes))/2))
				return n.Raft.CheckDisks() != nil
			})
			if s.run(deleteAThird); name == "restarted" {
				n.Stop(t)
				n.Restart(t)
			}
			if s.wantRecovery(n, disk); disk.refused.Load() {
				t.Error("the disk was full")
			}
		})
	}
}

func TestSpace_ANodeGetsOutOfAFullDisk(t *testing.T) {
	s, n, disk := startFilled(t)
	s.run(deleteAThird)
	must(t, n.Machine.Reclaimer().PurgeStore(t.Context(), hurry))
	disk.leave(-2 * reserveBytes) // the ballast does not help
	if s.wantRecovery(n, disk); !disk.refused.Load() {
		t.Error("the disk was never full")
	}
}

func TestSpace_ANodeStartsOnAFullDisk(t *testing.T) {
	for _, filler := range []string{"pinned tables", "an unfinished compaction"} {
		t.Run(filler, func(t *testing.T) {
			s, n, disk := startFilled(t)
			// After a compaction that finishes, the start frees so much that the node need not purge what is left.
			disk.noCompactions.Store(filler == "an unfinished compaction")
			if s.run(deleteAThird); filler == "pinned tables" {
				must(t, n.Machine.Reclaimer().PurgeStore(t.Context(), hurry))
				n.Stop(t)
			} else {
				n.Stop(t)
				must(t, os.WriteFile(filepath.Join(n.MachineDir(), "store-1", "009999.sst"), make([]byte, 8*mib), 0o600))
			}
			disk.noCompactions.Store(false)
			disk.leave(0)
			n.Restart(t)
			s.wantRecovery(n, disk)
		})
	}
}

func TestSpace_OverwritesStopBeforeTheyCostTheQuorum(t *testing.T) {
	inVirtualTime(t, 3, apitest.Options{}, func(t *testing.T, s service) {
		s.run("CREATE (:Person {text: 'aaaa'})")
		s.Follower(t).SetDisk(t, reserve.Low)
		apitest.WaitFor(t, "the leader to notice", func() bool { return s.Leader(t).Raft.CheckDisks() != nil })
		s.run("MATCH (p:Person) SET p.text = 'cccc'") // the other two are a quorum
		s.Leader(t).SetDisk(t, reserve.Low)
		answer := s.Leader(t).Do("POST", "/cypher", s.key, `{"query":"MATCH (p:Person) SET p.text = 'bbb'"}`)
		if answer.Code != http.StatusServiceUnavailable || !strings.Contains(answer.Body.String(), "short of disk space") {
			t.Errorf("an overwrite gets %d %s", answer.Code, answer.Body)
		}
		s.run(deletePersons)
	})
}

func TestSpace_EventsDoNotFillAShortDisk(t *testing.T) {
	inVirtualTime(t, 3, apitest.Options{}, func(t *testing.T, s service) {
		s.run("CREATE (:Person {text: 'aaaa'})")
		s.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
		s.Follower(t).SetDisk(t, reserve.Low)
		apitest.WaitFor(t, "the leader to notice", func() bool { return s.Leader(t).Raft.CheckDisks() != nil })
		if answer := s.Leader(t).Do("POST", "/cypher", s.key, `{"query":"MATCH (p:Person) SET p.text = 'bbbb'"}`); answer.Code != http.StatusServiceUnavailable {
			t.Errorf("an overwrite gets %d %s", answer.Code, answer.Body)
		}
		s.run(deletePersons)
		s.run("ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment")
	})
}

func TestSpace_AShortDiskKeepsTheLogThatAMemberLacks(t *testing.T) {
	inVirtualTime(t, 3, apitest.Options{}, func(t *testing.T, s service) {
		leader, slow := s.Leader(t), s.Follower(t)
		apitest.WaitFor(t, "a survey", func() bool { return leader.Raft.Surveyed().FailuresTolerated == 1 })
		defer slow.Gate.Hold()()
		for range 40 {
			s.run("CREATE ()")
		}
		leader.SetDisk(t, reserve.Low)
		must(t, leader.Raft.Compactor().Compact())
		if first, err := leader.Raft.FirstIndex(); err != nil || first > slow.Machine.Applied() {
			t.Errorf("the log begins at %d (%v), and a member is at %d", first, err, slow.Machine.Applied())
		}
	})
}
