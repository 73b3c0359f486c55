package autobackup

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

func TestKeeper_OneNodeTakesEachBackup(t *testing.T) {
	inWorld(t, nil, func(w *world) {
		w.write(10 * time.Minute)
		time.Sleep(2 * time.Hour) // idle
		backups := w.wantBackups(3)
		w.wantLogAfter(backups[0], w.nodes...)
		if last := w.nodes[2].keeper.Status().Last; !last.Equal(backups[2].Time) {
			w.Errorf("a follower knows the backup of %v, not %v", last, backups[2].Time)
		}
		w.set(func() {
			keys := 0
			for name, content := range w.files {
				if keys += strings.Count(name, "key-"); !strings.HasSuffix(name, ".json") && !bytes.HasPrefix(content, []byte("age-")) {
					w.Errorf("%s is not encrypted", name)
				}
			}
			if rounds := int(131 * time.Minute / storage.ArchiveInterval); w.puts > rounds+100 || keys != 1 {
				w.Errorf("%d writes in %d rounds, with %d keys", w.puts, rounds, keys)
			}
		})
	})
}

func TestKeeper_NewLeaderContinuesWithoutAGap(t *testing.T) {
	inWorld(t, nil, func(w *world) {
		time.Sleep(59 * time.Minute)
		w.write(75 * time.Second) // within the second backup
		w.nodes[0].kill()
		w.set(func() { w.nodes[1].leads = true })
		w.write(claimLifetime + time.Minute)
		w.wantLogAfter(w.wantBackups(2)[0], w.nodes[1:]...)
	})
}

func TestKeeper_FollowerTakesOverFromALeaderThatFails(t *testing.T) {
	for _, fault := range []func(*node){func(n *node) { n.cutOff = true }, func(n *node) { n.hung = true }, func(n *node) { n.damaged = true }} {
		inWorld(t, nil, func(w *world) {
			w.write(time.Minute)
			time.Sleep(58 * time.Minute)
			w.set(func() { fault(w.nodes[0]) })
			for range 180 {
				w.write(time.Second)
				if lag := time.Since(w.nodes[2].keeper.Status().Restorable); lag > 45*time.Second {
					w.Fatalf("the archive lags by %v", lag)
				}
			}
			w.wantLogAfter(w.wantBackups(2)[0], w.nodes[1:]...)

			w.set(func() { w.nodes[0].cutOff, w.nodes[0].hung = false, false })
			w.write(2 * time.Minute)
			w.wantLogAfter(w.wantBackups(2)[0], w.nodes...)
			if head, _ := w.log().Head(w.Context()); head.Node != "0" {
				w.Errorf("node %s still archives", head.Node)
			}
		})
	}
}

func TestKeeper_TwoLeadersHarmNothing(t *testing.T) {
	change := func(c *Config) {
		c.Retention, c.Schedule = time.Second, func(last time.Time) time.Time { return last.Add(10 * time.Minute) }
	}
	inWorld(t, change, func(w *world) {
		w.set(func() { w.nodes[1].leads = true })
		w.write(35 * time.Minute)
		w.wantLogAfter(w.backups()[0], w.nodes...)
	})
}

func TestKeeper_NodeWithOldDataAdvancesNothing(t *testing.T) {
	inWorld(t, nil, func(w *world) {
		w.write(time.Minute)
		time.Sleep(58 * time.Minute)
		cut := time.Now()
		w.set(func() { w.each(func(n *node) { n.stale = true }) })
		w.write(5 * time.Minute)
		if head, _ := w.log().Head(w.Context()); time.Since(head.Written) > headLifetime {
			w.Errorf("at %v the head is %+v", time.Now(), head)
		}
		w.wantBackups(1)
		if status := w.nodes[0].keeper.Status(); status.Restorable.After(cut) || !strings.Contains(status.Error, "no leader") {
			w.Errorf("cut off at %v, it says %+v", cut, status)
		}
	})
}

