package node

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/cmd/nexus/config"
)

func TestRunBackups_CanBeRestartedWithOtherSettings(t *testing.T) {
	variables := map[string]string{
		"NEXUS_MODE": "standalone", "NEXUS_DATA_DIR": t.TempDir(), "NEXUS_HTTP_LISTEN": "127.0.0.1:0", "NEXUS_BOLT_LISTEN": "off", "NEXUS_RPC_LISTEN": "off",
	}
	c, err := config.Load("", func(name string) (string, bool) { return variables[name], true }, nil)
	if err != nil {
		t.Fatal(err)
	}
	n, err := open(t.Context(), c, Release{}, slog.New(slog.DiscardHandler), processEnvironment())
	if err != nil {
		t.Fatal(err)
	}
	defer n.close()
	monitor, registry := n.service.Health(), prometheus.NewRegistry()
	registry.MustRegister(monitor)
	archiveSeries := func() (count int) {
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, family := range families {
			if family.GetName() == "nexus_archive_behind_entries" {
				count += len(family.GetMetric())
			}
		}
		return count
	}
	for range 2 {
		settings := c.Backup
		settings.Target, settings.ArchiveDir = t.TempDir(), t.TempDir()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		var running sync.WaitGroup
		running.Go(func() { n.runBackups(ctx, settings) })
		for every := time.Tick(10 * time.Millisecond); ctx.Err() == nil; <-every {
			if status := monitor.Backups(); status != nil && status.LastBackupAt != nil {
				break
			}
		}
		during := archiveSeries()
		cancel()
		running.Wait()
		if made, _ := filepath.Glob(filepath.Join(settings.Target, "*.nxb")); len(made) != 1 {
			left, _ := os.ReadDir(settings.Target)
			t.Errorf("the target holds %v", left)
		}
		if after := archiveSeries(); during != 1 || after != 0 || monitor.Backups() != nil {
			t.Errorf("%d series while it ran; afterwards %d, and the status %+v", during, after, monitor.Backups())
		}
	}
}
