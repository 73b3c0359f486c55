package inspect

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestJournal_KeepsTheEndWithoutTenantsTexts(t *testing.T) {
	var j Journal
	logger := j.Beside(slog.New(slog.DiscardHandler)).With("database", "canary")
	for i := range journalLines + 1 {
		logger.Warn("line", "index", i, "query", "canary", "error", errors.New("canary"), "cause", fmt.Errorf("canary: %w", syscall.ENOSPC))
	}
	files, err := j.Files(struct{ Key tenancy.Secret }{tenancy.NewSecret("canary")})
	text := string(files["log.txt"]) + string(files["settings.json"])
	first, _, _ := strings.Cut(text, "\n")
	if err != nil || strings.Contains(text, "canary") || !strings.HasSuffix(first, `level=WARN msg=line database=*** index=1 query=*** error=*** cause="no space left on device"`) {
		t.Errorf("got %s, %v", first, err)
	}
}

func TestCheckUpgrade_OfThePreviousRelease(t *testing.T) {
	for _, c := range []struct {
		third  string
		binary uint32
		want   health.Result
	}{
		{`"feature_level":23`, 24, health.OK}, {`"feature_level":24`, 24, health.OK}, {`"feature_level":24`, 23, health.OK},
		{`"feature_level":24`, 25, health.Failure}, {`"feature_level":23`, 22, health.Failure},
		{`"behind":5000`, 24, health.Failure}, {`"role":"draining"`, 24, health.Failure}, {`"state":"dead"`, 24, health.Failure},
	} {
		status, err := ParseStatus([]byte(`{"condition":"` + string(health.Healthy) + `","leader":"a","quorum":true,"failures_tolerated":1,"feature_level":23,
			"nodes":[{"state":"alive"},{"state":"alive"},{"state":"alive",` + c.third + `}]}`))
		if got := status.checkUpgrade(c.binary); err != nil || got.Result != c.want {
			t.Errorf("%+v: got %+v, %v", c, got, err)
		}
	}
}

func TestCheckUpgrade_RefusesARollingUpgradeFromAnOlderLevel(t *testing.T) {
	got := Status{Level: command.MinServedLevel - 1}.checkLevel(command.FeatureLevel)
	if got.Result != health.Failure || !strings.Contains(fmt.Sprint(got), "stop all nodes") {
		t.Errorf("got %+v, want a failure that says to stop all nodes", got)
	}
}
