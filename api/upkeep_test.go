package api_test

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// The tests of this file cover what a node does besides serving requests.

func wantAudited(t *testing.T, n *apitest.Node, function, object string) {
	t.Helper()
	apitest.WaitFor(t, "a record of "+function, func() bool {
		page, err := n.Audit.Read(0, audit.Filter{}, audit.MaxPage)
		return err == nil && slices.ContainsFunc(page.Entries, func(e audit.Entry) bool { return e.Function == function && e.Object == object })
	})
}

func TestOfflineKey_IsAddedByAFollowerOnceItHasAMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		n := c.Follower(t)
		key, part, generated := tenancy.GenerateKey(tenancy.KeyOperator, rand.Reader)
		encoded, err := tenancy.EncodeKeyRecord(&tenancy.KeyRecord{
			ID: part.ID, Name: "rescue", Kind: tenancy.KeyOperator, Role: tenancy.RoleOperator,
			SecretSHA256: part.SecretHash, AllowedFunctions: tenancy.EveryPermission(), AuthVersion: 1,
		})
		path := filepath.Join(n.Dir, provision.FilePendingKey)
		c.Links.Isolate(n.Name)
		if err := errors.Join(generated, err, os.WriteFile(path, encoded, 0o600)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * time.Second)
		if _, err := n.Service.Authenticate(key.Reveal()); err == nil {
			t.Error("a node without a majority has added the key")
		}
		c.Links.Heal(n.Name)
		for _, other := range c.Nodes {
			apitest.Authenticate(t, other, key.Reveal())
		}
		wantAudited(t, n, "key.create_offline", part.ID)
		apitest.WaitFor(t, "the removal of the file", func() bool { _, err := os.Stat(path); return errors.Is(err, fs.ErrNotExist) })
	})
}

func TestDismiss_DrainsALiveMemberAndRemovesADeadOne(t *testing.T) {
	for event, dead := range map[string]bool{"cluster.auto_drain": false, "cluster.auto_remove": true} {
		synctest.Test(t, func(t *testing.T) {
			c := apitest.StartWith(t, 4, apitest.Options{Network: &apitest.Network{}})
			leader, member := c.Leader(t), c.Follower(t)
			id := member.Raft.Self().ID
			if dead {
				member.Stop(t)
			}
			time.Sleep(15 * time.Second)
			if _, err := leader.Service.Dismiss(t.Context(), "nobody"); !isCode(err, apierror.NotFound) {
				t.Errorf("an unknown member: got %v", err)
			}
			for _, want := range []bool{true, false} {
				if changed, err := leader.Service.Dismiss(t.Context(), id); changed != want || err != nil {
					t.Errorf("%s: got %t, %v, want %t", event, changed, err, want)
				}
			}
			wantAudited(t, leader, event, id)
		})
	}
}

func TestProbe_TellsABalancerWhetherTheNodeServes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		c := apitest.StartWith(t, 3, apitest.Options{Network: network, Settings: func(node string, c *config.Config) { c.HealthListen = node + ".test:80" }})
		client := http.Client{Transport: &http.Transport{DialContext: network.Dial}}
		want := func(path string, status int) {
			t.Helper()
			response, err := client.Get("http://n1.test" + path)
			if err != nil {
				t.Fatal(err)
			}
			if _ = response.Body.Close(); response.StatusCode != status {
				t.Errorf("%s: got %d, want %d", path, response.StatusCode, status)
			}
		}
		want("/ready", 200)
		want("/admin/tenants", 404)
		c.Links.Isolate("n1")
		time.Sleep(15 * time.Second)
		want("/ready", 503)
		want("/health", 200)
	})
}

// TestStore_DamageFoundWhileRunningIsRepaired damages a table of a running node, which doctor then reads.
func TestStore_DamageFoundWhileRunningIsRepaired(t *testing.T) {
	for name, want := range map[string]string{"follower": "store replaced", "leader": "must transfer leadership first", "alone": "replacing the damaged store failed"} {
		t.Run(name, func(t *testing.T) {
			nodes, log := 3, &apitest.Logged{}
			if name == "alone" {
				nodes = 1
			}
			c := apitest.StartWith(t, nodes, apitest.Options{
				TimeoutFactor: apitest.SteadyFactor, DigestEvery: 400 * time.Millisecond, Logger: slog.New(slog.NewTextHandler(log, nil)),
			})
			account, key := c.Tenant(t, "ann")
			n := c.Leader(t)
			must(t, n, key, "UNWIND range(1, 3000) AS i CREATE (:Text {text: randomUUID() + randomUUID()})")
			if name == "follower" {
				n = c.Follower(t)
			}
			apitest.WaitFor(t, "the write", func() bool { return n.Machine.Registry().Usage(account.ID).Nodes > 0 })
			if err := n.Machine.Flush(); err != nil {
				t.Fatal(err)
			}
			large := func(name string) bool {
				paths, _ := filepath.Glob(filepath.Join(n.MachineDir(), "*", name))
				return tables(name) && slices.ContainsFunc(paths, func(path string) bool {
					info, err := os.Stat(path)
					return err == nil && info.Size() > 64<<10
				})
			}
			flip(t, n, large, func(size int) int { return size / 2 })
			n.Do("GET", "/cluster/doctor", c.OperatorKey, "") // it recounts the records
			apitest.WaitFor(t, want, func() bool { return log.Count(want) > 0 })
			if name != "alone" {
				apitest.WaitFor(t, "an intact store", func() bool { return n.Machine.Recovery().StoreDamage() == nil })
				apitest.WaitFor(t, "all data", func() bool {
					return strings.Contains(n.Do("POST", "/cypher", key, `{"query":"MATCH (t) RETURN count(t.text)","consistency":"local"}`).Body.String(), "[[3000]]")
				})
			}
		})
	}
}

func TestSlowLog_CountsTheLinesThatItOmits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log apitest.Logged
		c := apitest.StartWith(t, 1, apitest.Options{
			Network: &apitest.Network{}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Settings: func(_ string, c *config.Config) { c.Log.SlowQuery = time.Millisecond },
		})
		_, key := c.Tenant(t, "ann")
		for range 200 {
			must(t, c.Nodes[0], key, "CALL apoc.util.sleep(1)")
		}
		time.Sleep(10 * time.Second)
		must(t, c.Nodes[0], key, "CALL apoc.util.sleep(1)")
		if lines := log.Count("slow query"); lines > 150 || log.Count("omitted_before") == 0 || c.Nodes[0].Figure("nexus_queries_slow_total") != 201 {
			t.Errorf("got %d lines for 201 slow queries, %d of them with a count of omitted ones", lines, log.Count("omitted_before"))
		}
	})
}
