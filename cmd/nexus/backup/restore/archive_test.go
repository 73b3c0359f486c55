package restore

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/tenancy"
)

// testTarget is a backup.target with a backup of one tenant. Three more were created at the seconds 1 to 3, each in a segment,
// and the cluster was idle until second 60.
type testTarget struct {
	*testCluster
	dir    string
	vault  Vault
	log    storage.Log
	key    storage.Key
	backup storage.Backup
}

func newTestTarget(t *testing.T) *testTarget {
	g := &testTarget{testCluster: newTestCluster(t), dir: t.TempDir()}
	//lint:ignore SA1019 Operators have such keys.
	identity, err := age.GenerateX25519Identity()
	mustSucceed(t, err)
	g.vault, err = NewVault(identity.String(), nil)
	mustSucceed(t, err)
	g.log.Store, err = storage.Open(g.dir, storage.Options{})
	mustSucceed(t, err)
	g.log.History = storage.History{ClusterID: g.machine.ClusterID()}
	g.key, err = g.log.NewKey(t.Context(), g.vault.Recipients())
	mustSucceed(t, err)
	g.addTenants(1)
	g.backup = storage.Backup{History: g.log.History, Time: g.now, Index: g.machine.Applied()}
	mustSucceed(t, g.log.Store.Put(t.Context(), g.backup.Name(), func(out io.Writer) error {
		return backup.Write(out, g.machine.StateMachine, tenancy.ID{}, func() time.Time { return g.now })
	}))
	for range 3 {
		g.now = g.now.Add(time.Second)
		g.addTenants(1)
		g.archive(g.machine.Applied(), g.machine.Applied())
	}
	mustSucceed(t, g.log.SetHead(t.Context(), storage.Head{From: 1, Index: g.machine.Applied(), Time: g.second(60)}))
	return g
}

func (g *testTarget) second(n time.Duration) time.Time { return g.backup.Time.Add(n * time.Second) }

func (g *testTarget) archive(first, last uint64) {
	var batch backup.Batch
	for _, entry := range g.entries[first-1 : last] {
		batch.Add(entry)
	}
	mustSucceed(g.t, g.log.Append(g.t.Context(), &batch, g.key))
}

func (g *testTarget) segments() []string {
	paths, err := filepath.Glob(filepath.Join(g.dir, "*", "*.nxs"))
	mustSucceed(g.t, err)
	return paths
}

func (g *testTarget) open(change func(*Source)) (*Image, error) {
	source := sourceAt(g.dir)
	source.Vault = g.vault
	if change != nil {
		change(&source)
	}
	return Open(g.t.Context(), source, g.t.TempDir())
}

func (g *testTarget) want(tenants int, second time.Duration, change func(*Source)) (warning string) {
	g.t.Helper()
	image, err := g.open(change)
	mustSucceed(g.t, err)
	if got := len(image.Registry().Tenants()); got != tenants || !image.Time.Equal(g.second(second)) {
		g.t.Errorf("got %d tenants after %v, want %d after %d s", got, image.Time.Sub(g.backup.Time), tenants, second)
	}
	mustSucceed(g.t, image.Close())
	return image.Warning
}

func (g *testTarget) refused(text string, change func(*Source)) {
	g.t.Helper()
	if _, err := g.open(change); err == nil || !strings.Contains(err.Error(), text) {
		g.t.Errorf("got %v, want %q", err, text)
	}
}

func TestOpen_ReplaysTheArchiveOfATarget(t *testing.T) {
	g := newTestTarget(t)
	file := filepath.Join(g.dir, g.backup.Name())
	g.want(4, 60, nil)
	g.want(3, 2, func(s *Source) { s.Moment = g.second(2) })
	g.want(4, 30, func(s *Source) { s.Moment = g.second(30) })
	g.want(1, 0, func(s *Source) { s.Path = file })
	g.want(2, 1, func(s *Source) { s.Path, s.Moment = file, g.second(1) })
	g.want(4, 60, func(s *Source) { s.Path, s.Archive = file, g.dir })
	g.refused("the archive ends at", func(s *Source) { s.Moment = g.second(61) })
	g.refused("--secret-file", func(s *Source) { s.Vault = Vault{} })
	if list, err := (Vault{}).List(g.dir); err != nil || len(list) != 1 || !list[0].Until.Equal(g.second(60)) {
		t.Errorf("listed %+v, %v", list, err)
	}

	mustSucceed(t, os.RemoveAll(filepath.Join(g.dir, g.log.Dir())))
	g.want(1, 0, nil)
	if _, err := g.open(func(s *Source) { s.Moment = g.second(1) }); !errors.Is(err, ErrNoArchive) {
		t.Errorf("a moment without an archive: got %v", err)
	}
}