func TestKeeper_OutageOfTheTarget(t *testing.T) {
	inWorld(t, nil, func(w *world) {
		outage := func(meanwhile func()) {
			w.set(func() { w.each(func(n *node) { n.cutOff = true }) })
			w.write(5 * time.Minute)
			w.each(func(n *node) {
				if status := n.keeper.Status(); status.Error == "" || time.Since(status.Restorable) < 5*time.Minute {
					w.Errorf("node %d says %+v", n.number, status)
				}
			})
			w.set(func() {
				meanwhile()
				w.each(func(n *node) { n.cutOff = false })
			})
		}
		w.write(2 * time.Minute)
		outage(func() {})
		w.write(10 * time.Second)
		w.wantLogAfter(w.wantBackups(1)[0], w.nodes...)

		outage(func() { w.oldest = w.applied - 10 })
		w.write(25 * time.Second)
		if status := w.nodes[0].keeper.Status(); time.Since(status.Restorable) < 5*time.Minute {
			w.Errorf("across a gap it says %+v", status)
		}
		w.write(time.Minute)
		w.wantLogAfter(w.wantBackups(2)[1], w.nodes...)
	})
}

func TestKeeper_ReplacesWhatWasDeleted(t *testing.T) {
	for _, deleted := range []string{"", "key-", "00000000000000000", "head"} {
		for _, compacted := range []bool{false, true} {
			inWorld(t, nil, func(w *world) {
				w.write(2 * time.Minute)
				w.set(func() {
					maps.DeleteFunc(w.files, func(name string, _ []byte) bool { return strings.Contains(name, deleted) })
					if compacted {
						w.oldest = w.applied - 20
					}
				})
				w.write(auditEvery + time.Minute)
				backups := w.backups()
				w.wantLogAfter(backups[len(backups)-1], w.nodes...)
			})
		}
	}
}

func TestKeeper_StartMakesUpForAMissedBackupOrANewSecret(t *testing.T) {
	inWorld(t, nil, func(w *world) {
		restart := func(down time.Duration, backups int) {
			w.Helper()
			w.write(3 * time.Second)
			w.each(func(n *node) { n.stop() })
			if head, _ := w.log().Head(w.Context()); head.Index != w.nodes[0].Applied() {
				w.Errorf("a stop archived up to entry %d of %d", head.Index, w.nodes[0].Applied())
			}
			time.Sleep(down)
			w.each((*node).start)
			w.write(2 * time.Minute)
			w.wantLogAfter(w.wantBackups(backups)[0], w.nodes...)
		}
		w.write(time.Minute)
		restart(time.Minute, 1)
		restart(5*time.Hour, 2)
		w.config.KeyTag = func(string) (string, error) { return "0000000b", nil }
		restart(0, 3)
	})
}

func TestKeeper_LeavesAloneWhatTheClusterHasLost(t *testing.T) {
	for founded, want := range map[int64]error{1: errRolledBack, 2: errRefounded} {
		inWorld(t, func(c *Config) { c.Retention = time.Second }, func(w *world) {
			w.write(2 * time.Minute)
			w.each(func(n *node) { n.stop() })
			before := maps.Clone(w.files)
			w.founded, w.applied = founded, 1
			w.each((*node).start)
			w.write(62 * time.Minute) // beyond the old index and the schedule
			w.each(func(n *node) {
				if status := n.keeper.Status(); status.Error != want.Error() {
					w.Errorf("node %d says %+v", n.number, status)
				}
			})
			w.set(func() {
				if !maps.EqualFunc(before, w.files, bytes.Equal) {
					w.Errorf("%v: the target was changed", want)
				}
				clear(w.files)
			})
			w.write(2 * time.Minute)
			w.wantLogAfter(w.wantBackups(1)[0], w.nodes...)
		})
	}
}

func TestPrune_KeepsTheRetentionAndWhatIsNotItsOwn(t *testing.T) {
	change := func(c *Config) {
		c.Retention, c.Schedule = 25*time.Minute, func(last time.Time) time.Time { return last.Add(10 * time.Minute) }
	}
	inWorld(t, change, func(w *world) {
		old := func(h storage.History, age time.Duration) string {
			return storage.Backup{History: h, Time: time.Now().Add(-age * time.Hour), Index: 1}.Name()
		}
		other, earlier, later := storage.History{ClusterID: "c", Epoch: 1}, storage.History{ClusterID: "c-1"}, storage.History{ClusterID: "c-1", Epoch: 2}
		const segment = "/00000000000000000002-00000000000000000001-plain.nxs"
		foreign := []string{
			old(other, 9), other.Dir() + segment, old(later, 9), later.Dir() + segment, "19990101T000000.000Z-full.nxb", "notes.txt",
			old(history, 9) + ".copy", history.Dir() + "/00000000000000000001-n1.nxl",
			old(earlier, 5), time.Now().UTC().Add(-4*time.Hour).Format(storage.NameTime) + "-incremental.nxb",
		}
		expired := []string{old(earlier, 8), earlier.Dir() + segment, earlier.Dir() + "/head.json"}
		w.set(func() {
			for _, name := range slices.Concat(foreign, expired) {
				w.files[name] = []byte("{}")
			}
		})
		w.write(62 * time.Minute)
		oldest := w.wantBackups(4)[0] // of minutes 30 to 60
		w.wantLogAfter(oldest, w.nodes...)
		if listing, _ := w.log().List(w.Context(), 0); listing.Segments[0].Last < oldest.Index {
			w.Errorf("%+v is left before backup %+v", listing.Segments[0], oldest)
		}
		w.set(func() {
			for _, name := range slices.Concat(foreign, expired) {
				if kept := w.files[name] != nil; kept != slices.Contains(foreign, name) {
					w.Errorf("%s: kept is %t", name, kept)
				}
			}
		})
	})
}

