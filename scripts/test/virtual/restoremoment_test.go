package virtual

import (
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// The home goes back to a moment, and the cell in which things have happened since is lost too. Only the home's archive knows of them.
func TestRestore_ToAMomentKeepsWhatALostCellHasReported(t *testing.T) {
	for _, moment := range []string{"before its first cell", "with that cell"} {
		t.Run(moment, func(t *testing.T) {
			startCompressors(t)
			synctest.Test(t, func(t *testing.T) {
				archive := t.TempDir()
				s := newService(t, 1, func(o *apitest.Options) {
					o.Settings = func(_ string, c *config.Config) { c.Backup.ArchiveDir = archive }
				})
				home := s.cells[0]
				cli, ids := commandLine{s: s, via: home}, map[string]string{}
				for _, name := range []string{"deleted", "suspended", "moved", "renamed", "kept"} {
					tenant, _ := s.tenantIn(home, name, "")
					ids[name] = tenant.ID
				}
				backup, index := cli.save("backup", "create"), home.Nodes[0].Machine.Applied()
				east := s.addCell("east")
				if moment == "with that cell" {
					index = home.Nodes[0].Machine.Applied()
				}
				for _, name := range []string{"deleted", "suspended", "moved", "kept"} {
					s.move(ids[name], east)
				}
				s.deleteTenant(ids["deleted"])
				cli.run(0, "tenant", "suspend", "suspended")
				cli.run(0, "tenant", "set", "moved", "--name", "moved-on")
				cli.run(0, "tenant", "set", "renamed", "--name", "another")
				s.tenantIn(home, "moved", "home")
				s.tenantIn(home, "renamed", "east")
				time.Sleep(5 * time.Second)

				var got []string
				for _, account := range restoredAt(t, backup, archive, index).Registry().Tenants() {
					if got = append(got, account.Name); account.Status == tenancy.StatusSuspended != (account.Name == "suspended") {
						t.Errorf("tenant %s is %s", account.Name, account.Status)
					}
				}
				if want := []string{"suspended", "moved-on", "another", "kept"}; !slices.Equal(got, want) {
					t.Errorf("the restored home has the tenants %q, want %q", got, want)
				}
			})
		})
	}
}

func TestRestore_ToAMomentRemembersTheNamesThatWereTakenLater(t *testing.T) {
	startCompressors(t)
	synctest.Test(t, func(t *testing.T) {
		archive := t.TempDir()
		s := newService(t, 1, func(o *apitest.Options) {
			o.Settings = func(_ string, c *config.Config) { c.Backup.ArchiveDir = archive }
		})
		single := s.cells[0]
		cli := commandLine{s: s, via: single}
		for _, name := range []string{"passed-on", "deleted", "renamed"} {
			s.tenantIn(single, name, "")
		}
		backup, index := cli.save("backup", "create"), single.Nodes[0].Machine.Applied()
		cli.run(0, "tenant", "delete", "passed-on", "--yes")
		cli.run(0, "tenant", "delete", "deleted", "--yes")
		cli.run(0, "tenant", "set", "renamed", "--name", "second")
		s.tenantIn(single, "passed-on", "")
		s.tenantIn(single, "new", "")
		time.Sleep(5 * time.Second)

		directory := restoredAt(t, backup, archive, index).Directory()
		for name, want := range map[string]fsm.NameUse{
			"passed-on": {Tenant: tenancy.IDFromNumber(4)}, "new": {Tenant: tenancy.IDFromNumber(5)}, "second": {Forgotten: true},
			"deleted": {Tenant: tenancy.IDFromNumber(2)}, "renamed": {Tenant: tenancy.IDFromNumber(3), Present: true}, "unused": {},
		} {
			if last := succeeded(directory.LastUse(name)); last != want {
				t.Errorf("the last use of %q is %+v, want %+v", name, last, want)
			}
		}
	})
}

// restoredAt returns the state with which a cluster begins that is restored up to an entry.
func restoredAt(t *testing.T, backup, archive string, index uint64) *fsm.StateMachine {
	image, err := restore.Open(t.Context(), restore.Source{Path: backup, Archive: archive, Index: index, Progress: func(_, _ uint64) {}}, t.TempDir())
	check(t, err)
	defer image.Close()
	dir := t.TempDir()
	_, err = image.SeedCluster(dir, []provision.NodeSpec{succeeded(provision.ParseNode("n1=127.0.0.1:15476"))})
	check(t, err)
	seeded := succeeded(restore.Open(t.Context(), restore.Source{Path: filepath.Join(dir, "n1"), Progress: func(_, _ uint64) {}}, t.TempDir()))
	t.Cleanup(func() { check(t, seeded.Close()) })
	return seeded.StateMachine
}
