package virtual

import (
	"errors"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
)

// copyOf returns a copy of the data directory of a cell's only node.
func (c *cell) copyOf(t *testing.T) string {
	dir := t.TempDir()
	synctest.Wait()
	check(t, os.CopyFS(dir, os.DirFS(c.Nodes[0].Dir)))
	return dir
}

// recoverFrom replaces a cell's only node by an earlier copy, as "nexus cluster recover" prepares it.
func (c *cell) recoverFrom(t *testing.T, dir string) {
	c.close(0)
	c.Nodes[0].Stop(t)
	survivor, err := restore.OpenSurvivor(dir)
	check(t, err)
	_, err = survivor.Recover(t.Context(), nil, func() error { return nil })
	check(t, errors.Join(err, survivor.Close()))
	c.Nodes[0].Dir = dir
	c.restart(t, 0)
	time.Sleep(5 * time.Second)
}

func TestCells_ARecoveredCellGivesUpWhatHasMovedSince(t *testing.T) {
	for at, name := range []string{"home", "east"} {
		t.Run(name, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, _, _ *cell) {
				lost, other := s.cells[at], s.cells[1-at]
				_, stays := s.tenantIn(lost, "stays", name)
				leaver, leaves := s.tenantIn(lost, "leaves", name)
				returner, returns := s.tenantIn(lost, "returns", name)
				lost.must(t, leaves.Key, "CREATE ()")
				earlier := lost.copyOf(t)
				s.move(leaver.ID, other)
				s.move(returner.ID, other)
				export := commandLine{s: s, via: other}.save("tenant", "export", "returns")
				s.move(returner.ID, lost)
				lost.must(t, leaves.Key, "CREATE ()")

				lost.Links.Isolate(lost.Nodes[0].Name)
				lost.recoverFrom(t, earlier)
				expect(t, "before the comparison", lost.query(0, leaves.Key, "RETURN 1"), apierror.NotReady)
				s.says(lost, "GET /cluster/doctor", "", name+` was restored and serves no tenant`)
				s.says(lost, "GET /admin/cells", "", `"unconfirmed"`)
				s.says(lost, "POST /admin/tenants", `{"name":"new"}`, `^503`)
				s.says(lost, "GET /admin/tenants/t999", "", `^503`)

				lost.Links.Heal(lost.Nodes[0].Name)
				time.Sleep(untilSilent)
				expect(t, "the copy from an earlier stay", lost.query(0, returns.Key, "RETURN 1"), apierror.NotReady)
				cli := commandLine{s: s, via: lost}
				cli.run(0, "cell", "discard", name, returner.ID, "--yes")
				cli.run(apierror.ExitNotFound, "cell", "discard", name, returner.ID, "--yes")
				cli.bringBack(export)
				if s.settle(leaver.ID) != other || s.settle(returner.ID) != lost {
					t.Error("a tenant is not where it last moved to")
				}
				for _, via := range s.cells {
					for key, want := range map[string]int64{stays.Key: 0, returns.Key: 0, leaves.Key: 2} {
						if got := via.must(t, key, "MATCH (n) RETURN count(n)").Rows[0][0]; got != want {
							t.Errorf("got %d nodes through %s, want %d", got, via.name, want)
						}
					}
				}
			})
		})
	}
}

// TestCells_ARecoveredSourceTakesBackAMoveThatItHadNotDecided: the home knows only of the attempt, so the target is asked.
func TestCells_ARecoveredSourceTakesBackAMoveThatItHadNotDecided(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "eu")
		east.must(t, key.Key, "CREATE ()")
		earlier := east.copyOf(t)
		resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, home) })
		east.Links.Isolate(east.Nodes[0].Name)
		resume()
		east.recoverFrom(t, earlier)
		east.Links.Heal(east.Nodes[0].Name)
		time.Sleep(untilSilent)
		if s.settle(shop.ID) != east || home.must(t, key.Key, "MATCH (n) RETURN count(n)").Rows[0][0] != 1 {
			t.Errorf("got %+v, want the tenant and its node in east", s.whereabouts(shop.ID))
		}
	})
}
