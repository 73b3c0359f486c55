package virtual

import (
	"fmt"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/scripts/test/size"
)

// withArchive is withCells, with the directory in which both archive their logs.
func withArchive(t *testing.T, test func(t *testing.T, s *service, home, east *cell, archive string)) {
	startCompressors(t)
	synctest.Test(t, func(t *testing.T) {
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
// them. The tenant is suspended if the home knows it so, or if the source does and the home knows of no later resumption.
func TestRestore_AFileAddsASuspensionAndLiftsNone(t *testing.T) {
	const changes = 3
	type subject struct {
		kind   string
		shows  int
		key    types.Key
		source []string
	}
	for _, heard := range size.Some([]int{0, 1, 2, changes}, 1, 2) {
		for _, givenUp := range size.Some([]bool{false, true}, heard%2) {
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
						cli.bringBack(append(one.source, "--tenant", "id:"+*one.key.TenantID)...)
					}
					time.Sleep(5 * time.Second)
					for _, one := range subjects {
						want := []apierror.Code{"", apierror.TenantSuspended}[heard%2|max(heard, one.shows)%2]
						expect(t, one.key.Name, home.query(0, one.key.Key, "RETURN 1"), want)
					}
				})
			})
		}
	}
}

func TestRestore_AKeyThatOnlyTheArchiveShowsAsRevokedStaysSo(t *testing.T) {
	for _, givenUp := range []bool{false, true} {
		withArchive(t, func(t *testing.T, s *service, home, east *cell, archive string) {
			cli, atEast, empty := commandLine{s: s, via: home}, commandLine{s: s, via: east}, east.copyOf(t)
			shop, revoked := s.tenantIn(home, "shop", "east")
			var kept types.Key
			s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "kept", TenantID: shop.ID}).into(t, &kept)
			time.Sleep(3 * time.Second)
			backup, before := atEast.save("backup", "create"), lastIndex(east)
			east.Links.Isolate(east.Nodes[0].Name)
			atEast.run(0, "key", "revoke", revoked.KeyID)
			time.Sleep(time.Second)
			s.lose(east, givenUp, empty)
			cli.bringBack(backup, "--archive", archive, "--to-index", before, "--tenant", "shop")
			time.Sleep(5 * time.Second)
			s.wantNodes(kept.Key, 0)
			expect(t, "the revoked key", home.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)
		})
	}
}
