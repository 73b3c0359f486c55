package virtual

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/scripts/test/bubble"
)

// withArchive is withCells, with the directory in which both archive their logs.
func withArchive(t *testing.T, test func(t *testing.T, s *service, home, east *cell, archive string)) {
	startCompressors(t)
	bubble.Test(t, func(t *testing.T) {
		archive := t.TempDir()
		s := newService(t, 1, func(o *apitest.Options) {
			o.Settings = func(_ string, c *config.Config) { c.Backup.ArchiveDir = archive }
		})
		test(t, s, s.cells[0], s.addCell("east"), archive)
	})
}

// lose ends an isolated cell: it is given up, or goes back to a copy that lacks its tenants.
func (s *service) lose(c *cell, givenUp bool, empty string) {
	if givenUp {
		s.giveUp(c)
		return
	}
	c.recoverFrom(s.t, empty)
	c.Links.Heal(c.Nodes[0].Name)
	time.Sleep(untilSilent)
}

func lastIndex(c *cell) string { return strconv.FormatUint(c.Nodes[0].Machine.Applied(), 10) }

// A tenant is suspended and resumed in turn. The home hears of the first changes, and the source of the import shows any number of
// them. The status must be that after the last change which either knows.
func TestRestore_TheLastStatusThatTheHomeOrTheFileKnowsHolds(t *testing.T) {
	const changes = 3
	type subject struct {
		kind   string
		shows  int
		key    types.Key
		source []string
	}
	for heard := range changes + 1 {
		for _, givenUp := range []bool{false, true} {
			t.Run(fmt.Sprintf("heard=%d,givenUp=%t", heard, givenUp), func(t *testing.T) {
				withArchive(t, func(t *testing.T, s *service, home, east *cell, archive string) {
					cli, atEast, empty := commandLine{s: s, via: home}, commandLine{s: s, via: east}, east.copyOf(t)
					var subjects []*subject
					for shows := range changes + 1 {
						for _, kind := range []string{"backup", "export", "copy", "archive"} {
							_, key := s.tenantIn(home, fmt.Sprint(kind, shows), "east")
							subjects = append(subjects, &subject{kind: kind, shows: shows, key: key})
						}
					}
					for done := 0; ; done++ {
						if time.Sleep(3 * time.Second); done == heard {
							east.Links.Isolate(east.Nodes[0].Name)
						}
						backup := atEast.save("backup", "create")
						for _, one := range subjects {
							switch {
							case one.shows != done:
							case one.kind == "export":
								one.source = []string{atEast.save("tenant", "export", "id:"+*one.key.TenantID)}
							case one.kind == "archive":
								one.source, one.shows = []string{backup, "--archive", archive, "--to-index", lastIndex(east)}, -1
							default:
								one.source = []string{backup}
							}
						}
						if done == changes {
							break
						}
						for _, one := range subjects {
							atEast.run(0, "tenant", []string{"suspend", "resume"}[done%2], "id:"+*one.key.TenantID)
						}
					}
					s.lose(east, givenUp, empty)
					for _, one := range subjects {
						if one.kind == "copy" && givenUp { // it is newer than its contents
							one.source = []string{restoreBeside(t, one.source[0], "--standalone")}
						} else if one.kind == "archive" {
							one.shows = changes
						}
						cli.importKey(append(one.source, "--tenant", "id:"+*one.key.TenantID)...)
					}
					time.Sleep(5 * time.Second)
					for _, one := range subjects {
						want := []refusal.Code{"", refusal.TenantSuspended}[max(heard, one.shows)%2]
						expect(t, one.key.Name, home.query(0, one.key.Key, "RETURN 1"), want)
					}
				})
			})
		}
	}
}

func TestRestore_ATenantThatTheArchiveShowsAsDeletedGetsNewKeys(t *testing.T) {
	for _, givenUp := range []bool{false, true} {
		withArchive(t, func(t *testing.T, s *service, home, east *cell, archive string) {
			cli, atEast, empty := commandLine{s: s, via: home}, commandLine{s: s, via: east}, east.copyOf(t)
			shop, key := s.tenantIn(home, "shop", "east")
			time.Sleep(3 * time.Second)
			backup, before := atEast.save("backup", "create"), lastIndex(east)
			east.Links.Isolate(east.Nodes[0].Name)
			atEast.run(0, "tenant", "delete", "id:"+shop.ID, "--yes")
			time.Sleep(time.Second)
			s.lose(east, givenUp, empty)
			renewed := cli.importKey(backup, "--archive", archive, "--to-index", before, "--tenant", "shop")
			time.Sleep(5 * time.Second)
			s.wantNodes(renewed.Key, 0)
			if got := home.query(0, key.Key, "RETURN 1"); got.status != 401 {
				t.Errorf("the deleted tenant's key gets %s", got)
			}
		})
	}
}

func TestRestore_TakesTheStatusOfASuccessorThatWasGivenUpToo(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, west *cell) {
		cli, east := commandLine{s: s, via: home}, s.addCell("second")
		_, resumed := s.tenantIn(home, "resumed", east.name)
		_, renamed := s.tenantIn(home, "renamed", east.name)
		cli.run(0, "tenant", "suspend", "resumed")
		backup := cli.save("backup", "create", "--cell", east.name)
		importBoth := func(cell string) {
			time.Sleep(3 * time.Second)
			s.giveUp(s.cells[len(s.cells)-1])
			for _, key := range []types.Key{resumed, renamed} {
				cli.importKey(backup, "--tenant", "id:"+*key.TenantID, "--cell", cell)
			}
		}
		importBoth(west.name)
		cli.run(0, "tenant", "resume", "resumed")
		cli.run(0, "tenant", "set", "renamed", "--name", "other")
		cli.run(0, "tenant", "suspend", "other")
		importBoth("home")
		expect(t, "resumed", home.query(0, resumed.Key, "RETURN 1"), "")
		expect(t, "renamed and suspended", home.query(0, renamed.Key, "RETURN 1"), refusal.TenantSuspended)
	})
}