func TestPrune_KeepsTwoBackupsWhateverTheirAge(t *testing.T) {
	inWorld(t, func(c *Config) { c.Retention, c.Archive = time.Second, false }, func(w *world) {
		w.set(func() { // from a wrong clock: it neither delays backups nor counts
			w.files[storage.Backup{History: history, Time: time.Now().AddDate(1, 0, 0), Index: 1}.Name()] = []byte("backup")
		})
		time.Sleep(3*time.Hour + time.Minute)
		w.wantBackups(3)
		if listing, _ := w.log().Store.List(w.Context(), history.Dir(), ""); len(listing) != 1 {
			w.Errorf("without an archive there is more than the owner: %v", listing)
		}
	})
}

func TestPrune_WaitsForAJumpOfTheClocksToSettle(t *testing.T) {
	inWorld(t, func(c *Config) { c.Retention, c.Archive = time.Second, false }, func(w *world) {
		w.set(func() { w.jump = 24 * time.Hour })
		time.Sleep(3*time.Hour + time.Minute)
		w.wantBackups(4)
	})
}

func TestParseSchedule(t *testing.T) {
	last := time.Date(2027, 1, 31, 12, 0, 5, 0, time.FixedZone("", 3600)) // a Sunday
	for text, want := range map[string]string{
		"": "02-01 11:00:05", "6h": "01-31 17:00:05", "@every 90m": "01-31 12:30:05", "30 2 * * *": "02-01 02:30:00", "@daily": "02-01 00:00:00",
		"*/15 * * * *": "01-31 11:15:00", "0 0 15 * tue": "02-02 00:00:00",
	} {
		if next, err := ParseSchedule(text); err != nil || next(last).UTC().Format("01-02 15:04:05") != want {
			t.Errorf("%q: want %s (%v)", text, want, err)
		}
	}
	for _, text := range []string{"0s", "-1h", "10ms", "6", "1d", "daily", "* * * *", "* * * * * *", "61 * * * *", "0 0 30 2 *", "TZ=Asia/Tokyo 0 0 * * *"} {
		if _, err := ParseSchedule(text); err == nil {
			t.Errorf("%q is accepted", text)
		}
	}
}

func TestKeeper_WorksUnderARetentionPolicy(t *testing.T) {
	often := func(c *Config) {
		c.Schedule, c.Retention = func(last time.Time) time.Time { return last.Add(5 * time.Minute) }, time.Minute
	}
	inWorld(t, often, func(w *world) {
		w.set(func() { w.protection = 18 * time.Minute })
		w.write(12 * time.Minute)
		w.wantLogAfter(w.wantBackups(3)[0], w.nodes...)
		if status := w.nodes[0].keeper.Status(); !strings.Contains(status.PruneError, "retention policy") {
			w.Errorf("a backup is kept for longer than backup.retention, and the status is %+v", status)
		}
		w.nodes[0].kill()
		w.set(func() { w.nodes[1].leads = true })
		w.write(20 * time.Minute)
		w.wantLogAfter(w.wantBackups(4)[0], w.nodes[1:]...)
		if old, err := w.log().RevisionsBefore(w.Context(), time.Now().Add(-25*time.Minute)); err != nil || len(slices.Concat(old...)) > 0 {
			w.Errorf("not pruned: %v, %v", old, err)
		}
		w.each((*node).kill)
		time.Sleep(72 * time.Hour)
		if head, err := w.log().Head(w.Context()); err != nil || head.Index != w.nodes[1].Applied() {
			w.Errorf("days later the head is %+v, %v", head, err)
		}
	})
}