func TestOpen_NeverSkipsAGapInATarget(t *testing.T) {
	g := newTestTarget(t)
	segments := g.segments()
	mustSucceed(t, os.Remove(segments[2]))
	if warning := g.want(3, 2, nil); !strings.Contains(warning, "files are missing") {
		t.Errorf("without the last segment: warned %q", warning)
	}
	g.archive(5, 5)
	mustSucceed(t, os.Truncate(segments[1], 250))
	g.refused(filepath.Base(segments[1]), nil)
	mustSucceed(t, os.Remove(segments[1]))
	g.refused("lacks entry 4", nil)
	if list, err := g.vault.List(g.dir); err != nil || list[0].Note != "the archive lacks entry 4" || !list[0].Until.Equal(g.backup.Time) {
		t.Errorf("listed %+v, %v", list, err)
	}
	mustSucceed(t, os.WriteFile(segments[1], []byte("damaged"), 0o600))
	g.archive(4, 5) // as a second node does
	g.want(4, 60, nil)
}

func TestOpen_DoesNotGuessBetweenClusters(t *testing.T) {
	g := newTestTarget(t)
	other := storage.Log{Store: g.log.Store, History: storage.History{ClusterID: "other"}}
	add := func(second time.Duration) {
		name := storage.Backup{History: other.History, Time: g.second(second), Index: 1}.Name()
		mustSucceed(t, storage.WriteFile(t.Context(), g.log.Store, name, []byte("never opened")))
	}
	add(-10)
	g.want(4, 60, nil) // it has succeeded the other
	mustSucceed(t, other.SetHead(t.Context(), storage.Head{Index: 1, Time: g.second(5)}))
	g.refused("--cluster-id", nil)
	add(10)
	g.refused("--cluster-id", nil)
	g.want(4, 60, func(s *Source) { s.ClusterID = g.log.ClusterID })
}

func TestBase_IsNeverAScheduledBackup(t *testing.T) {
	g := newTestTarget(t)
	if base, err := g.vault.Base(g.dir); base != nil || err != nil {
		t.Errorf("got %+v, %v", base, err)
	}
}

// A node without a leader uploads its last entries, but cannot advance the head's time.
func TestOpen_TellsAnUnconfirmedHeadFromAWrongClock(t *testing.T) {
	g := newTestTarget(t)
	mustSucceed(t, g.log.SetHead(t.Context(), storage.Head{From: 1, Index: 5, Time: g.second(0), Written: g.second(9)}))
	g.want(3, 2, func(s *Source) { s.Moment = g.second(2) })
	g.refused("the archive ends at", func(s *Source) { s.Moment = g.second(5) })
	mustSucceed(t, g.log.SetHead(t.Context(), storage.Head{From: 1, Index: 5, Time: g.second(0), Written: g.second(0)}))
	g.refused("is ambiguous", func(s *Source) { s.Moment = g.second(2) })
}

func TestOpen_IsNotCutShortByAWrongClock(t *testing.T) {
	g := newTestTarget(t)
	for _, second := range []time.Duration{3610, 20, 21, 40} { // entries 6 to 9
		g.now = g.second(second)
		g.addTenants(1)
	}
	g.archive(6, 9)
	mustSucceed(t, g.log.SetHead(t.Context(), storage.Head{From: 1, Index: 9, Time: g.second(60)}))
	if warning := g.want(7, 30, func(s *Source) { s.Moment = g.second(30) }); !strings.Contains(warning, "entries 6 to 6") {
		t.Errorf("warned %q", warning)
	}
	g.want(8, 60, nil)
	g.refused("--to-index 5 (stamped 2027-01-15T08:00:03.000Z)\n  --to-index 6 ", func(s *Source) { s.Moment = g.second(15) })
	g.refused("the archive ends at", func(s *Source) { s.Moment = g.second(100) })
	g.want(6, 20, func(s *Source) { s.Index = 7 })
	g.want(8, 40, func(s *Source) { s.Index = 9 })
	g.refused("ends with entry 9", func(s *Source) { s.Index = 10 })
	g.refused("from before entry 1", func(s *Source) { s.Index = 1 })
}
