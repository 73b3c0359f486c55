package api_test

import (
	"errors"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

func TestNode_UsesTheClockOfItsEnvironment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		n, expiry := c.Nodes[0], time.Now().Add(time.Second).UnixMilli()
		account, lasting := c.Tenant(t, "ann")
		spec := keys.Spec{Tenant: account.ID.String(), Name: "brief", Permissions: tenancy.EveryPermission(), ExpiresAtMs: expiry}
		brief, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), spec)
		if err != nil {
			t.Fatal(err)
		}
		create := func(key string) int { return n.Do("POST", "/cypher", key, `{"query":"CREATE ()"}`).Code }
		before := create(brief.Text)
		n.Ahead.Store(int64(2 * time.Second))
		if after := create(brief.Text); before != http.StatusOK || after != http.StatusUnauthorized {
			t.Errorf("a key gets %d before the clock passes its end and %d after, want 200 and 401", before, after)
		}
		status := create(lasting)
		synctest.Wait() // a write is answered before the machine publishes its time
		if status != http.StatusOK || n.Machine.LogTimeMs() <= expiry {
			t.Errorf("a write gets %d and the log time %d, want 200 and more than %d", status, n.Machine.LogTimeMs(), expiry)
		}
	})
}

func TestNode_ReloadsOnTheSignalOfItsEnvironment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log apitest.Logged
		n := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}, Logger: slog.New(slog.NewTextHandler(&log, nil))}).Nodes[0]
		path := filepath.Join(n.Dir, provision.FileConfig)
		text, err := os.ReadFile(path)
		if err := errors.Join(err, os.WriteFile(path, append(text, "[log]\nslow_query = \"5s\"\n"...), 0o600)); err != nil {
			t.Fatal(err)
		}
		n.Hangup()
		if synctest.Wait(); log.Count("settings reloaded", "log.slow_query") != 1 {
			t.Errorf("the changed setting was not reloaded:\n%s", &log)
		}
	})
}
